// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.membership;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Replaces the lost storage of a member by two changes of the members, because quorums count members by name. The new
 * storage must never vote for the lost one.
 */
public record StorageReplacement(Changes changes, PeerId peer) {
    /** Changes the members; see {@link MembershipRequests.Request}. */
    public interface Changes {
        CompletableFuture<Membership> change(Membership requested, Optional<PeerId> returning, boolean isForced);
    }

    public CompletableFuture<Membership> begin(Membership before) {
        Membership.Member lost = before.member(peer);
        CompletableFuture<Membership> replaced = new CompletableFuture<>();
        var _ = changes.change(before.without(peer), Optional.of(peer), false).whenComplete((rest, failure) -> {
            if (failure != null) {
                replaced.completeExceptionally(failure);
            } else if (lost.isWitness()) {
                addAgain(rest.withWitness(peer, lost.address()), replaced);
            } else if (before.learners().contains(peer)) {
                addAgain(rest.withLearner(peer, lost.address()), replaced);
            } else {
                addAgain(rest.withVoter(peer, lost.address()), replaced);
            }
        });
        return replaced;
    }

    private void addAgain(Membership requested, CompletableFuture<Membership> replaced) {
        var _ = changes.change(requested, Optional.empty(), false).whenComplete((members, failure) -> {
            if (failure == null) {
                replaced.complete(members);
            } else {
                replaced.completeExceptionally(new ConsensusException.OutcomeUnknown(
                        peer + " was removed, but is not a member again yet: " + failure.getMessage()
                                + ". If the members still lack it, add it with changeMembership or consenso add"));
            }
        });
    }
}
