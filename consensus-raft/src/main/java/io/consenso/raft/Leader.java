// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Engine.Proposal;
import io.consenso.engine.parts.ReadLease;
import io.consenso.engine.parts.ReadRounds;
import io.consenso.engine.parts.Window;
import io.consenso.spi.Entry;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Appends proposals to the log, commits the entries that a majority has stored (3.5, 3.6.2), and serves reads (6.4). A
 * leader that does not hear from a majority steps down (6.2).
 */
final class Leader extends RaftRole {
    private final Replication replication;
    private final Reconfiguration reconfiguration;
    private final ReadLease lease;
    private final LeaseGuard guard;
    private final ReadRounds reads;
    private final Window uncommitted = new Window();
    private final long noopIndex;
    private final Optional<PeerId> self;
    private Quorum readQuorum;

    /** The end of the last excused silence of each peer. It only keeps this leader from stepping down. */
    private final Map<PeerId, Long> excusedTo = new HashMap<>();

    /** A majority of {@code heardQuorum} has answered or was excused at {@code heardAt} or later. */
    private @Nullable Quorum heardQuorum;

    private long heardAt;
    private long heartbeatAt;
    private @Nullable PeerProgress successor;
    private boolean isSuccessorTold;
    private long transferEndsAt;
    private long leavesAt = Long.MAX_VALUE;

    /**
     * Starts the term with a no-op entry, because a leader may only count copies of entries of its own term (3.6.2).
     */
    Leader(RaftState state, Optional<PeerId> predecessor) {
        super(state);
        self = Optional.of(state.self());
        replication = new Replication(state);
        predecessor.ifPresent(replication::handedOverBy);
        reconfiguration = new Reconfiguration(state, replication);
        lease = new ReadLease(state.options().leaseTerms(), state::now);
        guard = new LeaseGuard(state, lease, predecessor.isPresent());
        reads = new ReadRounds(state::commitIndex, new ReadAnswers(state), lease);
        readQuorum = state.quorum();
        noopIndex = state.log().lastIndex() + 1;
        state.append(new Entry(noopIndex, state.term(), Entry.Kind.NOOP, Bytes.EMPTY));
        heartbeatAt = state.now() + state.options().heartbeatInterval().toNanos();
    }

    @Override
    Role role() {
        return Role.LEADER;
    }

    @Override
    Optional<PeerId> leader() {
        return self;
    }

    @Override
    Optional<PeerId> successor() {
        return successor == null ? Optional.empty() : Optional.of(successor.peer());
    }

    @Override
    boolean hasLiveLeader() {
        return true;
    }

    @Override
    long wakeAtNanos() {
        long sendAt = replication.peers().isEmpty() ? Long.MAX_VALUE : Math.min(heartbeatAt, replication.wakeAtNanos());
        return Math.min(guard.wakeAtNanos(), sendAt);
    }

    /** Returns whether this leader must step down: it has lost its majority, or it was removed and had time to leave. */
    boolean mustStepDown(long sinceLastTickNanos) {
        return state().now() >= leavesAt || hasLostMajority(sinceLastTickNanos);
    }

    /**
     * Returns whether this leader has not heard from a majority for an election timeout, or its process was paused for
     * longer than that.
     */
    private boolean hasLostMajority(long sinceLastTickNanos) {
        if (state().isSoleVoter()) {
            return false;
        }
        long timeout = state().electionTimeoutNanos();
        if (state().now() - heardAt >= timeout || !state().quorum().equals(heardQuorum)) {
            heardQuorum = state().quorum();
            heardAt = replication.majorityReached(this::aliveAt, state().now());
        }
        return sinceLastTickNanos > timeout || state().now() - heardAt >= timeout;
    }

    private long aliveAt(PeerProgress peer) {
        return Math.max(peer.heardAt(), excusedTo.getOrDefault(peer.peer(), Long.MIN_VALUE));
    }

    void excuseSilence(PeerId id, long fromNanos, long toNanos) {
        if (replication.peers().stream().anyMatch(peer -> peer.peer().equals(id) && peer.heardAt() >= fromNanos)) {
            excusedTo.put(id, toNanos);
        }
    }

    void tick() {
        if (guard.endsWaiting()) {
            commit();
        }
        if (state().now() >= transferEndsAt) {
            successor = null;
        }
        if (state().now() >= heartbeatAt) {
            heartbeat();
        }
    }

    /** Hands over to the voter if it can win an election at once (3.10). */
    void transferTo(PeerId to) {
        transfer(replication.peers().stream().filter(peer -> peer.peer().equals(to)));
    }

    /** Hands over to the voter that has most of the log, unless too few voters remain to elect it without this one. */
    void resign() {
        Set<PeerId> electorate =
                state().quorum().others().stream().filter(replication::isActive).collect(Collectors.toSet());
        if (state().quorum().isMajority(electorate::contains)) {
            transfer(replication.peers().stream());
        }
    }

    /** A peer that has not answered in this term may have all entries of the earlier ones. */
    long replicatedIndex() {
        long floor = state().log().floor().index();
        return replication.peers().stream()
                .filter(peer -> !peer.isWitness() && !peer.isRemoved())
                .mapToLong(PeerProgress::match)
                .filter(match -> Math.max(match, noopIndex - 1) >= floor)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private void transfer(Stream<PeerProgress> candidates) {
        if (successor == null) {
            successor = candidates
                    .filter(this::canLead)
                    .filter(peer -> !state().isAvoided(peer.peer()))
                    .max(Comparator.comparingLong(PeerProgress::match).thenComparingLong(PeerProgress::heardAt))
                    .orElse(null);
            isSuccessorTold = false;
            transferEndsAt = state().now() + state().electionTimeoutNanos();
        }
    }

    /** Returns whether the peer is a voter with data that answers and receives all new entries. */
    private boolean canLead(PeerProgress peer) {
        return state().quorum().others().contains(peer.peer())
                && !state().isWitness(peer.peer())
                && replication.isActive(peer.peer());
    }

    /**
     * Asks the successor to start its election when it has the whole log. By then, all entries are committed, so the
     * clients of this leader get their answers.
     */
    private void tellSuccessor() {
        if (successor == null || isSuccessorTold) {
            return;
        }
        LogPosition last = state().log().last();
        if (successor.match() == last.index() && state().commitIndex() == last.index()) {
            lease.end();
            state().send(successor.peer(), new Message.TimeoutNow(state().term(), last));
            isSuccessorTold = true;
        }
    }

    private void heartbeat() {
        replication.heartbeat(reads.newest());
        heartbeatAt = state().now() + state().options().heartbeatInterval().toNanos();
        // The request to the successor may be lost.
        isSuccessorTold = false;
    }

    /** Records that the peer has answered a message of this leader. */
    void heard(PeerId from) {
        replication.heard(from);
    }

    /** Begins a change of the members. Ignored before the no-op is committed and during a transfer. */
    void changeMembership(Membership requested) {
        if (state().commitIndex() >= noopIndex && successor == null && !reconfiguration.isRemoved()) {
            reconfiguration.begin(requested);
        }
    }

    /** Continues a change of the members. If it has removed this leader, hands over. */
    private void advanceMembership() {
        if (state().commitIndex() < noopIndex || successor != null) {
            return;
        }
        if (reconfiguration.isRemoved()) {
            leavesAt = Math.min(leavesAt, state().now() + state().electionTimeoutNanos());
            transfer(replication.peers().stream());
        } else {
            reconfiguration.advance();
        }
    }

    @Override
    void propose(List<Proposal> proposals) {
        // The successor must have the whole log, so the log must not grow during a transfer (3.10).
        boolean isFull = successor != null;
        for (Proposal proposal : proposals) {
            Entry entry =
                    new Entry(state().log().lastIndex() + 1, state().term(), Entry.Kind.COMMANDS, proposal.payload());
            // After one proposal is refused, refuse all later ones of the batch, to keep their order.
            isFull |= uncommitted.count() > 0
                    && uncommitted.bytes() + entry.size() > state().options().uncommittedBytesMax();
            if (isFull) {
                state().outbox().refuse(proposal);
            } else {
                state().append(entry);
                uncommitted.add(entry.index(), entry.size());
            }
        }
    }

    @Override
    void read(long readId) {
        reads.add(readId);
    }

    void readByLease(long readId) {
        reads.addByLease(readId);
        guard.used();
    }

    @Override
    void onReadIndexRequest(PeerId from, Message.ReadIndexRequest request) {
        reads.add(from, request.request());
    }

    @Override
    void beforePoll() {
        if (!readQuorum.equals(state().quorum())) {
            // The open rounds may need no further answer.
            readQuorum = state().quorum();
            confirmReads();
        }
        // A leader knows the commit index only after it has committed an entry of its own term (6.4, step 1).
        if (state().commitIndex() >= noopIndex && reads.open(state().log().lastIndex() + 1)) {
            heartbeat();
            confirmReads();
        }
        advanceMembership();
        guard.extend(successor == null);
        replication.replicate();
        tellSuccessor();
    }

    @Override
    void leave() {
        reads.refuseAll();
    }

    @Override
    void persisted() {
        commit();
    }

    @Override
    void forgotten(PeerId peer) {
        replication.forgotten(peer);
    }

    @Override
    void disconnected(PeerId peer) {
        replication.disconnected(peer);
    }

    @Override
    void onAppendAccepted(PeerId from, Message.AppendAccepted reply) {
        advance(from, reply.match());
    }

    @Override
    void onSnapshotInstalled(PeerId from, Message.SnapshotInstalled reply) {
        advance(from, reply.index());
    }

    private void advance(PeerId from, long index) {
        if (replication.accepted(from, index)) {
            commit();
            if (reads.isOpen()) {
                confirmReads();
            }
        }
    }

    @Override
    void onAppendRejected(PeerId from, Message.AppendRejected reply) {
        replication.rejected(from, reply);
    }

    @Override
    void onHeartbeatReply(PeerId from, Message.HeartbeatReply reply) {
        replication.answeredHeartbeat(from, reply.round());
        confirmReads();
    }

    private void confirmReads() {
        reads.confirm(replication.majorityReached(this::answeredRound, reads.newest()));
    }

    private long answeredRound(PeerProgress peer) {
        return Math.max(peer.round(), reads.answeredBy(peer.match()));
    }

    /**
     * Raises the commit index to the highest entry of this term that a majority has stored. This also commits all
     * entries before it. Entries of earlier terms are never committed by counting copies (3.6.2, figure 3.7).
     *
     * <p>The newest members count only together with their own entry. A voter that lacks the entry may not know that it is
     * one, and then could not help to elect a leader with the entries that it has committed.
     */
    private void commit() {
        if (!guard.mayCommit()) {
            return;
        }
        long reached =
                replication.majorityReached(PeerProgress::match, state().log().durableIndex());
        if (reached < state().membership().index()) {
            return;
        }
        if (reached > state().commitIndex() && state().log().termAt(reached) == state().term()) {
            state().commitTo(reached);
            uncommitted.releaseTo(reached);
            lease.confirmed(reached);
        }
    }
}
