// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.testkit.faults.ReplicaGroups.Procedures;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Which faults occur and when. A schedule can be drawn from a seed, written as text, applied to a simulation, and
 * simplified.
 *
 * <p>{@link #text()} returns the schedule as one line, and {@link #parse} reads it:
 *
 * <pre>{@code
 * 3.25s isolate leader 1.1s; 3.4s crash n2 0.5s; 5s loss 2s =150
 * }</pre>
 *
 * @param faults the faults; the constructor sorts them by time
 */
public record FaultSchedule(List<Fault> faults) {
    /** A schedule without faults. */
    public static final FaultSchedule NONE = new FaultSchedule(List.of());

    private static final String NOTHING = "none";

    /** Sorts the faults by time. Faults that begin at the same time keep their order. */
    public FaultSchedule {
        faults = faults.stream().sorted(Comparator.comparing(Fault::at)).toList();
    }

    /** Returns a schedule with these faults. */
    public static FaultSchedule of(Fault... faults) {
        return new FaultSchedule(List.of(faults));
    }

    /**
     * Draws a schedule. The same state of the generator gives the same schedule on every JVM.
     *
     * @param nodes the number of nodes
     * @param length the time within which all faults begin and end
     */
    public static FaultSchedule draw(RandomGenerator random, FaultOptions options, int nodes, Duration length) {
        return new FaultDraw(random, options, nodes, length).draw();
    }

    /** Parses the result of {@link #text()}. Throws {@link IllegalArgumentException} for any other text. */
    public static FaultSchedule parse(String text) {
        if (text.isBlank() || text.strip().equals(NOTHING)) {
            return NONE;
        }
        return new FaultSchedule(Arrays.stream(text.split(";"))
                .filter(step -> !step.isBlank())
                .map(Fault::parse)
                .toList());
    }

    /** Returns the schedule as one line of text. */
    public String text() {
        return faults.isEmpty() ? NOTHING : faults.stream().map(Fault::text).collect(Collectors.joining("; "));
    }

    /** Returns the number of faults. */
    public int size() {
        return faults.size();
    }

    /** Returns when the last fault ends. */
    public Duration end() {
        return faults.stream().map(Fault::end).max(Comparator.naturalOrder()).orElse(Duration.ZERO);
    }

    /** Starts to apply the schedule to a group. Throws {@link IllegalArgumentException} for unknown nodes. */
    public Faults applyTo(SimulatedCluster<?> cluster) {
        return new Faults(target(cluster), this, false);
    }

    /** As {@link #applyTo(SimulatedCluster)}, but for a group with an autopilot. */
    public Faults applyTo(SimulatedCluster<?> cluster, ListOperator operator) {
        return new Faults(new PilotedGroup(cluster, operator), this, false);
    }

    /**
     * As {@link #applyTo(SimulatedCluster)}, but for one or more groups on the same nodes, whose members may change. Some
     * nodes that leave stay as learners, and some disks are replaced with {@code replaceStorage}. Faults of the leader, of
     * members and of setups refer to the first group.
     */
    public Faults applyToAll(List<? extends SimulatedCluster<?>> groups) {
        return new Faults(new ReplicaGroups(groups, Procedures.ALL), this, false);
    }

    /**
     * As {@link #applyTo(SimulatedCluster)}, but with more damage to disks than a group must survive: any number of
     * disks is damaged, a minority is lost, and no disk is repaired. A lost disk is replaced by an empty one without
     * telling the replica. Afterwards the group need not make progress, but it must never return a wrong answer.
     */
    public Faults applyBeyondAtlas(SimulatedCluster<?> cluster) {
        return new Faults(target(cluster), this, true);
    }

    /**
     * Starts to apply the schedule to nodes that run other processes than replicas. Damaged and lost disks are not
     * supported and count as {@link Faults#skipped()}.
     *
     * @param leader returns the current leader, for faults that affect the leader
     */
    public Faults applyTo(Simulation simulation, List<SimulatedNode> nodes, Supplier<Optional<PeerId>> leader) {
        return new Faults(new FaultTarget.OfNodes(simulation, nodes, leader), this, false);
    }

    private FaultTarget target(SimulatedCluster<?> cluster) {
        boolean changesMembers = faults.stream().anyMatch(fault -> fault.kind() == FaultKind.LEAVE)
                || !cluster.peersWithData().equals(cluster.peers());
        return new ReplicaGroups(List.of(cluster), changesMembers ? Procedures.REMOVAL : Procedures.FIXED_MEMBERS);
    }

    /** Returns a line for each fault. */
    @Override
    public String toString() {
        return faults.isEmpty()
                ? "nothing breaks"
                : faults.stream().map(Fault::toString).collect(Collectors.joining(System.lineSeparator()));
    }
}
