// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Injects faults of disks within the limits that a group must survive, and acts as the operator who repairs them. */
final class DiskFaults {
    private static final Duration OPERATOR_INTERVAL = Duration.ofMillis(5);

    private final FaultTarget target;
    private final ProcessFaults processes;
    private final boolean isBeyondAtlas;
    private final Layers<SimulatedNode, DiskOptions> speeds;
    private final Set<SimulatedNode> failing = new LinkedHashSet<>();
    private final Set<SimulatedNode> damaged = new LinkedHashSet<>();

    /** The damaged nodes whose replicas must repair the damage without the operator. */
    private final Set<SimulatedNode> repairing = new LinkedHashSet<>();

    private final RandomGenerator random;
    private long repairs;
    private final Set<SimulatedNode> lost = new LinkedHashSet<>();
    /** The last disk that each node has lost, unless it has returned. */
    private final Map<SimulatedNode, SimulatedDisk.Image> former = new HashMap<>();

    private final Set<PeerId> mayHaveHalted = new TreeSet<>();
    private final Set<PeerId> replaced = new TreeSet<>();
    private final Set<PeerId> wiped = new TreeSet<>();
    private long replacements;
    private boolean losesAtAnyTime;
    private long earlyLosses;
    private long returns;

    /**
     * Creates the faults.
     *
     * @param isBeyondAtlas whether more disks may be damaged than a group must survive; they are not repaired then
     */
    DiskFaults(FaultTarget target, ProcessFaults processes, boolean isBeyondAtlas) {
        this.target = target;
        this.isBeyondAtlas = isBeyondAtlas;
        this.processes = processes;
        random = target.simulation().random("damage");
        // The options before the first fault.
        Map<SimulatedNode, DiskOptions> normal = new HashMap<>();
        target.nodes().forEach(node -> normal.put(node, node.disk().options()));
        speeds = new Layers<>((node, speed) -> node.disk().options(speed), normal::get);
    }

    void loseAtAnyTime() {
        losesAtAnyTime = true;
    }

    /** Returns how many disks were lost before all nodes had joined. */
    long earlyLosses() {
        return earlyLosses;
    }

    /** Returns how many lost disks have returned. */
    long returns() {
        return returns;
    }

    Set<PeerId> mayBeHalted() {
        Set<PeerId> now = new TreeSet<>();
        failing.forEach(node -> now.add(node.peer()));
        damaged.stream().filter(node -> !repairing.contains(node)).forEach(node -> now.add(node.peer()));
        return now;
    }

    boolean isRepairing() {
        return !repairing.isEmpty();
    }

    /** Returns how often replicas have repaired damage. */
    long repairs() {
        return repairs;
    }

    Set<PeerId> mayHaveHalted() {
        return Collections.unmodifiableSet(mayHaveHalted);
    }

    Set<PeerId> replaced() {
        return Collections.unmodifiableSet(replaced);
    }

    long replacements() {
        return replacements;
    }

    Set<PeerId> wiped() {
        return Collections.unmodifiableSet(wiped);
    }

    /** Begins a fault. Returns what ends it, or null if there was nothing to break. */
    @Nullable
    Runnable begin(Fault fault, List<SimulatedNode> nodes) {
        SimulatedNode node = nodes.getFirst();
        SimulatedDisk disk = node.disk();
        return switch (fault.kind()) {
            case DISK_STALL -> {
                disk.stall(fault.lasting());
                yield () -> {};
            }
            case SLOW_DISK ->
                speeds.begin(node, disk.options().withSync(Duration.ZERO, Duration.ofMillis(fault.number())));
            case FAILED_WRITE ->
                fail(node, () -> disk.failNextWrite(new IOException("a write on " + node.peer() + " fails")));
            case FAILED_SYNC ->
                fail(node, () -> disk.failNextSync(new IOException("a sync on " + node.peer() + " fails")));
            case FULL_DISK -> fail(node, () -> disk.full(true));
            case LOW_SPACE -> {
                disk.lowOnSpace(true);
                yield () -> disk.lowOnSpace(false);
            }
            case ROT_FETCH -> flip(disk);
            case ROT_VOTE -> damage(node, disk::damageHardStates);
            case ROT_ENTRY ->
                fault.number() % 2 == 0 && target.canRepair(node.peer())
                        ? damageRepairably(node, () -> disk.damageEntryRepairablyAt(fault.number() / 1000.0))
                        : damage(node, () -> disk.damageEntryAt(fault.number() / 1000.0));
            case ROT_SNAPSHOT ->
                target.canRepair(node.peer())
                        ? damageRepairably(node, () -> damageSnapshots(disk))
                        : damage(node, disk::damageSnapshots);
            case LOST_DISK -> damage(node, losesAtAnyTime, () -> lose(node));
            case WIPED_DISK -> damage(node, losesAtAnyTime, () -> wipe(node));
            default -> throw new IllegalArgumentException("no fault of a disk: " + fault);
        };
    }

    /** Makes writes fail, so that the replica halts. In the end the disk is repaired and the replica restarted. */
    private @Nullable Runnable fail(SimulatedNode node, Runnable how) {
        if (!node.isUp() || damaged.contains(node) || !failing.add(node)) {
            return null;
        }
        mayHaveHalted.add(node.peer());
        how.run();
        return () -> {
            node.disk().mend();
            failing.remove(node);
            if (node.isUp()) {
                node.crash();
                node.restart();
            }
        };
    }

    private static @Nullable Runnable flip(SimulatedDisk disk) {
        return disk.damageFetches() ? () -> {} : null;
    }

    private interface Damage {
        /** Damages something. Returns false if there is nothing to damage. */
        boolean happens();
    }

    private @Nullable Runnable damage(SimulatedNode node, Damage how) {
        return damage(node, false, how);
    }

    private @Nullable Runnable damage(SimulatedNode node, boolean atAnyTime, Damage how) {
        if (!isDamaged(node, atAnyTime, how)) {
            return null;
        }
        mayHaveHalted.add(node.peer());
        return () -> {
            if (isBeyondAtlas) {
                restartUnrepaired(node);
            } else {
                replace(node);
            }
        };
    }

    /** Until all nodes have joined, a group may need every disk. */
    private boolean isDamaged(SimulatedNode node, boolean atAnyTime, Damage how) {
        boolean isEarly = !target.nodes().stream().map(SimulatedNode::peer).allMatch(target::hasJoined);
        if (!target.hasOperator() || (isEarly && !atAnyTime) || !isAllowed(node) || !how.happens()) {
            return false;
        }
        earlyLosses += isEarly ? 1 : 0;
        damaged.add(node);
        if (!isBeyondAtlas) {
            target.diskDamaged(node.peer());
        }
        return true;
    }

    private boolean damageSnapshots(SimulatedDisk disk) {
        return random.nextBoolean() ? disk.damageSnapshots() : disk.damageSnapshotDescriptions();
    }

    /**
     * Damages data that the replicas must repair without halting. They find the damage in a restart, in a check of the
     * storage, or when they read the data. A check finds it in the end at the latest.
     */
    private @Nullable Runnable damageRepairably(SimulatedNode node, Damage how) {
        if (isBeyondAtlas) {
            return damage(node, how);
        }
        if (!isDamaged(node, false, how)) {
            return null;
        }
        repairing.add(node);
        int finding = random.nextInt(4);
        if (finding < 2 && node.isUp()) {
            node.crash();
            node.restart();
        } else if (finding == 2) {
            node.disk().findDamage();
        }
        return () -> awaitRepair(node);
    }

    private void awaitRepair(SimulatedNode node) {
        node.disk().findDamage();
        if (node.disk().hasRepairableDamage() || target.isRepairing(node.peer())) {
            target.simulation().after(OPERATOR_INTERVAL, () -> awaitRepair(node));
            return;
        }
        target.simulation().note("the damage of " + node.peer() + " is repaired");
        repairs++;
        repairing.remove(node);
        damaged.remove(node);
        target.diskRepaired(node.peer());
    }

    private boolean isAllowed(SimulatedNode node) {
        return !damaged.contains(node)
                && (isBeyondAtlas || (!failing.contains(node) && target.mayLoseDisk(node.peer())));
    }

    private boolean lose(SimulatedNode node) {
        if (!mayLose(node)) {
            return false;
        }
        takeOut(node);
        processes.preventRestart(node);
        return true;
    }

    private boolean wipe(SimulatedNode node) {
        if (!mayLose(node)) {
            return false;
        }
        SimulatedDisk.Image earlier = former.get(node);
        takeOut(node);
        wiped.add(node.peer());
        target.loseDisk(node.peer());
        if (earlier != null && random.nextBoolean()) {
            mount(node, earlier);
        }
        return true;
    }

    private void takeOut(SimulatedNode node) {
        lost.add(node);
        node.crash();
        if (losesAtAnyTime) {
            former.put(node, node.disk().image());
        }
    }

    /** Gives a node that has just got an empty disk one of its earlier disks instead. */
    private void mount(SimulatedNode node, SimulatedDisk.Image earlier) {
        target.simulation().note("an earlier disk of " + node.peer() + " returns");
        returns++;
        node.crash();
        node.disk().rollBack(earlier);
        node.restart();
    }

    /** Returns false if the node has no log on the simulated disk yet, or keeps its log elsewhere. */
    private boolean mayLose(SimulatedNode node) {
        return node.isUp()
                && (losesAtAnyTime || node.disk().lastIndex() > 0)
                && (!isBeyondAtlas || lost.size() < (target.nodes().size() - 1) / 2);
    }

    /** Ends the fault without a repair. A lost disk is replaced by an empty one without telling the replica. */
    private void restartUnrepaired(SimulatedNode node) {
        if (lost.contains(node)) {
            node.disk().wipe();
            processes.allowRestart(node);
            node.restart();
        }
    }

    private void replace(SimulatedNode node) {

        node.crash();
        processes.preventRestart(node);
        replaceWhenSafe(node);
    }

    private void replaceWhenSafe(SimulatedNode node) {
        if (!target.isReplaceable(node.peer())) {
            target.simulation().after(OPERATOR_INTERVAL, () -> replaceWhenSafe(node));
            return;
        }
        target.simulation().note("the disk of " + node.peer() + " is replaced");
        replaced.add(node.peer());
        replacements++;
        processes.allowRestart(node);
        target.replaceDisk(node.peer());
        if (lost.contains(node) && former.containsKey(node) && random.nextInt(4) == 0) {
            mount(node, former.remove(node));
        }
        watch(node);
    }

    /** Waits until the replica has recovered. */
    private void watch(SimulatedNode node) {
        target.simulation().after(OPERATOR_INTERVAL, () -> {
            if (target.hasRecovered(node.peer())) {
                damaged.remove(node);
                lost.remove(node);

            } else {
                watch(node);
            }
        });
    }
}
