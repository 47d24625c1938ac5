// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.engine.parts.ReadLease;
import io.consenso.paxos.internal.wire.Message;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Hands leadership over to another voter. The leader refuses new commands, waits until its proposals are chosen, and
 * then asks the voter to start phase 1. If the voter does not lead within an election timeout, the leader goes on.
 *
 * <p>The leader ends its lease before it sends {@code TakeOver}. The successor must be a voter with data that answers
 * and needs no snapshot. It skips {@code PreVoting}, and the voters ignore the leases that they have granted.
 */
final class LeadershipTransfer {
    private final PaxosState state;
    private final Learner learner;
    private final long ballot;
    private final ToLongFunction<PeerId> heardAt;
    private final ReadLease lease;
    private Optional<PeerId> successor = Optional.empty();
    private boolean isSuccessorTold;
    private long endsAt;
    private long leavesAt = Long.MAX_VALUE;

    /**
     * Creates the state for one leader.
     *
     * @param heardAt returns when the leader last received an answer from a voter
     * @param lease ends before the successor is asked
     */
    LeadershipTransfer(
            PaxosState state, Learner learner, long ballot, ToLongFunction<PeerId> heardAt, ReadLease lease) {
        this.state = state;
        this.learner = learner;
        this.ballot = ballot;
        this.heardAt = heardAt;
        this.lease = lease;
    }

    /** Returns the voter that is about to take over. */
    Optional<PeerId> successor() {
        return successor;
    }

    /** Hands over to the voter if it can lead at once. */
    void transferTo(PeerId to) {
        transfer(state.otherVoters().stream().filter(to::equals));
    }

    /**
     * Hands over to the voter that knows most of the log to be chosen, unless too few voters remain to elect it without
     * this one.
     */
    void resign() {
        if (canOthersElect()) {
            transfer(state.otherVoters().stream());
        }
    }

    /** Returns whether the other voters that answer can elect a leader without this one. */
    boolean canOthersElect() {
        return state.quorums()
                .isQ1(state.otherVoters().stream().filter(this::answers).toList());
    }

    private void transfer(Stream<PeerId> candidates) {
        if (successor.isEmpty()) {
            successor = candidates
                    .filter(this::canLead)
                    .filter(voter -> !state.isAvoided(voter))
                    .max(Comparator.<PeerId>comparingLong(learner::knownAt).thenComparingLong(heardAt));
            isSuccessorTold = false;
            endsAt = state.now() + state.electionTimeoutNanos();
        }
    }

    /** Hands over because this replica is no longer a member that votes. */
    void leave() {
        if (leavesAt == Long.MAX_VALUE) {
            leavesAt = state.now() + state.electionTimeoutNanos();
        }
        resign();
    }

    /** Returns whether this replica should have handed over by now, because it no longer votes. */
    boolean isOverdue() {
        return state.now() >= leavesAt;
    }

    private boolean answers(PeerId voter) {
        return state.now() - heardAt.applyAsLong(voter) < state.electionTimeoutNanos() / 2;
    }

    /** Returns whether the voter stores the commands, answers, and needs no snapshot. */
    private boolean canLead(PeerId voter) {
        return !state.isWitness(voter)
                && answers(voter)
                && learner.knownAt(voter) >= state.records().floor().index();
    }

    /** Asks the successor again, because the request may be lost, or gives up. */
    void tick() {
        isSuccessorTold = false;
        if (state.now() >= endsAt) {
            successor = Optional.empty();
        }
    }

    /** Asks the successor to start phase 1. Call this when the leader knows all chosen values and has no open proposal. */
    void tellSuccessor() {
        if (successor.isPresent() && !isSuccessorTold) {
            lease.end();
            state.send(
                    successor.get(),
                    new Message.TakeOver(ballot, state.chosen(), state.records().last()));
            isSuccessorTold = true;
        }
    }
}
