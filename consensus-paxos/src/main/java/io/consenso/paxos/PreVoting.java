// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.internal.wire.Message;
import java.util.HashSet;
import java.util.Set;

/**
 * Runs a pre-vote: asks the voters whether this replica could win an election. A pre-vote disturbs no leader and
 * changes no durable state, so it is repeated after a short timeout.
 */
final class PreVoting extends Phase {
    /** After this many doublings, the timeout is between half an election timeout and a whole one. */
    private static final int DOUBLINGS_MAX = 2;

    private final long attempt;
    private final int doublings;
    private final long deadline;
    private final Set<PeerId> granted = new HashSet<>();
    private boolean isAnswered;

    PreVoting(PaxosState state) {
        this(state, 0);
    }

    private PreVoting(PaxosState state, int doublings) {
        super(state);
        this.doublings = doublings;
        attempt = state.nextRandom();
        deadline = state.now() + (state.delays().retryNanos() << doublings);
        granted.add(state.self());
        for (PeerId voter : state.otherVoters()) {
            state.send(voter, new Message.Poll(state.promised(), attempt));
        }
    }

    /** Asks again. Doubles the timeout if no voter has answered, because the links may be slow. */
    PreVoting retry() {
        return new PreVoting(state(), isAnswered ? doublings : Math.min(doublings + 1, DOUBLINGS_MAX));
    }

    @Override
    Role role() {
        return Role.CANDIDATE;
    }

    @Override
    long wakeAtNanos() {
        return deadline;
    }

    boolean isGranted() {
        return state().quorums().isQ1(granted);
    }

    @Override
    void onPollReply(PeerId from, Message.PollReply reply) {
        if (reply.attempt() == attempt) {
            isAnswered = true;
            if (reply.granted()) {
                granted.add(from);
            }
        }
    }
}
