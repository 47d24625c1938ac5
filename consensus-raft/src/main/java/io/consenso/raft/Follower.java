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
    private long deadline;
    private long acceptedTo = NOTHING;

    /** Whether a closed connection has shortened the election timeout, and no other candidate has extended it. */
    private boolean isDeadlineEarly;

    Follower(Node node) {
        super(node);
        reads = new ForwardedReads(node.outbox(), node.nextRandom());
        timeoutNanos = node.delays().timeoutNanos();
        deadline = node.now() + timeoutNanos;
    }

    /** Creates the role of a replica that has just started. The only voter of a group starts its election at once. */
    static Follower atBoot(Node node) {
        Follower follower = new Follower(node);
        if (node.isSoleVoter()) {
            follower.deadline = node.now();
        }
        return follower;
    }

    /** Creates the role of a leader that makes way. Its election timeout ends this much later, once. */
    static Follower abstaining(Node node, long nanos) {
        Follower follower = new Follower(node);
        follower.deadline += nanos;
        return follower;
    }

    @Override
    Role role() {
        if (node().memberships().isSelfWitness()) {
            return Role.WITNESS;
        }
        return node().memberships().mayCampaign() ? Role.FOLLOWER : Role.LEARNER;
    }

    @Override
    Optional<PeerId> leader() {
        return leader;
    }

    @Override
    boolean hasLiveLeader() {
        return isLeaderHeard && node().now() - heardAt < node().electionTimeoutNanos();
    }

    /** Returns the end of the election timeout. A replica that may not start an election needs no tick. */
    @Override
    long wakeAtNanos() {
        return node().memberships().mayCampaign() ? deadline : Long.MAX_VALUE;
    }

    /** Records a message from the leader of this term and restarts the election timer. */
    void onLeaderContact(PeerId from) {
        if (leader.isEmpty()) {
            leader = Optional.of(from);
        } else if (!leader.get().equals(from)) {
            throw new InvariantViolation("two leaders in term " + node().term() + ": " + leader.get() + " and " + from);
        }
        isLeaderHeard = true;
        heardAt = node().now();
        restartElectionTimer();
    }

    /** Restarts the election timer, for example after this replica has granted a vote (3.4). */
    void restartElectionTimer() {
        deadline = node().now() + timeoutNanos;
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
            long usefulAt = node().extendedAt() + node().options().leaseTerms().grantNanos() * 3 / 4;
            deadline = Math.min(
                    deadline, Math.max(node().now(), usefulAt) + node().delays().earlyNanos());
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
            deadline = Math.max(deadline, node().now() + node().delays().retryNanos());
        }
    }

    void tick() {
        // An answer that is two election timeouts late is considered lost.
        reads.expire(node().now() - 2 * node().electionTimeoutNanos());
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
            node().sendAfterPersist(leader.get(), new Message.AppendAccepted(node().term(), acceptedTo));
            acceptedTo = NOTHING;
        }
        OptionalLong request = reads.forward(node().now());
        if (request.isPresent()) {
            node().send(leader.get(), new Message.ReadIndexRequest(node().term(), request.getAsLong()));
        }
    }

    @Override
    void leave() {
        reads.refuseAll();
    }

    void onHeartbeat(PeerId from, Message.Heartbeat heartbeat) {
        node().commitTo(heartbeat.commit());
        node().send(from, new Message.HeartbeatReply(node().term(), heartbeat.round()));
    }

    void onCommitNotice(Message.CommitNotice notice) {
        node().commitTo(notice.commit());
    }

    void onAppend(PeerId from, Message.Append append) {
        LogPosition previous = append.previous();
        // Up to the commit index, both logs are equal (leader completeness), even if this replica has compacted the
        // entries.
        if (previous.index() > node().commitIndex() && !node().log().contains(previous)) {
            reject(from, previous);
            return;
        }
        for (Entry entry : append.entries()) {
            appendIfMissing(entry);
        }
        // Do not commit beyond the last entry of the message: later entries in this log may come from another leader.
        node().commitTo(Math.min(append.commit(), append.lastIndex()));
        acceptedTo = Math.max(acceptedTo, Math.max(append.lastIndex(), node().commitIndex()));
    }

    /**
     * Appends an entry if the log does not contain it yet. A late message can repeat entries; the entries after them
     * must stay (3.5).
     */
    private void appendIfMissing(Entry entry) {
        RaftLog log = node().log();
        if (entry.index() <= node().commitIndex()) {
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
            node().truncateFrom(entry.index());
        }
        node().append(entry);
    }

    private void reject(PeerId from, LogPosition previous) {
        RaftLog log = node().log();
        long conflict = Math.max(node().commitIndex(), log.lastWithTermAtMost(previous.index(), previous.epoch()));
        node().send(
                        from,
                        new Message.AppendRejected(
                                node().term(), previous.index(), new LogPosition(conflict, log.termAt(conflict))));
    }
}
