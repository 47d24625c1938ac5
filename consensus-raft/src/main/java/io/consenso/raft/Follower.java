// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.parts.ForwardedReads;
import io.consenso.spi.Entry;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Accepts log entries from the leader (3.5). If it does not hear from a leader for an election timeout, the replica
 * becomes a candidate (3.4).
 */
final class Follower extends RaftRole {
    private static final long NOTHING = -1;

    private final ForwardedReads reads;
    private final long timeoutNanos;
    private Optional<PeerId> leader = Optional.empty();
    private boolean isLeaderHeard;
    private long heardAt;

    /** The time of the last message of the leader, or the end of its excused silence. */
    private long aliveAt;

    private long deadline;
    private long acceptedTo = NOTHING;

    /** Whether a closed connection has shortened the election timeout, and no other candidate has extended it. */
    private boolean isDeadlineEarly;

    Follower(RaftState state) {
        super(state);
        reads = new ForwardedReads(state.outbox(), state.nextRandom());
        timeoutNanos = state.delays().timeoutNanos();
        deadline = state.now() + timeoutNanos;
    }

    /** Creates the role of a replica that has just started. The only voter of a group starts its election at once. */
    static Follower atBoot(RaftState state) {
        Follower follower = new Follower(state);
        if (state.isSoleVoter()) {
            follower.deadline = state.now();
        }
        return follower;
    }

    /** Creates the role of a leader that makes way. Its election timeout ends this much later, once. */
    static Follower abstaining(RaftState state, long nanos) {
        Follower follower = new Follower(state);
        follower.deadline += nanos;
        return follower;
    }

    @Override
    Role role() {
        if (state().memberships().isSelfWitness()) {
            return Role.WITNESS;
        }
        return state().memberships().mayCampaign() ? Role.FOLLOWER : Role.LEARNER;
    }

    @Override
    Optional<PeerId> leader() {
        return leader;
    }

    @Override
    boolean hasLiveLeader() {
        return isLeaderHeard && state().now() - aliveAt < state().electionTimeoutNanos();
    }

    /** Returns the end of the election timeout. A replica that may not start an election needs no tick. */
    @Override
    long wakeAtNanos() {
        return state().memberships().mayCampaign() ? deadline + state().abstentionNanos() : Long.MAX_VALUE;
    }

    /** Records a message from the leader of this term and restarts the election timer. */
    void onLeaderContact(PeerId from) {
        if (leader.isEmpty()) {
            leader = Optional.of(from);
        } else if (!leader.get().equals(from)) {
            throw new InvariantViolation(
                    "two leaders in term " + state().term() + ": " + leader.get() + " and " + from);
        }
        isLeaderHeard = true;
        heardAt = state().now();
        aliveAt = heardAt;
        restartElectionTimer();
    }

    /** Postpones the election, unless the leader has said that it stops or its connection has closed. */
    void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        if (isLeaderHeard && leader.equals(Optional.of(peer)) && heardAt >= fromNanos && toNanos > aliveAt) {
            deadline = Math.max(deadline, toNanos + timeoutNanos);
            aliveAt = toNanos;
        }
    }

    /** Restarts the election timer, for example after this replica has granted a vote (3.4). */
    void restartElectionTimer() {
        deadline = state().now() + timeoutNanos;
        isDeadlineEarly = false;
    }

    /**
     * Starts an election early when the connection to the leader closes. If the leader is still alive, the other voters
     * still hear from it and refuse the pre-vote.
     */
    @Override
    void disconnected(PeerId peer) {
        if (leader.equals(Optional.of(peer)) && isLeaderHeard) {
            isLeaderHeard = false;
            // A new leader could not commit before the end of the lease, and the old one may return until then.
            long usefulAt =
                    state().extendedAt() + state().options().leaseTerms().grantNanos() * 3 / 4;
            deadline = Math.min(
                    deadline,
                    Math.max(state().now(), usefulAt) + state().delays().earlyNanos());
            isDeadlineEarly = true;
        }
    }

    boolean isDeadlineEarly() {
        return isDeadlineEarly;
    }

    /** Gives the other candidate time to win. Only once, because it may be unable to win and ask again and again. */
    @Override
    void grantedPreVote(PeerId to, Message.RequestPreVote request) {
        if (isDeadlineEarly) {
            isDeadlineEarly = false;
            deadline = Math.max(deadline, state().now() + state().delays().retryNanos());
        }
    }

    void tick() {
        // An answer that is two election timeouts late is considered lost.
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

    /** Acknowledges all appends since the last poll with one message, and forwards the waiting reads to the leader. */
    @Override
    void beforePoll() {
        if (leader.isEmpty()) {
            return;
        }
        if (acceptedTo != NOTHING) {
            state().sendAfterPersist(leader.get(), new Message.AppendAccepted(state().term(), acceptedTo));
            acceptedTo = NOTHING;
        }
        OptionalLong request = reads.forward(state().now());
        if (request.isPresent()) {
            state().send(leader.get(), new Message.ReadIndexRequest(state().term(), request.getAsLong()));
        }
    }

    @Override
    void leave() {
        reads.refuseAll();
    }

    void onHeartbeat(PeerId from, Message.Heartbeat heartbeat) {
        state().commitTo(heartbeat.commit());
        state().send(from, new Message.HeartbeatReply(state().term(), heartbeat.round()));
    }

    void onCommitNotice(Message.CommitNotice notice) {
        state().commitTo(notice.commit());
    }

    void onAppend(PeerId from, Message.Append append) {
        LogPosition previous = append.previous();
        // Up to the commit index, both logs are equal (leader completeness), even if this replica has compacted the
        // entries.
        if (previous.index() > state().commitIndex() && !state().log().contains(previous)) {
            reject(from, previous);
            return;
        }
        for (Entry entry : append.entries()) {
            appendIfMissing(entry);
        }
        // Do not commit beyond the last entry of the message: later entries in this log may come from another leader.
        state().commitTo(Math.min(append.commit(), append.lastIndex()));
        acceptedTo = Math.max(acceptedTo, Math.max(append.lastIndex(), state().commitIndex()));
    }

    /**
     * Appends an entry if the log does not contain it yet. A late message can repeat entries; the entries after them
     * must stay (3.5).
     */
    private void appendIfMissing(Entry entry) {
        RaftLog log = state().log();
        if (entry.index() <= state().commitIndex()) {
            if (entry.index() > log.floor().index() && !log.contains(entry.index(), entry.epoch())) {
                throw new InvariantViolation(
                        "the leader sent a different entry for the committed index " + entry.index());
            }
            return;
        }
        if (log.contains(entry.index(), entry.epoch())) {
            return;
        }
        if (entry.index() <= log.lastIndex()) {
            state().truncateFrom(entry.index());
        }
        state().append(entry);
    }

    private void reject(PeerId from, LogPosition previous) {
        RaftLog log = state().log();
        long conflict = Math.max(state().commitIndex(), log.lastWithTermAtMost(previous.index(), previous.epoch()));
        state().send(
                        from,
                        new Message.AppendRejected(
                                state().term(), previous.index(), new LogPosition(conflict, log.termAt(conflict))));
    }
}
