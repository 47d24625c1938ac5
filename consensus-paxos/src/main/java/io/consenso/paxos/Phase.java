// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine.Proposal;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.paxos.internal.wire.Message;
import java.util.List;
import java.util.Optional;

/**
 * Handles the inputs of a {@link Proposer} in one phase. By default, a phase refuses proposals and reads and ignores
 * replies.
 */
abstract sealed class Phase permits Following, PreVoting, Preparing, Leading {
    private final PaxosState state;

    Phase(PaxosState state) {
        this.state = state;
    }

    final PaxosState state() {
        return state;
    }

    abstract Role role();

    /** Returns the ballot of this phase, or {@link Ballot#ZERO} if it has none. */
    long ballot() {
        return Ballot.ZERO;
    }

    Optional<PeerId> leader() {
        return Optional.empty();
    }

    /** Returns the voter to which this replica hands over leadership. */
    Optional<PeerId> successor() {
        return Optional.empty();
    }

    /**
     * Returns whether this replica has recently heard from a leader other than the candidate, or leads itself. It then
     * refuses the candidate's {@link Message.Poll}.
     */
    boolean hasLiveLeaderOtherThan(@SuppressWarnings("unused") PeerId asking) {
        return false;
    }

    /** Returns the time when this phase needs its next tick. */
    abstract long wakeAtNanos();

    /** Sends the messages that are due because of the inputs since the last poll. */
    void beforePoll() {}

    /** Ends the phase and refuses the reads that wait for it. */
    void leave() {}

    void persisted() {}

    void propose(List<Proposal> proposals) {
        proposals.forEach(state.outbox()::refuse);
    }

    void read(long readId) {
        state.outbox().refuseRead(readId);
    }

    void disconnected(@SuppressWarnings("unused") PeerId peer) {}

    /** Discards what the peer has promised or acknowledged, because its storage is not a member any more. */
    void forgotten(@SuppressWarnings("unused") PeerId peer) {}

    void onPromise(PeerId from, Message.Promise promise) {
        state.promiseArrived(promise.ballot());
    }

    void onAccepted(PeerId from, Message.Accepted accepted) {}

    void onHeartbeatReply(PeerId from, Message.HeartbeatReply reply) {}

    void onPollReply(PeerId from, Message.PollReply reply) {}

    void onReadIndexReply(Message.ReadIndexReply reply) {}

    void onReadIndexRefused(Message.ReadIndexRefused reply) {}

    void onReadIndexRequest(PeerId from, Message.ReadIndexRequest request) {
        state.send(from, new Message.ReadIndexRefused(request.request()));
    }
}
