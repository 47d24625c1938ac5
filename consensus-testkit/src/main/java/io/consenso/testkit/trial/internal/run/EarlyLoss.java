// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Tells from the disks whether a loss before the end of the founding has stopped a group, as docs/reference/limits.md allows. */
record EarlyLoss(Group<?> group, EngineFactory<?> engine) {
    /** Returns whether the founding must begin again, or the group has no quorum without a founder that has no vote yet. */
    boolean hasStoppedGroup() {
        SimulatedCluster<?> cluster = group.cluster();
        Map<PeerId, Membership> used = new HashMap<>();
        cluster.peersWithData().stream()
                .filter(peer -> CountedStorages.isInGroup(cluster, peer))
                .forEach(peer -> cluster.replica(peer)
                        .map(replica -> replica.status().membership())
                        .filter(members -> members.contains(peer) && isKept(peer, members))
                        .ifPresent(members -> used.put(peer, members)));
        return CountedStorages.hasRivalRecords(cluster)
                || (used.values().stream().anyMatch(this::lacksStorage)
                        && used.values().stream().noneMatch(members -> decides(members, used)));
    }

    private boolean lacksStorage(Membership members) {
        return members.voters().stream()
                .anyMatch(peer -> group.counted().of(peer, members).isEmpty());
    }

    private boolean decides(Membership members, Map<PeerId, Membership> used) {
        int quorum = Math.max(engine.writeQuorum(members), engine.electionQuorum(members));
        return votes(members.voters(), members, used) >= quorum
                && members.change()
                        .filter(Membership.Change::isDecided)
                        .map(change -> 2 * votes(change.voters(), members, used)
                                > change.voters().size())
                        .orElse(true);
    }

    /** A voter that uses newer members does not help the older ones to decide. */
    private long votes(Set<PeerId> voters, Membership members, Map<PeerId, Membership> used) {
        return voters.stream()
                .filter(peer -> isKept(peer, members)
                        && used.getOrDefault(peer, members).index() <= members.index())
                .count();
    }

    /** The disk of a node that is down after the faults is lost. */
    private boolean isKept(PeerId peer, Membership members) {
        return group.cluster().node(peer).isUp()
                && group.counted()
                        .of(peer, members)
                        .equals(OptionalLong.of(CountedStorages.presentStorage(group.cluster(), peer)));
    }
}
