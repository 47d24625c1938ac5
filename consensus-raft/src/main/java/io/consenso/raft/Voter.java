// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.spi.Entry;
import java.util.List;
import java.util.Optional;

/** Answers requests for votes and pre-votes. */
final class Voter {
    private final RaftState state;

    Voter(RaftState state) {
        this.state = state;
    }

    /** Grants a pre-vote if this replica has no live leader and the candidate's log is up to date (9.6). */
    void onRequestPreVote(PeerId from, Message.RequestPreVote request, RaftRole role) {
        boolean granted = !role.hasLiveLeader() && isUpToDate(request.last());
        List<Entry> next = granted || role.hasLiveLeader() ? List.of() : entriesOfWitnessAfter(request.last());
        state.send(
                from,
                Message.MissingEntries.mayCarry(next)
                        ? new Message.MissingEntries(state.term(), request.last(), next)
                        : new Message.PreVoteReply(state.term(), granted));
        if (granted) {
            role.grantedPreVote(from, request);
        } else {
            role.refusedPreVote(from);
        }
    }

    /**
     * Returns the next entries that a witness has beyond the end of a candidate's log. A voter with data can lead with
     * its newer log itself. A witness cannot, so it passes the entries on if they have no commands.
     */
    private List<Entry> entriesOfWitnessAfter(LogPosition last) {
        return state.memberships().isSelfWitness() && state.log().contains(last)
                ? state.log().loadedFrom(last.index() + 1, state.options().entriesBytesMax())
                : List.of();
    }

    /**
     * Grants at most one vote per term, and only if the candidate's log is at least as up to date as this one (3.6.1).
     * The vote is durable before the reply is sent.
     */
    void onRequestVote(PeerId from, Message.ElectionRequest request, RaftRole role) {
        boolean isFree = state.vote().isEmpty() && role.leader().isEmpty();
        boolean isRepeated = state.vote().equals(Optional.of(from));
        if (!(isFree || isRepeated) || !isUpToDate(request.last())) {
            state.send(from, new Message.VoteReply(state.term(), false));
            return;
        }
        if (isFree) {
            state.setHardState(state.term(), Optional.of(from));
        }
        if (role instanceof Follower follower) {
            follower.restartElectionTimer();
        }
        state.sendAfterPersist(from, new Message.VoteReply(state.term(), true));
    }

    private boolean isUpToDate(LogPosition theirs) {
        LogPosition ours = state.log().last();
        return theirs.epoch() > ours.epoch() || (theirs.epoch() == ours.epoch() && theirs.index() >= ours.index());
    }
}
