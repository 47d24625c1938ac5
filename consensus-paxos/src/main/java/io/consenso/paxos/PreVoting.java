// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.internal.wire.Message;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Runs a pre-vote: asks the voters whether this replica could win an election. A pre-vote disturbs no leader and
 * changes no durable state, so it is repeated after a short timeout.
 *
 * <p>Late answers count: those to the last attempts, and the promises for a ballot that has just timed out.
 */
final class PreVoting extends Phase {
    /** After this many doublings, the timeout is between half an election timeout and a whole one. */
    private static final int DOUBLINGS_MAX = 2;

    /** An answer to an older attempt shows a queue in which a ballot would only be further load. */
    private static final int EARLIER_ATTEMPTS_MAX = 2;

    /** The attempts of one pre-vote have consecutive numbers. */
    private final long attempt;

    private final @Nullable Preparing expired;
    private final int doublings;
    private final long deadline;
    private final Set<PeerId> granted = new HashSet<>();
    private boolean isAnswered;

    PreVoting(PaxosState state) {
        this(state, null);
    }

    /** @param expired the phase 1 that has timed out for lack of promises */
    PreVoting(PaxosState state, @Nullable Preparing expired) {
        this(state, expired, state.nextRandom(), 0);
    }

    private PreVoting(PaxosState state, @Nullable Preparing expired, long attempt, int doublings) {
        super(state);
        this.expired = expired;
        this.doublings = doublings;
        this.attempt = attempt;
        deadline = state.now()
                + (state.delays().retryNanos()
                        << Math.max(doublings, state.delays().beginAttempt()));
        granted.add(state.self());
        for (PeerId voter : state.otherVoters()) {
            state.send(voter, new Message.Poll(state.promised(), attempt));
        }
    }

    /** Asks again. Doubles the timeout if no voter has answered, because the links may be slow. */
    PreVoting retry() {
        state().delays().timedOut(state().now() - deadline);
        int next = isAnswered ? doublings : Math.min(doublings + 1, DOUBLINGS_MAX);
        return new PreVoting(state(), expired, attempt + 1, next);
    }

    /** Returns the phase 1 that had timed out, if a late promise lets it continue. */
    @Nullable
    Preparing resumed() {
        return expired != null && expired.ballot() == state().promised() && !expired.isStuck() ? expired : null;
    }

    @Override
    void onPromise(PeerId from, Message.Promise promise) {
        super.onPromise(from, promise);
        if (expired != null) {
            expired.onPromise(from, promise);
        }
    }

    @Override
    void forgotten(PeerId peer) {
        if (expired != null) {
            expired.forgotten(peer);
        }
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
        long age = attempt - reply.attempt();
        if (age != 0) {
            state().delays().late();
        }
        if (age >= 0 && age <= EARLIER_ATTEMPTS_MAX) {
            isAnswered = true;
            if (reply.granted()) {
                granted.add(from);
            }
        }
    }
}
