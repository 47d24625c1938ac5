// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.run;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Tells from the disks whether a loss before the end of the founding has stopped a group, as docs/reference/limits.md allows. */
record EarlyLoss(Group<?> group, EngineFactory<?> engine) {
    /** Returns whether the founding must begin again, or the group has no quorum without a founder that has no vote yet. */
    boolean hasStoppedGroup() {
        SimulatedCluster<?> cluster = group.cluster();
        List<Membership> used = cluster.peersWithData().stream()
                .filter(peer -> CountedStorages.isInGroup(cluster, peer))
                .flatMap(peer -> cluster.replica(peer).stream()
                        .map(replica -> replica.status().membership())
                        .filter(members -> members.contains(peer) && isKept(peer, members)))
                .toList();
        return CountedStorages.hasRivalRecords(cluster)
                || (used.stream().anyMatch(this::lacksStorage) && used.stream().noneMatch(this::decides));
    }

    private boolean lacksStorage(Membership members) {
        return members.voters().stream()
                .anyMatch(peer -> group.counted().of(peer, members).isEmpty());
    }

    private boolean decides(Membership members) {

        return kept(members.voters(), members) >= Math.max(engine.writeQuorum(members), engine.electionQuorum(members))
                && members.change()
                        .filter(Membership.Change::isDecided)
                        .map(change -> 2 * kept(change.voters(), members)
                                > change.voters().size())
                        .orElse(true);
    }

    private long kept(Set<PeerId> voters, Membership members) {
        return voters.stream().filter(peer -> isKept(peer, members)).count();
    }

    /** The disk of a node that is down after the faults is lost. */
    private boolean isKept(PeerId peer, Membership members) {
        return group.cluster().node(peer).isUp()
                && group.counted()
                        .of(peer, members)
                        .equals(OptionalLong.of(CountedStorages.presentStorage(group.cluster(), peer)));
    }
}
