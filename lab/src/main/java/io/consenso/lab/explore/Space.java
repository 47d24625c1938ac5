// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.DiskFamilies;
import io.consenso.lab.explore.fault.Family;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.trace.Trace;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The cases of one subject, in families. Runs without faults, and with a new election, show its phases and messages.
 *
 * <p>The families are:
 *
 * <ul>
 *   <li>{@code single}: each fault from each phase on, for one phase or to the end.
 *   <li>{@code replicas-2}, {@code replicas-3}, {@code mixed-2}, {@code mixed-3}: two or three faults of replicas, or
 *       of all kinds, each for any phases in a row.
 *   <li>{@code partitions}: a partition for each of three phases in a row. The last one stays.
 *   <li>{@code leader-cut}, {@code leader-mute}: the same, but only n1 loses links, to at most half of the nodes.
 *   <li>{@code leader-stall}: some replicas cannot store the entries of n1, each for its own reason.
 *   <li>{@code outage}: one replica is down, then the power fails everywhere.
 *   <li>{@code lost-disk}: a replica loses its disk. The only other one with the last entries may go down too.
 *   <li>{@code split-disk}: the same, after these two were cut off for long enough to elect a leader.
 *   <li>{@code returning-disk}: a replica loses its disk and gets it back later. Another one may be down.
 * </ul>
 */
final class Space {
    static final List<String> FAMILIES = List.of(
            "single",
            "replicas-2",
            "replicas-3",
            "mixed-2",
            "mixed-3",
            "partitions",
            "leader-cut",
            "leader-mute",
            "leader-stall",
            "outage",
            "lost-disk",
            "split-disk",
            "returning-disk");

    /** After the script, phases end at acknowledged commands. */
    private static final int PHASES_AFTER_SCRIPT = 2;

    /** How many phases in a row get a partition of their own. */
    private static final int ROUNDS = 3;

    /** The messages that carry entries to a voter, and those that acknowledge them. */
    private static final Set<String> ENTRIES = Set.of("Append", "Accept");

    private static final Set<String> ACKNOWLEDGEMENTS = Set.of("AppendAccepted", "Accepted");

    private static final long BUSY_AND_DISTANT = 3;

    private final Nodes nodes;
    private final Symmetry symmetry;
    private final int phases;
    private final List<Condition> ofReplicas = new ArrayList<>();
    private final List<Condition> partitions = new ArrayList<>();
    private final List<Condition> all = new ArrayList<>();

    Space(Subject subject) {
        nodes = subject.script().nodes();
        symmetry = new Symmetry(subject.script());
        Set<Condition> losses = new TreeSet<>(Condition.ORDER);
        Consumer<Condition> seen = loss -> symmetry.renamings().forEach(names -> losses.add(loss.renamed(names)));
        Run.Outcome calm = Run.of(Case.parse(subject, BUSY_AND_DISTANT, ""), Trace.hashOnly(), seen);
        phases = calm.phases().size() + PHASES_AFTER_SCRIPT;
        Run.of(Case.parse(subject, 0, "down:n1@0-"), Trace.hashOnly(), seen);
        listConditions(subject.script().witnesses());
        all.addAll(losses);
    }

    private void listConditions(Nodes witnesses) {
        for (Nodes node : nodes.each()) {
            Arrays.stream(Condition.Kind.values())
                    .filter(kind -> !kind.isOfLinks())
                    .forEach(kind -> ofReplicas.add(Condition.of(kind, node)));
        }
        for (Nodes side : nodes.without(Nodes.of(1)).subsets()) {
            if (!side.isEmpty()) {
                partitions.add(Condition.cut(side, nodes.without(side)));
            }
        }
        Set<Condition> links = new LinkedHashSet<>(partitions);
        for (Nodes from : nodes.each()) {
            for (Nodes to : nodes.without(from).each()) {
                links.add(Condition.cut(from, to));
                links.add(Condition.of(Condition.Kind.MUTE, from, to, ""));
            }
        }
        // The first leader keeps only its link to one witness, which it may then get ahead of the other voters.
        for (Nodes witness : witnesses.without(Nodes.of(1)).each()) {
            Nodes others = nodes.without(Nodes.of(1)).without(witness);
            if (!others.isEmpty()) {
                links.add(Condition.cut(Nodes.of(1), others));
            }
        }
        all.addAll(ofReplicas);
        all.add(Condition.of(Condition.Kind.RESTART, nodes));
        all.addAll(links);
    }

    int phases() {
        return phases;
    }

    Symmetry symmetry() {
        return symmetry;
    }

    /** Throws {@link IllegalArgumentException} if the name is not in {@link #FAMILIES}. */
    Family family(String name) {
        return switch (name) {
            case "single" -> Family.choose(name, faults(all, false), 1);
            case "replicas-2" -> Family.choose(name, faults(ofReplicas, true), 2);
            case "replicas-3" -> Family.choose(name, faults(ofReplicas, true), 3);
            case "mixed-2" -> Family.choose(name, faults(all, true), 2);
            case "mixed-3" -> Family.choose(name, faults(all, true), 3);
            case "partitions" -> rounds(name, partitions);
            case "leader-cut" -> rounds(name, leaderLinks(Condition.Kind.CUT));
            case "leader-mute" -> rounds(name, leaderLinks(Condition.Kind.MUTE));
            case "leader-stall" ->
                Family.union(
                        name,
                        IntStream.range(0, symmetry.isUnique(Nodes.of(1)) ? phases : 0)
                                .mapToObj(this::leaderStall)
                                .toList());
            case "outage" ->
                Family.union(
                        name, IntStream.range(1, phases).mapToObj(this::outage).toList());
            case "lost-disk" -> new DiskFamilies(nodes, phases, all).lost(name);
            case "split-disk" -> new DiskFamilies(nodes, phases, all).split(name);
            case "returning-disk" -> new DiskFamilies(nodes, phases, all).returning(name);
            default -> throw new IllegalArgumentException("'" + name + "' is not one of the families " + FAMILIES);
        };
    }

    /** Returns each condition from each phase on. It holds for one phase, to the end, or also for any other length. */
    private List<Fault> faults(List<Condition> conditions, boolean anyLength) {
        List<Fault> faults = new ArrayList<>();
        for (Condition condition : conditions) {
            for (int from = 0; from < phases; from++) {
                faults.add(Fault.of(condition, from, Fault.END));
                int last = Math.min(phases - 1, anyLength ? phases : from + 1);
                for (int until = from + 1; until <= last && condition.kind().lasts; until++) {
                    faults.add(Fault.of(condition, from, until));
                }
            }
        }
        return faults;
    }

    /** Returns the ways to lose the links from the first leader to at most half of the nodes. */
    private List<Condition> leaderLinks(Condition.Kind kind) {
        Nodes leader = Nodes.of(1);
        return !symmetry.isUnique(leader)
                ? List.of()
                : nodes.without(leader).subsets().stream()
                        .filter(others -> !others.isEmpty() && 2 * others.size() <= nodes.size())
                        .map(others -> Condition.of(kind, leader, others, ""))
                        .toList();
    }

    /** Gives each of some phases in a row one of the conditions (Bano et al., "Twins", 2021). The last one stays. */
    private Family rounds(String name, List<Condition> conditions) {
        List<Family> parts = new ArrayList<>();
        for (int first = 0; first + ROUNDS <= phases; first++) {
            Family part = Family.of(name, List.of(List.of()));
            for (int round = 0; round < ROUNDS; round++) {
                int from = first + round;
                int until = round == ROUNDS - 1 ? Fault.END : from + 1;
                part = part.times(Family.of(
                        name,
                        conditions.stream()
                                .map(condition -> List.of(Fault.of(condition, from, until)))
                                .toList()));
            }
            parts.add(part);
        }
        return Family.union(name, parts);
    }

    /** From this phase on, each replica works, or has one reason not to store entries for the first leader. */
    private Family leaderStall(int phase) {
        Nodes leader = Nodes.of(1);
        Family family = Family.of("", List.of(List.of()));
        for (Nodes node : nodes.each()) {
            List<Condition> reasons = new ArrayList<>(List.of(Condition.of(Condition.Kind.HANG, node)));
            if (!node.equals(leader)) {
                reasons.add(Condition.cut(leader, node));
                reasons.addAll(losses(ENTRIES, leader, node));
                reasons.addAll(losses(ACKNOWLEDGEMENTS, node, leader));
            }
            List<List<Fault>> choices = new ArrayList<>(List.of(List.of()));
            reasons.forEach(reason -> choices.add(List.of(Fault.of(reason, phase, Fault.END))));
            family = family.times(Family.of("", choices));
        }
        return family;
    }

    /** Returns the losses of those of the messages that the engine sends between these nodes. */
    private List<Condition> losses(Set<String> messages, Nodes from, Nodes to) {
        return messages.stream()
                .map(message -> Condition.of(Condition.Kind.LOSE, from, to, message))
                .filter(all::contains)
                .toList();
    }

    /**
     * One replica goes down in an earlier phase, and in this phase the power fails everywhere. Each replica then
     * returns, stays down, or returns with an empty disk.
     */
    private Family outage(int phase) {
        List<List<Fault>> before = new ArrayList<>();
        Fault power = Fault.of(Condition.of(Condition.Kind.RESTART, nodes), phase, Fault.END);
        for (Nodes node : nodes.each()) {
            for (int from = 0; from < phase; from++) {
                before.add(List.of(Fault.of(Condition.of(Condition.Kind.DOWN, node), from, phase), power));
            }
        }
        Family family = Family.of("", before);
        for (Nodes node : nodes.each()) {
            family = family.times(Family.of(
                    "",
                    List.of(
                            List.of(),
                            List.of(Fault.of(Condition.of(Condition.Kind.DOWN, node), phase, Fault.END)),
                            List.of(Fault.of(Condition.of(Condition.Kind.EMPTY, node), phase, Fault.END)))));
        }
        return family;
    }
}
