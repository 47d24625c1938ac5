// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore.fault;

import io.consenso.lab.explore.fault.Condition.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The families around one lost disk. A group loses a command only if several faults meet, which the families of arbitrary
 * faults rarely combine.
 *
 * @param conditions all conditions of the subject
 */
public record DiskFamilies(Nodes nodes, int phases, List<Condition> conditions) {
    /** The messages that carry entries. */
    private static final Set<String> ENTRIES = Set.of("Append", "Accept", "LearnReply");

    /** For how many phases before the loss the entries may have reached only the lost disk. */
    private static final int PHASES_BEFORE = 2;

    /** For how many phases after the loss the other holder of these entries may still run. */
    private static final int PHASES_AFTER = 3;

    /**
     * How many phases it takes at most until a new leader has acknowledged a command. The election takes four, and the
     * first frame of each rare kind adds one.
     */
    private static final int PHASES_OF_ELECTION = 8;

    /** How many phases the replacement of a disk takes at most. */
    private static final int PHASES_OF_REPLACEMENT = 12;

    /**
     * A replica loses its disk. Until then, another one may not have met it. The last entries of a third one, the holder,
     * may have reached only the lost disk. The holder goes down with the loss, or soon after it.
     */
    public Family lost(String name) {
        List<Family> parts = new ArrayList<>();
        for (int phase = 0; phase < phases; phase++) {
            for (Nodes lost : nodes.each()) {
                for (Nodes holder : nodes.without(lost).each()) {
                    Nodes others = nodes.without(lost).without(holder);
                    parts.add(losses(lost, phase)
                            .times(unmet(lost, others, phase))
                            .times(behind(holder, others, phase))
                            .times(each(Condition.of(Kind.DOWN, holder), phase, phase + PHASES_AFTER)));
                }
            }
        }
        return Family.union(name, parts);
    }

    /**
     * As {@link #lost}, but the replica and the holder are cut off from the others, for long enough to elect one of them.
     * The partition ends when the holder goes down.
     */
    public Family split(String name) {
        List<Family> parts = new ArrayList<>();
        for (int from = 0; from < phases; from++) {
            for (Nodes lost : nodes.each()) {
                for (Nodes holder : nodes.without(lost).each()) {
                    for (int phase = from + 1; phase <= from + PHASES_OF_ELECTION; phase++) {
                        Nodes others = nodes.without(lost).without(holder);
                        parts.add(losses(lost, phase)
                                .times(unmet(lost, others, phase))
                                .times(partition(holder, others, from, phase)));
                    }
                }
            }
        }
        return Family.union(name, parts);
    }

    private Family partition(Nodes holder, Nodes others, int from, int loss) {
        Condition cut = Condition.cut(others, nodes.without(others));
        return Family.of(
                "",
                IntStream.rangeClosed(loss, others.isEmpty() ? 0 : loss + PHASES_AFTER)
                        .mapToObj(end -> List.of(
                                Fault.of(cut, from, end), Fault.of(Condition.of(Kind.DOWN, holder), end, Fault.END)))
                        .toList());
    }

    /** A replica loses its disk, and gets it back later. Another one may be down until then, or from then on. */
    public Family returning(String name) {
        List<Family> parts = new ArrayList<>();
        for (int phase = 0; phase < phases; phase++) {
            for (Nodes lost : nodes.each()) {
                for (int back = phase + 1; back <= phase + PHASES_OF_REPLACEMENT; back++) {
                    List<List<Fault>> outages = new ArrayList<>(List.of(List.of()));
                    for (Nodes other : nodes.without(lost).each()) {
                        outages.add(List.of(Fault.of(Condition.of(Kind.DOWN, other), phase, back)));
                        outages.add(List.of(Fault.of(Condition.of(Kind.DOWN, other), back, Fault.END)));
                    }
                    parts.add(losses(lost, phase)
                            .times(each(Condition.of(Kind.RETURN, lost), back, back))
                            .times(Family.of("", outages)));
                }
            }
        }
        return Family.union(name, parts);
    }

    private static Family losses(Nodes lost, int phase) {
        return Family.of(
                "",
                Kind.LOSSES.stream()
                        .map(kind -> List.of(Fault.of(Condition.of(kind, lost), phase, Fault.END)))
                        .toList());
    }

    private static Family unmet(Nodes lost, Nodes others, int phase) {
        List<List<Fault>> cases = new ArrayList<>(List.of(List.of()));
        for (Nodes other : phase == 0 ? List.<Nodes>of() : others.each()) {
            cases.add(List.of(Fault.of(Condition.of(Kind.DOWN, other), 0, phase)));
            cases.add(List.of(Fault.of(Condition.cut(lost, other), 0, phase)));
        }
        return Family.of("", cases);
    }

    private Family behind(Nodes holder, Nodes others, int phase) {
        List<String> messages = conditions.stream()
                .map(Condition::message)
                .filter(ENTRIES::contains)
                .distinct()
                .toList();
        List<List<Fault>> cases = new ArrayList<>(List.of(List.of()));
        IntStream.range(Math.max(0, phase - PHASES_BEFORE), others.isEmpty() ? 0 : phase)
                .forEach(from -> cases.add(messages.stream()
                        .map(message -> Fault.of(Condition.of(Kind.LOSE, holder, others, message), from, Fault.END))
                        .toList()));
        return Family.of("", cases);
    }

    /** Returns a case for each phase from the first to the last in which the condition may begin. */
    private static Family each(Condition condition, int first, int last) {
        return Family.of(
                "",
                IntStream.rangeClosed(first, last)
                        .mapToObj(from -> List.of(Fault.of(condition, from, Fault.END)))
                        .toList());
    }
}
