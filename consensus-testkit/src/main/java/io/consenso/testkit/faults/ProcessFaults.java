// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.testkit.simulation.MemberSetup;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Work;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Injects faults of processes, and decides which fault restarts a node. */
final class ProcessFaults {
    private final FaultTarget target;
    private final BiConsumer<Duration, Runnable> later;
    private final Set<SimulatedNode> down = new LinkedHashSet<>();

    private final Set<SimulatedNode> held = new LinkedHashSet<>();
    private final Layers<SimulatedNode, Double> slowness = new Layers<>(SimulatedNode::slowDown, _ -> 1.0);
    private final Map<Work, Layers<SimulatedNode, Duration>> workTimes = new EnumMap<>(Work.class);

    /**
     * Creates the faults.
     *
     * @param later runs an action after a delay, unless all faults are over
     */
    ProcessFaults(FaultTarget target, BiConsumer<Duration, Runnable> later) {
        this.target = target;
        this.later = later;
        for (Work what : Work.values()) {
            // The durations before the first fault.
            Map<SimulatedNode, Duration> normal = new HashMap<>();
            target.nodes().forEach(node -> normal.put(node, node.workTime(what)));
            workTimes.put(what, new Layers<>((node, each) -> node.workTakes(what, each), normal::get));
        }
    }

    /** Begins a fault. Returns what ends it, or null if there was nothing to break. */
    @Nullable
    Runnable begin(Fault fault, List<SimulatedNode> nodes) {
        if (fault.kind() == FaultKind.BLACKOUT) {
            return blackout(fault.lasting());
        }
        SimulatedNode node = nodes.getFirst();
        return switch (fault.kind()) {
            case CRASH -> takeDown(node, node::crash);
            case KILL -> takeDown(node, node::kill);
            case STOP -> takeDown(node, () -> stop(node));
            case TRANSFER -> {
                target.transferLeadership(node.peer());
                yield () -> {};
            }
            case CRASH_IN_TASK -> takeDown(node, () -> node.crashAfterEffects((int) fault.number()));
            case RESTART_LOOP -> takeDown(node, () -> loop(node, fault));
            case LATE_START -> node.disk().everIndex() == 0 ? takeDown(node, node::crash) : null;
            case CHANGED_OPTIONS -> restartAs(node, MemberSetup.Kind.OTHER_LIMITS, fault.number());
            case OLDER_BUILD -> restartAs(node, MemberSetup.Kind.OLDER_BUILD, fault.number());
            case OTHER_VOTERS ->
                node.disk().lastIndex() > 0 ? restartAs(node, MemberSetup.Kind.OTHER_VOTERS, fault.number()) : null;
            case OTHER_SETTINGS ->
                node.disk().lastIndex() > 0 ? restartAs(node, MemberSetup.Kind.OTHER_SETTINGS, 0) : null;
            case LEAVE -> target.removeMember(node.peer()) ? () -> target.addMember(node.peer()) : null;
            case PAUSE -> pause(node, fault.lasting());
            case SLOW_APPLY -> slowWork(node, Work.APPLY, fault);
            case SLOW_SNAPSHOT -> slowWork(node, Work.WRITE_SNAPSHOT, fault);
            case SLOW_RESTORE -> slowWork(node, Work.RESTORE, fault);
            case SLOW_NODE -> slowness.begin(node, (double) fault.number());
            default -> throw new IllegalArgumentException("no fault of a process: " + fault);
        };
    }

    private Runnable slowWork(SimulatedNode node, Work what, Fault fault) {
        return Objects.requireNonNull(workTimes.get(what)).begin(node, Duration.ofMillis(fault.number()));
    }

    /** Stops the node if it is up, and returns what restarts it. */
    private @Nullable Runnable takeDown(SimulatedNode node, Runnable how) {
        if (!node.isUp() || !down.add(node)) {
            return null;
        }
        how.run();
        return () -> release(node);
    }

    /** Closes the replica, and then ends its process. If the fault is over by then, starts the next process. */
    private void stop(SimulatedNode node) {
        int incarnation = node.incarnations();
        Runnable end = () -> {
            if (node.isUp() && node.incarnations() == incarnation) {
                node.kill();
                if (!down.contains(node)) {
                    node.restart();
                }
            }
        };
        var _ = target.close(node.peer())
                .whenComplete((_, _) -> target.simulation().after(Duration.ZERO, end));
    }

    /** Restarts the node with another setup, and returns what restarts it with its own. */
    private @Nullable Runnable restartAs(SimulatedNode node, MemberSetup.Kind kind, long number) {
        if (!node.isUp() || target.isHalted(node.peer()) || !target.setUp(node.peer(), new MemberSetup(kind, number))) {
            return null;
        }
        restart(node);
        return () -> {
            target.setUp(node.peer(), MemberSetup.AGREED);
            if (node.isUp()) {
                restart(node);
            }
        };
    }

    private static void restart(SimulatedNode node) {
        node.kill();
        node.restart();
    }

    /** Keeps the node, which is down, from being restarted before {@link #allowRestart}. */
    void preventRestart(SimulatedNode node) {
        held.add(node);
    }

    void allowRestart(SimulatedNode node) {
        held.remove(node);
    }

    private void release(SimulatedNode node) {

        if (!down.remove(node) || held.contains(node)) {
            return;
        }
        if (node.isUp()) {
            node.crashAfterEffects(-1);
        } else {
            node.restart();
        }
    }

    private @Nullable Runnable blackout(Duration lasting) {
        List<SimulatedNode> up = target.nodes().stream()
                .filter(node -> node.isUp() && down.add(node))
                .toList();
        up.forEach(SimulatedNode::crash);
        // A restarted node may be stopped again by another fault, whose end then restarts it.
        Set<SimulatedNode> waiting = new LinkedHashSet<>(up);
        for (int i = 1; i < up.size(); i++) {
            SimulatedNode node = up.get(i - 1);
            later.accept(lasting.multipliedBy(i).dividedBy(up.size()), () -> {
                waiting.remove(node);
                release(node);
            });
        }
        return up.isEmpty() ? null : () -> waiting.forEach(this::release);
    }

    /** Fails the power repeatedly, each time during or shortly after recovery. */
    private void loop(SimulatedNode node, Fault fault) {
        node.crash();
        long turns = fault.number() + 1;
        for (int turn = 1; turn < turns; turn++) {
            Duration at = fault.lasting().multipliedBy(turn).dividedBy(turns);
            int effects = turn - 1;
            later.accept(at, () -> {
                if (!held.contains(node)) {
                    node.crash();
                    node.restart();
                    node.crashAfterEffects(effects);
                }
            });
        }
    }

    private static @Nullable Runnable pause(SimulatedNode node, Duration lasting) {
        if (!node.isUp()) {
            return null;
        }
        node.pause(lasting);
        return () -> {};
    }
}
