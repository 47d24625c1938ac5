// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.faults;

import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.Version;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.MembershipOperator;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Follows the disks of one group that are replaced with {@link SimulatedCluster#replaceDisk}. */
final class ReplacedDisks {
    private final SimulatedCluster<?> cluster;
    private final Set<PeerId> damaged = new HashSet<>();

    /** The version that the group had when each new disk was last started by the operator. */
    private final Map<PeerId, Version> startedAt = new HashMap<>();

    ReplacedDisks(SimulatedCluster<?> cluster) {
        this.cluster = cluster;
    }

    /** The other voters must form both quorums, and the settings of the engine must fit them alone. */
    boolean mayLoseDisk(PeerId peer) {
        List<PeerId> rest = cluster.peers().stream()
                .filter(other -> !other.equals(peer) && !damaged.contains(other))
                .toList();
        return MembershipOperator.mayContinueAlone(cluster, rest);
    }

    void diskDamaged(PeerId peer) {
        damaged.add(peer);
    }

    void diskRepaired(PeerId peer) {
        damaged.remove(peer);
    }

    /** Returns whether the leader counts the new disk, and has ended the change. */
    boolean hasRecovered(PeerId peer) {
        boolean counts = cluster.leader()
                .filter(leader -> cluster.status(leader).membership().change().isEmpty())
                .filter(leader -> CountedStorages.isCountedBy(cluster, leader, peer))
                .isPresent();
        if (counts) {
            damaged.remove(peer);
            startedAt.remove(peer);
        } else {
            cluster.leader().map(cluster::status).ifPresent(leader -> upgradeIfLeftBehind(peer, leader));
        }
        return counts;
    }

    /** The version of the group can rise while the node is removed. Its next process has the newest build. */
    private void upgradeIfLeftBehind(PeerId peer, Status leader) {
        Version before = startedAt.computeIfAbsent(peer, _ -> leader.version());
        SimulatedNode node = cluster.node(peer);
        if (!before.equals(leader.version()) && !leader.membership().contains(peer) && node.isUp()) {
            startedAt.put(peer, leader.version());
            node.kill();
            node.restart();
        }
    }

    /** Returns whether no disk is damaged or being replaced. */
    boolean isDone() {
        return damaged.isEmpty();
    }
}
