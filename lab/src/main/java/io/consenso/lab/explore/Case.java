// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Everything that determines one run.
 *
 * @param seed draws the delays and the timeouts. Its lowest two bits select the layout and the load, and
 *     {@link #FEATURED} the state machine
 */
record Case(Subject subject, long seed, List<Fault> faults) {
    /** The bit of the seed with which the state is on disk, and has views, timers and a feed. */
    static final int FEATURED = 1 << 10;

    /** Throws {@link IllegalArgumentException} if a fault names a node that the script does not have. */
    Case {
        faults = faults.stream().sorted().toList();
        for (Fault fault : faults) {
            Nodes named = fault.condition().nodes().with(fault.condition().others());
            if (!named.without(subject.script().nodes()).isEmpty()) {
                throw new IllegalArgumentException(
                        fault + " does not fit the nodes " + subject.script().nodes());
            }
        }
    }

    /** Parses faults with spaces between them. */
    static Case parse(Subject subject, long seed, String faults) {
        return new Case(
                subject,
                seed,
                Pattern.compile("\\s+")
                        .splitAsStream(faults)
                        .filter(word -> !word.isEmpty())
                        .map(Fault::parse)
                        .toList());
    }

    /** Returns whether the replicas that join are in another zone than the founders. */
    boolean isDistant() {
        return (seed & 1) != 0;
    }

    /** Returns whether clients write in every phase. Otherwise the protocol goes through its short phases undisturbed. */
    boolean isBusy() {
        return (seed & 2) != 0;
    }

    boolean isFeatured() {
        return (seed & FEATURED) != 0;
    }

    Case with(List<Fault> others) {
        return new Case(subject, seed, others);
    }

    /** Returns the replicas that a fault of this kind hits. */
    Nodes hitBy(Condition.Kind kind) {
        return faults.stream()
                .map(Fault::condition)
                .filter(condition -> condition.kind() == kind)
                .map(Condition::nodes)
                .reduce(Nodes.NONE, Nodes::with);
    }

    /** Returns the command that replays this case. */
    @Override
    public String toString() {
        return "lab/explore " + subject + " --seed=" + seed + " --case='"
                + faults.stream().map(Fault::toString).collect(Collectors.joining(" ")) + "'";
    }
}
