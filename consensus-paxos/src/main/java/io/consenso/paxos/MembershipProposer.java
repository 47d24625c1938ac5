// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.paxos.internal.quorum.Promises;
import io.consenso.paxos.internal.quorum.Quorums;
import io.consenso.paxos.internal.wire.Ballot;
import io.consenso.spi.Entry;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Proposes the steps of a change of the members, for one leader. The next step depends only on the chosen log, so a new
 * leader continues where the last one stopped.
 *
 * <ol>
 *   <li>New voters receive the log. When they have caught up, the leader requests their promises.
 *   <li>With these promises, the leader proposes that the new voters decide. This takes effect alpha slots later, so
 *       the leader fills these slots with no-ops.
 *   <li>The old voters may leave when enough new ones durably know all slots that the old ones have decided. Otherwise
 *       nobody could prove after a crash what is chosen there.
 * </ol>
 *
 * <p>At least one of the new voters in step 3 must have data. A witness counts only in place of a voter with data that
 * has not voted for an election timeout.
 *
 * <p>An old voter can become leader until the change is complete, because the new ones may not know yet that they
 * decide. After that, a leader without a vote hands over. Removed members receive messages for some more time, so that
 * they learn of their removal.
 */
final class MembershipProposer {
    private final PaxosState state;
    private final Learner learner;
    private final Promises promises;
    private final Peers peers;
    private final Leading leader;
    private Optional<Membership> requested = Optional.empty();
    private boolean isTicked;

    /** New voters must know the log up to this slot. It was the last chosen one at {@code targetAt}. */
    private long target;

    private long targetAt;
    private boolean hasCaughtUp;

    /** The last slot of the old voters in the current change, and since when the new ones are asked to vote. */
    private long askedAfter;

    private long askedAt;

    MembershipProposer(PaxosState state, Learner learner, Promises promises, Peers peers, Leading leader) {
        this.state = state;
        this.learner = learner;
        this.promises = promises;
        this.peers = peers;
        this.leader = leader;
    }

    /** Begins a change as soon as the leader may propose. */
    void request(Membership membership) {
        requested = Optional.of(membership);
    }

    /** Allows to repeat what may have been lost. */
    void tick() {
        isTicked = true;
    }

    /** Proposes the next step if its conditions are met, and if the previous one is chosen. */
    void proceed() {
        Optional<Change> change = state.membership().change();
        if (change.isEmpty() && requested.isEmpty()) {
            return;
        }
        if (!isStepOpen() && requested.isPresent() && leader.mayProposeNext()) {
            begin(requested.get());
            requested = Optional.empty();
        }
        if (!isStepOpen() && change.isPresent()) {
            if (change.get().isDecided()) {
                complete();
            } else {
                decide(change.get());
            }
        }
        isTicked = false;
    }

    /** Returns whether a step is proposed but not chosen, by this leader or an earlier one. */
    private boolean isStepOpen() {
        return state.records().hasMembershipAfter(state.chosen());
    }

    private void begin(Membership wanted) {
        if (MembershipChange.refusal(state.membership(), wanted).isEmpty() && fits(wanted)) {
            hasCaughtUp = false;
            propose(MembershipChange.begin(state.membership(), wanted, leader.nextSlot()));
        }
    }

    private boolean fits(Membership wanted) {
        return Quorums.fit(wanted, state.options())
                && numberRefusal(state.membership(), wanted).isEmpty();
    }

    /**
     * Returns why the members that the change adds cannot get numbers, or empty if they can. The last number is kept
     * for a replica that continues the group alone.
     */
    static Optional<String> numberRefusal(Membership current, Membership wanted) {
        int numbered = MembershipChange.numberedAfter(current, wanted);
        if (numbered == current.numbered()) {
            return Optional.empty();
        }
        if (numbered >= Ballot.MEMBERS_MAX) {
            return Optional.of("a Multi-Paxos group has at most " + (Ballot.MEMBERS_MAX - 1)
                    + " members, including removed ones; restore a backup as a new group");
        }
        return Optional.empty();
    }

    private void propose(Membership step) {
        leader.proposeNext(Entry.Kind.MEMBERSHIP, MembershipCodec.encode(state.membership(), step));
    }

    private void decide(Change change) {
        Set<PeerId> added = new HashSet<>(change.voters());
        added.removeAll(state.membership().voters());
        if (!hasCaughtUp) {
            hasCaughtUp = haveCaughtUp(added);
            isTicked |= hasCaughtUp;
        }
        if (!hasCaughtUp) {
            return;
        }
        if (isTicked) {
            leader.requestPromises(change.voters());
        }
        Set<PeerId> ready = new HashSet<>(promises.from());
        ready.removeIf(peer -> !peer.equals(state.self()) && !peers.isHeard(peer, state.electionTimeoutNanos() / 2));
        Quorums next = Quorums.of(change.voters(), state.options());
        if (ready.containsAll(added) && next.isQ1(ready) && next.isQ2(ready) && leader.mayProposeNext()) {
            propose(MembershipChange.decide(state.membership(), leader.nextSlot()));
        }
    }

    /**
     * Returns whether the new voters follow the log closely: they have learned in two election timeouts what was chosen
     * at their beginning (Ongaro: Consensus, 4.2.1). A learner needs up to three round trips for that, because it must
     * request the values. A voter that is more than twice {@code slotsMax} behind does not vote. If a quorum needs it,
     * commands wait until it has learned the missing values.
     */
    private boolean haveCaughtUp(Set<PeerId> added) {
        long known = added.stream().mapToLong(this::knownAt).min().orElse(Long.MAX_VALUE);
        if (known < target) {
            return false;
        }
        boolean isQuick = target > 0 && state.now() - targetAt <= 2 * state.electionTimeoutNanos();
        target = state.chosen();
        targetAt = state.now();
        return isQuick || known >= target;
    }

    /** Returns the last slot up to which the voter knows the chosen values. The leader may be a new voter itself. */
    private long knownAt(PeerId voter) {
        if (state.isWitness(voter)
                && learner.knownAt(voter) >= leader.witnesses().watermarkFor(voter)) {
            return state.chosen();
        }
        return voter.equals(state.self()) ? state.chosen() : learner.knownAt(voter);
    }

    private void complete() {
        long last = state.configurations().lastOfOldVoters();
        // The first no-op of the new voters tells them that all earlier slots are chosen.
        while (leader.nextSlot() <= last + 1 && leader.mayProposeNext() && leader.hasRoomFor(Bytes.EMPTY)) {
            leader.proposeNext(Entry.Kind.NOOP, Bytes.EMPTY);
        }
        if (leader.nextSlot() <= last + 1 || !leader.mayProposeNext()) {
            return;
        }
        if (askedAfter != last) {
            askedAfter = last;
            askedAt = state.now();
        }
        if (isKnownToNewVoters(last)) {
            propose(MembershipChange.complete(state.membership(), leader.nextSlot()));
        } else if (isTicked && leader.isIdle()) {
            // A vote also reports what the voter durably knows.
            leader.proposeNext(Entry.Kind.NOOP, Bytes.EMPTY);
        }
    }

    /**
     * Returns whether the new voters can do without the old ones. Every election quorum must contain a voter that
     * durably knows the slots up to {@code last}. A witness has no commands to send, so it counts only in place of voters with
     * data that have failed, and not for all of them.
     */
    private boolean isKnownToNewVoters(long last) {
        Quorums next = state.quorumsAt(last + 1);
        if (next.reachedAgainstElections(voter -> state.isWitness(voter) ? 0 : durablyKnownAt(voter)) >= last) {
            return true;
        }
        List<PeerId> withData =
                next.voters().stream().filter(voter -> !state.isWitness(voter)).toList();
        return next.reachedAgainstElections(this::durablyKnownAt) >= last
                && withData.stream().anyMatch(voter -> durablyKnownAt(voter) >= last)
                && withData.stream().allMatch(voter -> durablyKnownAt(voter) >= last || hasFailed(voter));
    }

    private boolean hasFailed(PeerId voter) {
        if (state.now() - askedAt < state.electionTimeoutNanos()) {
            // As a learner, it has had no proposal to vote for.
            return false;
        }
        return !peers.hasVoted(voter, state.electionTimeoutNanos());
    }

    private long durablyKnownAt(PeerId voter) {
        if (voter.equals(state.self())) {
            return state.isTransitionDurable() ? state.chosen() : 0;
        }
        return peers.get(voter).durablyKnown;
    }
}
