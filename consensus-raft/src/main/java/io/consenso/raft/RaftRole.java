// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine.Proposal;
import java.util.List;
import java.util.Optional;

/**
 * Handles the inputs of a replica while it has one role. By default, a role refuses proposals and reads. It ignores
 * replies, because a reply may arrive after the end of the role that sent the request.
 */
abstract sealed class RaftRole permits Follower, Candidate, Leader {
    private final RaftState state;

    RaftRole(RaftState state) {
        this.state = state;
    }

    final RaftState state() {
        return state;
    }

    abstract Role role();

    abstract Optional<PeerId> leader();

    /** Returns the voter to which this replica hands over leadership. */
    Optional<PeerId> successor() {
        return Optional.empty();
    }

    /**
     * Returns whether this replica has recently heard from a leader, or leads itself. It then refuses other candidates
     * (6.2, 9.6).
     */
    abstract boolean hasLiveLeader();

    /** Returns the time when this role needs its next tick. */
    abstract long wakeAtNanos();

    /** Sends the messages that are due because of the inputs since the last poll. */
    void beforePoll() {}

    /** Ends the role and refuses the reads that wait for it. */
    void leave() {}

    void persisted() {}

    void propose(List<Proposal> proposals) {
        proposals.forEach(state.outbox()::refuse);
    }

    void read(long readId) {
        state.outbox().refuseRead(readId);
    }

    /** Handles the loss of a peer's storage. The votes and acknowledgements of this peer are no longer valid. */
    void forgotten(PeerId peer) {}

    void disconnected(PeerId peer) {}

    /** Called after this replica has granted a pre-vote. */
    void grantedPreVote(PeerId to, Message.RequestPreVote request) {}

    /** Called after this replica has refused a pre-vote. */
    void refusedPreVote(PeerId to) {}

    void onPreVoteReply(PeerId from, Message.PreVoteReply reply) {}

    void onVoteReply(PeerId from, Message.VoteReply reply) {}

    void onAppendAccepted(PeerId from, Message.AppendAccepted reply) {}

    void onAppendRejected(PeerId from, Message.AppendRejected reply) {}

    void onHeartbeatReply(PeerId from, Message.HeartbeatReply reply) {}

    void onSnapshotInstalled(PeerId from, Message.SnapshotInstalled reply) {}

    void onReadIndexReply(Message.ReadIndexReply reply) {}

    void onReadIndexRefused(Message.ReadIndexRefused reply) {}

    void onReadIndexRequest(PeerId from, Message.ReadIndexRequest request) {
        state.send(from, new Message.ReadIndexRefused(state.term(), request.request()));
    }
}
