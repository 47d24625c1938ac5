// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Replaces the disks of one group with the option {@code replaceLostStorage}, under its documented conditions. */
final class LostStorageOption {
    private final SimulatedCluster<?> cluster;
    private final Map<PeerId, Goal> goals = new HashMap<>();
    private boolean isInRepair;

    /** The end of a leader's log at some time. */
    private record Goal(PeerId leader, long epoch, long lastIndex) {}

    LostStorageOption(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
    }

    /** The option is for one replica at a time, and needs a majority without it. */
    boolean mayLoseDisk() {
        return !isInRepair && cluster.peers().size() > 2;
    }

    void diskDamaged() {
        isInRepair = true;
    }

    void diskRepaired() {
        isInRepair = false;
    }

    boolean hasRecovered(PeerId peer) {
        Goal goal = goals.get(peer);
        isInRepair = goal != null && !hasStored(peer, goal);
        if (!isInRepair) {
            // At the next loss, the others must have more entries.
            goals.remove(peer);
        }
        return !isInRepair;
    }

    /**
     * Checks the documented condition of {@code replaceLostStorage}: all other replicas have every acknowledged
     * command. They must follow one leader, and have applied and stored all entries that the leader and this node
     * had when the node went down. The node may have had more entries than the leader has on disk, and its
     * acknowledgement counted. Commands that were acknowledged later did not need this node.
     */
    boolean haveOthersAllData(PeerId peer) {
        Optional<PeerId> leader = cluster.leader().filter(one -> !one.equals(peer));
        if (leader.isEmpty()) {
            goals.remove(peer);
            return false;
        }
        long epoch = cluster.status(leader.get()).epoch();
        Goal goal = goals.get(peer);
        if (goal == null || goal.epoch != epoch || !goal.leader.equals(leader.get())) {
            goal = new Goal(
                    leader.get(),
                    epoch,
                    Math.max(
                            cluster.node(leader.get()).disk().lastIndex(),
                            cluster.node(peer).disk().everIndex()));
            goals.put(peer, goal);
        }
        Goal reached = goal;
        return cluster.peers().stream().filter(other -> !other.equals(peer)).allMatch(other -> holds(other, reached));
    }

    private boolean holds(PeerId peer, Goal goal) {
        return hasStored(peer, goal)
                && cluster.status(peer).epoch() == goal.epoch
                && cluster.status(peer).leader().equals(Optional.of(goal.leader));
    }

    /** A replica also applies entries while its disk hangs, and would lose them with the power. */
    private boolean hasStored(PeerId peer, Goal goal) {
        return cluster.replica(peer).isPresent()
                && !cluster.isHalted(peer)
                && cluster.status(peer).appliedIndex() >= goal.lastIndex
                && cluster.node(peer).disk().safeLastIndex() >= goal.lastIndex;
    }
}
