// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.lab.explore.fault.Condition;
import io.consenso.lab.explore.fault.Fault;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.testkit.simulation.SimulatedNetwork;
import io.consenso.testkit.trace.FrameLabels;
import java.time.Duration;
import java.util.List;

/** Makes the conditions of a phase hold. */
final class Injector {
    private static final Duration LATE = Duration.ofMillis(20);
    private static final Duration PAUSE =
            Subject.ELECTION_TIMEOUT.multipliedBy(5).dividedBy(2);

    private final Group group;
    private final List<Fault> faults;
    private final FrameLabels labels;
    private List<Condition> holding = List.of();

    Injector(Group group, List<Fault> faults, FrameLabels labels) {
        this.group = group;
        this.faults = faults;
        this.labels = labels;
    }

    /** Returns the conditions that hold now. */
    List<Condition> holding() {
        return holding;
    }

    /**
     * Begins a phase; {@link Fault#END} repairs everything. Links change at once, so that they affect the messages of
     * the event that has begun the phase. Processes change when the running task has ended.
     */
    void begin(int phase) {
        List<Condition> now = faults.stream()
                .filter(fault -> fault.holdsIn(phase))
                .map(Fault::condition)
                .toList();
        if (!now.isEmpty() || !holding.isEmpty()) {
            holding = now;
            delayLinks(hit(now, Condition.Kind.LATE));
            group.simulation().after(Duration.ZERO, () -> changeReplicas(now));
        }
    }

    /** A frame belongs to the phase in which it is sent. */
    boolean loses(PeerId from, PeerId to, String name, Bytes frame) {
        for (Condition condition : holding) {
            if (condition.covers(from, to)
                    && (condition.message().isEmpty()
                            || kindOf(labels, name, frame).equals(condition.message()))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the name of the message in a frame, such as {@code Accept}. */
    static String kindOf(FrameLabels labels, String name, Bytes frame) {
        return labels.label(name, frame).split(" ", 2)[0];
    }

    private void delayLinks(Nodes late) {
        SimulatedNetwork network = group.simulation().network();

        for (PeerId from : group.cluster().peers()) {
            for (PeerId to : group.cluster().peers()) {
                boolean isLate = late.contains(from) || late.contains(to);
                network.fault(from, to, isLate ? link -> link.withDelay(LATE, link.delayMean()) : null);
            }
        }
    }

    private void changeReplicas(List<Condition> now) {
        group.keepDown(hit(now, Condition.Kind.DOWN));
        hit(now, Condition.Kind.RESTART).peers().forEach(group::restart);
        for (Condition.Kind loss : Condition.Kind.LOSSES) {
            hit(now, loss).peers().forEach(peer -> group.disks().lose(peer, loss));
        }
        hit(now, Condition.Kind.RETURN).peers().forEach(group.disks()::bringBack);
        hit(now, Condition.Kind.DAMAGE).peers().forEach(group::damage);
        group.hang(hit(now, Condition.Kind.HANG));
        for (PeerId peer : hit(now, Condition.Kind.COMPACT).peers()) {
            var _ = group.cluster().checkpoint(peer);
        }
        for (PeerId peer : hit(now, Condition.Kind.PAUSE).peers()) {
            group.cluster().node(peer).pause(PAUSE);
        }
    }

    /** Returns the replicas that conditions of this kind hit. */
    static Nodes hit(List<Condition> conditions, Condition.Kind kind) {
        Nodes nodes = Nodes.NONE;
        for (Condition condition : conditions) {
            nodes = condition.kind() == kind ? nodes.with(condition.nodes()) : nodes;
        }
        return nodes;
    }
}
