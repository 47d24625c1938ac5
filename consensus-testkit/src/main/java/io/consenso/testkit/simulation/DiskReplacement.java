// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Membership;
import io.consenso.PeerId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Asks the leader to replace the storage of a member that has a new disk, as an operator does. It repeats a request that
 * has failed, and adds the member again if a leader has only removed it. It ends when the group counts the disk, when the
 * node loses that disk too, or if the node was no member. It asks about whichever disk the node has, which may be an
 * earlier one that a fault has mounted again.
 */
final class DiskReplacement {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private final SimulatedCluster<?> cluster;
    private final PeerId peer;
    private final int losses;
    /** The members at the first request, which tell the address and the kind of the member. */
    private @Nullable Membership before;

    private @Nullable Request request;

    private record Request(PeerId leader, CompletableFuture<Membership> result) {}

    DiskReplacement(SimulatedCluster<?> cluster, PeerId peer) {
        this.cluster = cluster;
        this.peer = peer;
        losses = cluster.diskLosses(peer);
    }

    void begin() {
        cluster.simulation().after(INTERVAL, () -> {
            if (cluster.diskLosses(peer) == losses
                    && cluster.leader().map(this::proceed).orElse(true)) {
                begin();
            }
        });
    }

    /** Makes the next request if it is due. Returns false when no further one is needed. */
    private boolean proceed(PeerId leader) {
        if (request != null && request.leader.equals(leader) && !request.result.isDone()) {
            return true;
        }
        var status = cluster.status(leader);
        Membership members = status.membership();
        if (members.change().isPresent() || members.index() > status.commitIndex()) {
            return true;
        }
        boolean isMember = members.contains(peer);
        if (isMember ? counts(leader, members) : before == null) {
            return false;
        }
        if (cluster.replica(peer).isPresent()) {
            Membership first = before == null ? members : before;
            before = first;
            cluster.simulation().note("the operator replaces the storage of " + peer + " on " + leader);
            request = new Request(
                    leader,
                    isMember
                            ? cluster.replaceStorage(leader, peer)
                            : cluster.changeMembership(leader, rest -> withPeerAsIn(first, rest)));
        }
        return true;
    }

    private boolean counts(PeerId leader, Membership members) {
        return StoredRecord.of(cluster, leader).counted(peer, members) == CountedStorages.presentStorage(cluster, peer);
    }

    private Membership withPeerAsIn(Membership first, Membership rest) {
        String address = first.member(peer).address();
        if (first.isWitness(peer)) {
            return rest.withWitness(peer, address);
        }
        return first.isVoter(peer) ? rest.withVoter(peer, address) : rest.withLearner(peer, address);
    }
}
