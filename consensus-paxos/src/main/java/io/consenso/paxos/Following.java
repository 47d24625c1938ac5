// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.parts.ForwardedReads;
import io.consenso.paxos.internal.wire.Message;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Follows a leader and proposes nothing. If it does not hear from a leader for an election timeout, the replica starts
 * a pre-vote.
 */
final class Following extends Phase {
    private final ForwardedReads reads;
    private Optional<PeerId> leader = Optional.empty();
    private boolean isLeaderHeard;
    private long heardAt;

    /** The time of the last message of the leader, or the end of its excused silence. */
    private long aliveAt;

    private long deadline;

    private Following(PaxosState state, long timeoutNanos) {
        super(state);
        reads = new ForwardedReads(state.outbox(), state.nextRandom());
        deadline = state.mayLead() ? state.now() + timeoutNanos : Long.MAX_VALUE;
    }

    static Following withElectionTimeout(PaxosState state) {
        return new Following(state, state.delays().timeoutNanos());
    }

    /**
     * Creates a follower whose election timer ends after the given time. A proposer uses it after a lost duel, when
     * there is no leader.
     */
    static Following withTimeout(PaxosState state, long timeoutNanos) {
        return new Following(state, timeoutNanos);
    }

    @Override
    Role role() {
        if (state().mayLead()) {
            return Role.FOLLOWER;
        }
        return state().isVoter() ? Role.WITNESS : Role.LEARNER;
    }

    @Override
    Optional<PeerId> leader() {
        return leader;
    }

    private boolean isLeader(PeerId peer) {
        return leader.isPresent() && leader.get().equals(peer);
    }

    @Override
    boolean hasLiveLeaderOtherThan(PeerId asking) {
        return state().leaseGrant().excludes(asking, state().now())
                || (isLeaderHeard && !isLeader(asking) && state().now() - aliveAt < state().electionTimeoutNanos());
    }

    /** Returns the end of the election timeout, or of the leader's lease if that is later. */
    @Override
    long wakeAtNanos() {
        long end = Math.max(deadline, state().leaseGrant().endsAtNanos());
        return end == Long.MAX_VALUE ? end : end + state().abstentionNanos();
    }

    /** Records a message from the leader whose ballot is promised here, and restarts the election timer. */
    void onLeaderContact(PeerId from) {
        if (!isLeader(from)) {
            reads.refuseAll();
            leader = Optional.of(from);
        }
        isLeaderHeard = true;
        heardAt = state().now();
        aliveAt = heardAt;
        restartElectionTimer();
    }

    /** Postpones the election, unless the leader has said that it stops or its connection has closed. */
    void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        if (isLeaderHeard && isLeader(peer) && heardAt >= fromNanos && toNanos > aliveAt) {
            deadline += deadline == Long.MAX_VALUE ? 0 : toNanos - aliveAt;
            aliveAt = toNanos;
        }
    }

    /** Restarts the election timer. Learners and witnesses have none. */
    void restartElectionTimer() {
        deadline = state().mayLead() ? state().now() + state().delays().timeoutNanos() : Long.MAX_VALUE;
    }

    /** Forgets the leader, because this replica has promised a higher ballot. */
    void forgetLeader() {
        leader = Optional.empty();
        isLeaderHeard = false;
        reads.refuseAll();
    }

    /**
     * Starts an election early when the connection to the leader closes. If the leader is still alive, the other voters
     * still hear from it and refuse the poll.
     */
    @Override
    void disconnected(PeerId peer) {
        if (isLeader(peer) && isLeaderHeard) {
            isLeaderHeard = false;
            deadline = Math.min(
                    deadline,
                    state().mayLead() ? state().now() + state().delays().earlyNanos() : deadline);
        }
    }

    void tick() {
        reads.expire(state().now() - 2 * state().electionTimeoutNanos());
    }

    @Override
    void read(long readId) {
        if (leader.isEmpty()) {
            super.read(readId);
        } else {
            reads.add(readId);
        }
    }

    @Override
    void onReadIndexReply(Message.ReadIndexReply reply) {
        reads.granted(reply.request(), reply.index());
    }

    @Override
    void onReadIndexRefused(Message.ReadIndexRefused reply) {
        reads.refused(reply.request());
    }

    @Override
    void beforePoll() {
        if (leader.isEmpty()) {
            return;
        }
        OptionalLong request = reads.forward(state().now());
        if (request.isPresent()) {
            state().send(leader.get(), new Message.ReadIndexRequest(request.getAsLong()));
        }
    }

    @Override
    void leave() {
        reads.refuseAll();
    }
}
