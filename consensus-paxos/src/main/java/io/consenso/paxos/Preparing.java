// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.paxos.internal.quorum.Promises;
import io.consenso.paxos.internal.wire.Message;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Phase 1, once for all future slots. When a quorum has promised, this replica learns all values that these voters know
 * to be chosen. Then it becomes leader. Any voter can do this, even if its own log is behind.
 *
 * <p>A waiting candidate repeats {@code Prepare}, which delays other elections. It does so for one election timeout at
 * most, and not while it needs a snapshot, because a replica that knows the log must be able to lead meanwhile.
 */
final class Preparing extends Phase {
    private final Promises promises;
    private final Learner learner;
    private final Optional<Long> predecessor;
    private final Set<PeerId> asked = new HashSet<>();
    private final long timeoutNanos;
    private final int doublings;
    private final long startedAt;
    private long askAgainAt;

    /** When this ballot began, or a promise that it needed last grew. A new ballot would need all its parts again. */
    private long reportedAt;

    /**
     * Creates a new ballot and promises it. The requests are sent when this promise is durable. Only then does the
     * promise count.
     */
    Preparing(PaxosState state, Learner learner) {
        this(state, learner, Optional.empty());
    }

    /**
     * Creates the phase of a replica to which a leader has handed over.
     *
     * @param predecessor the ballot of that leader, if the group uses leases
     */
    Preparing(PaxosState state, Learner learner, Optional<Long> predecessor) {
        super(state);
        this.predecessor = predecessor;
        this.learner = learner;
        promises = new Promises(state.newBallot(), state.chosen() + 1);
        state.promise(promises.ballot());
        startedAt = state.now();
        reportedAt = startedAt;
        timeoutNanos = state.delays().timeoutNanos();
        doublings = state.delays().beginAttempt();
        prepare();
    }

    /**
     * Requests promises. Also sends the request to voters that have already promised, to restart their election timers.
     */
    private void prepare() {
        for (PeerId voter : state().otherVoters()) {
            long from = promises.missingFrom(voter);
            state().sendPromised(voter, new Message.Prepare(promises.ballot(), from, predecessor));
            asked.add(voter);
        }
        // The requests back off too, but must arrive before the election timers of the voters end.
        askAgainAt = state().now() + state().electionTimeoutNanos() / 4 * Math.max(1, doublings);
    }

    @Override
    Role role() {
        return Role.CANDIDATE;
    }

    @Override
    long ballot() {
        return promises.ballot();
    }

    /** Returns whether this replica has waited too long for promises, or for values that it must learn. */
    boolean isStuck() {
        return state().now() >= deadline();
    }

    private long deadline() {
        return hasQuorum()
                ? Math.max(reportedAt, learner.progressAt()) + timeoutNanos
                : reportedAt + (timeoutNanos << doublings);
    }

    /** Returns the pre-vote that follows the timeout of this ballot. */
    PreVoting expire() {
        if (hasQuorum()) {
            return new PreVoting(state());
        }
        state().expired(ballot());
        return new PreVoting(state(), this);
    }

    @Override
    long wakeAtNanos() {
        return Math.min(askAgainAt, deadline());
    }

    void tick() {
        addOwnPromise();
        if (state().now() < askAgainAt) {
            return;
        }
        if (mayDelayOthers()) {
            prepare();
        } else {
            askAgainAt = Long.MAX_VALUE;
        }
    }

    /**
     * Returns whether to restart the election timers of other voters. With a quorum of promises, only log entries are
     * missing. If it takes long to get them, another replica must be able to lead in the meantime. If none can, this
     * replica still becomes leader when it has caught up.
     */
    private boolean mayDelayOthers() {
        return !hasQuorum()
                || (learner.fetch().isEmpty() && state().now() - startedAt < state().electionTimeoutNanos());
    }

    @Override
    void persisted() {
        addOwnPromise();
    }

    private void addOwnPromise() {
        if (state().isPromiseDurable()
                && !promises.from().contains(state().self())
                && state().records().loadAll(promises.first())) {
            promises.complete(
                    state().self(),
                    state().chosen(),
                    state().records().entries(promises.first(), Long.MAX_VALUE, Long.MAX_VALUE),
                    faultyHere());
        }
    }

    private Set<Long> faultyHere() {
        Set<Long> faulty = new HashSet<>();
        state().records().faulty(promises.first(), Long.MAX_VALUE).forEach(slots -> faulty.add(slots.first()));
        return faulty;
    }

    @Override
    void onPromise(PeerId from, Message.Promise promise) {
        super.onPromise(from, promise);
        long missing = promises.missingFrom(from);
        boolean isNeeded = !hasQuorum();
        if (promises.add(from, promise) ? isNeeded : promises.missingFrom(from) > missing) {
            reportedAt = state().now();
        }
        learner.knownAt(from, promise.chosen());
    }

    @Override
    void forgotten(PeerId peer) {
        promises.forgotten(peer);
        asked.remove(peer);
    }

    /** Requests promises of further voters if this replica has learned of them. */
    @Override
    void beforePoll() {
        if (!asked.containsAll(state().otherVoters())) {
            prepare();
        }
    }

    /** Returns whether a quorum that includes this replica has promised. */
    private boolean hasQuorum() {
        return promises.from().contains(state().self()) && state().quorums().isQ1(promises.from());
    }

    /**
     * Returns whether a quorum has promised, this replica has learned all values that the quorum knows to be chosen, and
     * the promises contain all commands for which witnesses have voted.
     */
    boolean isPrepared() {
        return hasQuorum() && state().chosen() >= promises.chosen() && hasCommandsOfWitnesses();
    }

    private boolean hasCommandsOfWitnesses() {
        return promises.omittedAfter(state().chosen()).stream()
                .allMatch(slot -> state().quorumsAt(slot).isQ1(promises.soundAt(slot)));
    }

    Promises promises() {
        return promises;
    }
}
