// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.LogPosition;
import io.consenso.PeerId;
import io.consenso.Role;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs an election in two steps. First, a pre-vote asks the voters whether this replica could win; it does not change
 * the term (9.6). If a majority agrees, the candidate starts a new term and requests votes (3.4). If the timeout ends
 * before a majority has answered, the candidate starts again with a pre-vote. Late votes still count during that
 * pre-vote, because the term is the same.
 *
 * <p>When the connection to its leader closes, a follower starts an <em>early</em> pre-vote after 1/64 to 1/16 of the
 * election timeout. If the leader is alive, the other voters refuse. Simultaneous candidates would split the votes, so
 * an early candidate gives way once:
 *
 * <ul>
 *   <li>A follower that grants a pre-vote postpones its own.
 *   <li>If two requests cross, the candidate with the newer log continues. With equal logs, a hash of id and last index
 *       decides.
 * </ul>
 *
 * <p>The second rule also applies after two lost elections in a row, because on slow links random pauses often fail to
 * separate two candidates. The one that gives way then waits for an election timeout.
 */
final class Candidate extends RaftRole {
    /** After this many doublings, the pause after a refused vote is as long as an election timeout. */
    private static final int DOUBLINGS_MAX = 3;

    /** After this many lost elections in a row, random pauses are not trusted to separate the candidates. */
    private static final int LOST_BEFORE_GIVING_WAY = 2;

    /** The multiplier of Fibonacci hashing. */
    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final boolean isPreVote;

    /** The number of elections that this replica has lost in a row. */
    private final int electionsLost;

    private final Set<PeerId> granted = new HashSet<>();
    private final Set<PeerId> answered = new HashSet<>();

    /** The election of this term that has timed out before this pre-vote. */
    private @Nullable Candidate expired;

    private long deadline;
    private boolean isRefused;
    private Optional<PeerId> predecessor = Optional.empty();
    private boolean isEarly;
    private boolean mustGiveWay;
    private boolean hasWithdrawn;

    private Candidate(RaftState state, boolean isPreVote, int electionsLost, long timeoutNanos) {
        super(state);
        this.isPreVote = isPreVote;
        this.electionsLost = electionsLost;
        deadline = state.now() + timeoutNanos;
    }

    /**
     * Sends a pre-vote request to every other voter. A pre-vote changes no durable state, so it is repeated after a
     * short timeout. A voter that refused the first request because of the old leader can grant a later one.
     *
     * @param isEarly whether the connection to the leader has closed, so that all followers start at about this time
     */
    static Candidate preVote(RaftState state, boolean isEarly) {
        Candidate candidate = preVote(state, 0);
        candidate.isEarly = isEarly;
        return candidate;
    }

    /** Starts again with a pre-vote, after a timeout. */
    Candidate retry() {
        state().delays().timedOut(state().now() - deadline);
        Candidate next = preVote(state(), isPreVote ? electionsLost : electionsLost + 1);
        next.mustGiveWay = isPreVote ? mustGiveWay && !hasWithdrawn : next.electionsLost >= LOST_BEFORE_GIVING_WAY;
        next.expired = isPreVote ? expired : this;
        return next;
    }

    private static Candidate preVote(RaftState state, int electionsLost) {
        Candidate candidate = new Candidate(
                state,
                true,
                electionsLost,
                state.delays().retryNanos() << state.delays().beginAttempt());
        candidate.granted.add(state.self());
        state.quorum().others().forEach(candidate::requestPreVote);
        return candidate;
    }

    private void requestPreVote(PeerId voter) {
        Message request =
                new Message.RequestPreVote(state().term(), state().log().last());
        state().send(voter, request);
    }

    /**
     * Starts a new term and votes for this replica. The vote requests are sent when the new term and the vote are
     * durable. Only then does this replica count its own vote.
     */
    Candidate election() {
        return election(state(), electionsLost, Message.RequestVote::new);
    }

    /** Starts an election without a pre-vote, because the leader hands over to this replica (3.10). */
    static Candidate afterTransfer(RaftState state, PeerId leader) {
        Candidate candidate = election(state, 0, Message.RequestTransferVote::new);
        candidate.predecessor = Optional.of(leader);
        return candidate;
    }

    private static Candidate election(
            RaftState state, int electionsLost, BiFunction<Long, LogPosition, Message.ElectionRequest> request) {
        Candidate candidate =
                new Candidate(state, false, electionsLost, state.delays().timeoutNanos());
        state.setHardState(state.term() + 1, Optional.of(state.self()));
        for (PeerId voter : state.quorum().others()) {
            state.sendAfterPersist(
                    voter, request.apply(state.term(), state.log().last()));
        }
        return candidate;
    }

    boolean isPreVote() {
        return isPreVote && !hasWonLate();
    }

    private boolean hasWonLate() {
        return expired != null && expired.hasMajority();
    }

    /** Returns the leader of the previous term, if it has asked for this election. */
    Optional<PeerId> predecessor() {
        return predecessor;
    }

    boolean hasMajority() {
        if (hasWonLate()) {
            return true;
        }
        return !hasWithdrawn && state().quorum().isMajority(granted::contains);
    }

    @Override
    Role role() {
        return Role.CANDIDATE;
    }

    @Override
    Optional<PeerId> leader() {
        return Optional.empty();
    }

    @Override
    boolean hasLiveLeader() {
        return false;
    }

    @Override
    long wakeAtNanos() {
        return deadline;
    }

    @Override
    void persisted() {
        if (expired != null) {
            expired.persisted();
        }
        if (!isPreVote && state().isHardStateDurable()) {
            granted.add(state().self());
        }
    }

    @Override
    void forgotten(PeerId peer) {
        granted.remove(peer);
        if (expired != null) {
            expired.forgotten(peer);
        }
    }

    /**
     * Lets one of two candidates withdraw until its next attempt, so that they do not split the votes: in an early
     * election, and after lost ones. The next attempt does not withdraw, because the other candidate may be unable to win.
     */
    @Override
    void grantedPreVote(PeerId to, Message.RequestPreVote request) {
        LogPosition own = state().log().last();
        boolean isBehind = !request.last().equals(own) || rank(to, own) < rank(state().self(), own);
        if (isBehind && mustGiveWay && !hasWithdrawn) {
            // The links may be slow, so the other candidate gets a whole timeout.
            deadline = state().now() + state().delays().timeoutNanos();
        }
        hasWithdrawn |= isBehind && (isEarly || mustGiveWay);
    }

    /** Orders candidates with equal logs. It depends on the log, so that not all groups of a node get the same leader. */
    private static long rank(PeerId candidate, LogPosition last) {
        long mixed = ((long) candidate.value().hashCode() << 32 ^ last.index()) * GOLDEN_RATIO;
        return (mixed ^ mixed >>> 32) * GOLDEN_RATIO;
    }

    /** Asks the other candidate again. It may have refused before it noticed that the leader is gone. */
    @Override
    void refusedPreVote(PeerId to) {
        if (isEarly) {
            requestPreVote(to);
        }
    }

    @Override
    void onPreVoteReply(PeerId from, Message.PreVoteReply reply) {
        count(isPreVote && reply.granted(), from);
        // Replies carry no number. But of two replies during one attempt, one belongs to an earlier attempt.
        if (!answered.add(from) && !isEarly) {
            state().delays().late();
        }
    }

    @Override
    void onVoteReply(PeerId from, Message.VoteReply reply) {
        if (expired != null) {
            state().delays().late();
            expired.onVoteReply(from, reply);
        }
        count(!isPreVote && reply.granted(), from);
        if (!isPreVote && !reply.granted() && !isRefused) {
            // The votes may be split, so retry soon, after a random pause. If another candidate has won, its first
            // message usually arrives before the pause ends. The range of the pause doubles after each lost election,
            // because a vote takes longer than the first range on slow links.
            isRefused = true;
            long pause = state().delays().retryNanos() << Math.min(electionsLost, DOUBLINGS_MAX);
            deadline = Math.min(deadline, state().now() + pause);
        }
    }

    private void count(boolean isGrant, PeerId from) {
        if (isGrant) {
            granted.add(from);
        }
    }
}
