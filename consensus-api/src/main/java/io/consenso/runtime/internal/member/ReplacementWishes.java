// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.Place;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a {@link StorageReplacement} on the leader for a voter that was started with {@code replaceLostStorage}. The voter
 * stores its place and keeps asking, so a later leader adds it if this one stops after the removal. Loop lane only.
 */
public final class ReplacementWishes {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementWishes.class);

    private final ReplicaContext context;
    private final StoredState stored;
    private final StorageReplacement.Changes changes;

    /** Why the last attempt for a peer has failed. */
    private final Map<PeerId, String> failures = new ConcurrentHashMap<>();

    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

    public ReplacementWishes(ReplicaContext context, StoredState stored, StorageReplacement.Changes changes) {
        this.context = context;
        this.stored = stored;
        this.changes = changes;
    }

    /** Call it only while the engine runs no other change. */
    public void onGreeting(Greeting greeting, Progress progress) {
        Membership members = progress.membership();
        PeerId peer = greeting.from();
        if (!greeting.asksForReplacement()
                || progress.role() != Role.LEADER
                || members.change().isPresent()
                || !running.isDone()) {
            return;
        }
        boolean hasOther = stored.peers().isOther(peer, greeting.storageId())
                || (members.index() == 0 && stored.record().isDisputed(peer));
        if (members.isVoter(peer) && hasOther) {
            follow(peer, new StorageReplacement(changes, peer).begin(members));
        } else if (!members.contains(peer) && greeting.said().hasPlace()) {
            follow(peer, addAgain(members, peer, greeting.said().getPlace()));
        }
    }

    private CompletableFuture<Membership> addAgain(Membership members, PeerId peer, Place place) {
        try {
            String address = place.getAddress();
            return changes.change(
                    place.getWitness() ? members.withWitness(peer, address) : members.withVoter(peer, address),
                    Optional.empty(),
                    false);
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void follow(PeerId peer, CompletableFuture<Membership> replacement) {
        running = replacement.whenComplete((members, failure) -> {
            if (failure == null) {
                failures.remove(peer);
                LOG.warn("{}: has replaced the lost storage of {}, as its operator has asked", context.name(), peer);
                return;
            }
            String reason = String.valueOf(failure.getMessage());
            if (!reason.equals(failures.put(peer, reason))) {
                LOG.warn("{}: cannot replace the lost storage of {} yet: {}", context.name(), peer, reason);
            }
        });
    }
}
