// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import java.util.Set;

/**
 * Takes the leader's steps of a change of the members (4.3); see {@link MembershipChange}. Each step waits until the
 * previous one is committed. A new leader continues where the previous one stopped.
 */
final class Reconfiguration {
    private final RaftState state;
    private final Replication replication;
    private long roundEndsAt = Long.MIN_VALUE;
    private long roundTarget;

    Reconfiguration(RaftState state, Replication replication) {
        this.state = state;
        this.replication = replication;
    }

    /** Begins a change, unless it must be refused. */
    void begin(Membership requested) {
        if (MembershipChange.refusal(state.membership(), requested).isEmpty()) {
            append(MembershipChange.begin(state.membership(), requested, nextIndex()));
        }
    }

    /** Appends the next step of the change in progress, if it is due. */
    void advance() {
        Membership current = state.membership();
        if (current.change().isEmpty() || current.index() > state.commitIndex()) {
            return;
        }
        Change change = current.change().get();
        if (change.isDecided()) {
            append(MembershipChange.complete(current, nextIndex()));
        } else if (canDecide(current.voters(), change.voters())) {
            append(MembershipChange.decide(current, nextIndex()));
        }
    }

    private long nextIndex() {
        return state.log().lastIndex() + 1;
    }

    private void append(Membership next) {
        state.append(new Entry(
                next.index(), state.term(), Entry.Kind.MEMBERSHIP, MembershipCodec.encode(state.membership(), next)));
        replication.membershipChanged();
    }

    /**
     * Returns whether all added voters have caught up, and a majority of the new voters could commit entries now. A
     * peer has caught up when it receives the entries of a round within an election timeout. A round consists of the
     * entries that the log contains when the round starts (4.2.1).
     */
    private boolean canDecide(Set<PeerId> before, Set<PeerId> after) {
        if (state.now() >= roundEndsAt) {
            roundEndsAt = state.now() + state.electionTimeoutNanos();
            roundTarget = state.log().lastIndex();
        }
        return after.stream().allMatch(voter -> before.contains(voter) || hasCaughtUp(voter))
                && Quorum.isMajority(after, this::hasCaughtUp);
    }

    private boolean hasCaughtUp(PeerId voter) {
        return voter.equals(state.self()) || (replication.isActive(voter) && replication.matchOf(voter) >= roundTarget);
    }

    /** Returns whether the removal of this leader from the voters is committed. */
    boolean isRemoved() {
        return !state.isVoter() && state.membership().index() <= state.commitIndex();
    }
}
