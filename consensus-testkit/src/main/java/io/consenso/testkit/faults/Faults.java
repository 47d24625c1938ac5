// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link FaultSchedule} to a simulation. {@link #stopAndMend()} ends all faults; after that the system must
 * make progress.
 *
 * <p>Overlapping faults combine. A link is cut while any active fault cuts it, and all active faults change its
 * options. If two faults set the same value, such as the drift of a clock, the one that began last applies, and then
 * the earlier one again. A node that a fault has stopped is restarted by the end of the same fault.
 *
 * <p>A fault that finds nothing to break, such as a power failure of a node that is down, is skipped. So is damage to
 * disks that a group need not survive. If the schedule contains {@link FaultKind#LEAVE}, or the group has a witness, a node
 * with a damaged disk is removed from the group and joins it with an empty disk. Then the damaged disks are a minority of
 * all voters that decide or were requested. Otherwise the node starts with an empty disk for {@code replaceStorage}, and
 * the undamaged disks always form both quorums. No disk is damaged before every node has a vote. Damage that a
 * snapshot can replace counts in the same way, but the replica must repair it by itself, and must not halt.
 */
public final class Faults {
    private final FaultTarget target;
    private final Simulation simulation;
    private final NetworkFaults network;
    private final ProcessFaults processes;
    private final ClockFaults clocks;
    private final DiskFaults disks;
    private final Map<FaultKind, Long> injected = new EnumMap<>(FaultKind.class);
    private final Map<FaultKind, Long> skipped = new EnumMap<>(FaultKind.class);
    private final Map<String, Long> duringChanges = new TreeMap<>();
    private final List<Active> active = new ArrayList<>();
    private boolean isOver;

    /** A fault that can be ended. Compared by identity. */
    private static final class Active {
        private final Runnable mend;

        Active(Runnable mend) {
            this.mend = mend;
        }
    }

    Faults(FaultTarget target, FaultSchedule schedule, boolean isBeyondAtlas) {
        this.target = target;
        this.simulation = target.simulation();
        network = new NetworkFaults(target, this::later);
        processes = new ProcessFaults(target, this::later);
        clocks = new ClockFaults();
        disks = new DiskFaults(target, processes, isBeyondAtlas);
        for (Fault fault : schedule.faults()) {
            requireNodes(fault);
            later(fault.at(), () -> begin(fault));
        }
    }

    /**
     * Lets disks also be lost before every node has a vote, which may stop a group for good, and lets some lost disks
     * return. Call it before the nodes start, and only if they use the simulated storage.
     */
    public void loseDisksAtAnyTime() {
        disks.loseAtAnyTime();
    }

    /** Ends all faults and restarts all nodes. A disk is replaced as soon as it is safe. Idempotent. */
    public void stopAndMend() {
        isOver = true;
        List<Active> broken = List.copyOf(active);
        active.clear();
        broken.forEach(one -> one.mend.run());
        // Otherwise a frame with a very long delay would block its connection long after the fault.
        simulation.network().reconnect();
        simulation.note("all faults are over");
    }

    /** Returns how often each kind was injected. */
    public Map<FaultKind, Long> injected() {
        return Collections.unmodifiableMap(injected);
    }

    /** Returns how often each kind was skipped. */
    public Map<FaultKind, Long> skipped() {
        return Collections.unmodifiableMap(skipped);
    }

    /** Returns whether all nodes are voters of the group and no change of the members is in progress. */
    public boolean areAllMembers() {
        return target.areAllMembers();
    }

    /** Returns whether a disk has damage that its replicas must repair by themselves. */
    public boolean isRepairing() {
        return disks.isRepairing();
    }

    /** Returns how often the members were changed, which faults occurred meanwhile, and how often damage was repaired. */
    public Map<String, Long> effects() {
        Map<String, Long> effects = new TreeMap<>(duringChanges);
        effects.putAll(target.effects());
        if (disks.repairs() > 0) {
            effects.put("damage repaired by the replica", disks.repairs());
        }
        if (disks.earlyLosses() > 0) {
            effects.put("disks lost before all nodes have joined", disks.earlyLosses());
        }
        if (disks.returns() > 0) {
            effects.put("lost disks that return", disks.returns());
        }
        return effects;
    }

    /** Returns which replicas may be halted now because their disk has failed or is damaged. */
    public Set<PeerId> mayBeHalted() {
        return disks.mayBeHalted();
    }

    /** Returns which replicas may have been halted at any time since the start. */
    public Set<PeerId> mayHaveHalted() {
        return disks.mayHaveHalted();
    }

    /** Returns how many times a disk was replaced since the start. */
    public long replacements() {
        return disks.replacements();
    }

    /** Returns which replicas had their disk replaced since the start. */
    public Set<PeerId> replaced() {
        return disks.replaced();
    }

    /** Returns which replicas were started with an empty disk without the option for a lost disk. */
    public Set<PeerId> wiped() {
        return disks.wiped();
    }

    private void begin(Fault fault) {
        boolean isChanging = target.isChangingMembers();
        Runnable mend = breakNow(fault);
        simulation.note((mend == null ? "no fault " : "fault ") + fault.text());
        (mend == null ? skipped : injected).merge(fault.kind(), 1L, Long::sum);
        if (mend != null) {
            if (isChanging) {
                duringChanges.merge("while members change: " + fault.kind().text(), 1L, Long::sum);
            }
            long drawn = simulation.trace().fault(fault.kind().text(), fault.where());
            Active one = new Active(() -> {
                mend.run();
                simulation.trace().faultEnded(drawn);
            });
            active.add(one);
            later(fault.lasting(), () -> {
                if (active.remove(one)) {
                    one.mend.run();
                }
            });
        }
    }

    private @Nullable Runnable breakNow(Fault fault) {
        List<SimulatedNode> nodes = resolve(fault);
        return switch (fault.kind().part()) {
            case NETWORK -> network.begin(fault, nodes);
            case PROCESS -> processes.begin(fault, nodes);
            case CLOCK -> clocks.begin(fault, nodes);
            case DISK -> disks.begin(fault, nodes);
        };
    }

    /** Returns the affected nodes. If the leader is also named by its number, the next node takes its place. */
    private List<SimulatedNode> resolve(Fault fault) {
        List<SimulatedNode> all = target.nodes();
        List<SimulatedNode> nodes = new ArrayList<>();
        for (int number : fault.nodes()) {
            int at = number == Fault.LEADER ? leader(all) : number - 1;
            while (nodes.size() < all.size() && nodes.contains(all.get(at))) {
                at = (at + 1) % all.size();
            }
            nodes.add(all.get(at));
        }
        return nodes;
    }

    private int leader(List<SimulatedNode> all) {
        return target.leader()
                .map(peer -> all.indexOf(simulation.node(peer)))
                .filter(at -> at >= 0)
                .orElse(0);
    }

    private void later(Duration delay, Runnable action) {
        simulation.after(delay, () -> {
            if (!isOver) {
                action.run();
            }
        });
    }

    private void requireNodes(Fault fault) {
        int size = target.nodes().size();
        if (fault.nodes().stream().anyMatch(number -> number > size)) {
            throw new IllegalArgumentException("'" + fault + "' among " + size + " nodes");
        }
    }
}
