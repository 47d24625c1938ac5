// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos.internal.quorum;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.paxos.PaxosOptions;
import io.consenso.paxos.internal.wire.Ballot;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Knows which voters decide in each slot above the chosen ones. It uses only chosen values, so all replicas agree on
 * it.
 *
 * <p>New voters that are chosen in a slot decide in the slots that are more than alpha after it (Paxos Made Simple, 3).
 * Nobody proposes more than alpha slots beyond the chosen ones, so every proposer of a slot knows who decides there.
 */
public final class Configurations {
    private final PeerId self;
    private final Predicate<Membership> isMember;
    private final PaxosOptions options;
    private final Map<Integer, PeerId> owners = new HashMap<>();
    private int ownNumber;
    private boolean isIn;
    private boolean mayCampaign;
    private Membership membership;
    private Quorums old;
    private Quorums latest;
    /** The first slot in which the new voters decide, or 0 if there are no others. */
    private long firstOfLatest;

    private WindowQuorums transition;
    private WindowQuorums stable;
    private List<PeerId> others = List.of();
    private Set<PeerId> removed = Set.of();
    private final Set<PeerId> removedWitnesses = new HashSet<>();
    private long removedUntil;
    private boolean hasWitnesses;

    /**
     * @param isMember returns whether a membership contains this replica, and not only its name
     */
    public Configurations(PeerId self, Predicate<Membership> isMember, PaxosOptions options, Membership membership) {
        this.self = self;
        this.isMember = isMember;
        this.options = options;
        use(membership);
    }

    public Membership membership() {
        return membership;
    }

    /**
     * Changes the members. Removed ones still receive messages for some time, because they must learn that they are
     * removed.
     */
    public void change(Membership changed, long removedUntilNanos) {
        Set<PeerId> gone = new TreeSet<>(membership.members().keySet());
        gone.removeAll(changed.members().keySet());
        if (!gone.isEmpty()) {
            removed = gone;
            // A removed witness can ask for missing slots at any time.
            removedWitnesses.removeAll(gone);
            gone.stream().filter(membership::isWitness).forEach(removedWitnesses::add);
            removedUntil = removedUntilNanos;
        }
        use(changed);
    }

    private void use(Membership changed) {
        if (changed.numbered() > Ballot.MEMBERS_MAX) {
            throw new IllegalArgumentException("a group has at most " + Ballot.MEMBERS_MAX
                    + " members, including removed ones, not " + changed.numbered());
        }
        membership = changed;
        changed.members().forEach((peer, member) -> owners.put(member.number(), peer));
        isIn = isMember.test(changed);
        if (isIn) {
            ownNumber = Objects.requireNonNull(changed.members().get(self)).number();
        }
        old = Quorums.of(changed.voters(), options);
        latest = old;
        firstOfLatest = 0;
        if (changed.change().isPresent() && changed.change().get().isDecided()) {
            latest = Quorums.of(changed.change().get().voters(), options);
            firstOfLatest = changed.index() + options.slotsMax() + 1;
        }
        stable = new WindowQuorums(self, isIn, List.of(latest));
        transition = new WindowQuorums(self, isIn, List.of(old, latest));
        mayCampaign = transition.isVoter() && !changed.isWitness(self);
        hasWitnesses = !removedWitnesses.isEmpty()
                || changed.members().keySet().stream().anyMatch(changed::isWitness);
        listOthers();
    }

    private void listOthers() {
        Set<PeerId> all = new TreeSet<>(membership.members().keySet());
        all.addAll(removed);
        all.remove(self);
        others = List.copyOf(all);
    }

    /** Returns the quorums that decide in a slot above the chosen ones. */
    public Quorums at(long slot) {
        return slot < firstOfLatest ? old : latest;
    }

    /** Returns the quorums that decide in the slots in which a leader may propose, if it knows the log up to a slot. */
    public WindowQuorums after(long chosen) {
        return chosen + 1 < firstOfLatest ? transition : stable;
    }

    /**
     * Returns whether this replica may try to lead. An old voter may do so until the change is complete, because the
     * new voters may not know yet that they decide. A witness could not send the commands to the others.
     */
    public boolean mayCampaign() {
        return mayCampaign;
    }

    /** Returns whether the chosen members name the storage of this replica. */
    public boolean isIn() {
        return isIn;
    }

    /** Returns the last slot in which the old voters decide, or 0 if no new voters have been chosen. */
    public long lastOfOldVoters() {
        return Math.max(0, firstOfLatest - 1);
    }

    /** Returns all other members, and those that were removed a short time ago. */
    public List<PeerId> others(long nowNanos) {
        if (!removed.isEmpty() && nowNanos >= removedUntil) {
            removed = Set.of();
            listOthers();
        }
        return others;
    }

    /** Returns whether the peer votes but stores no commands, or did so before it was removed. */
    public boolean isWitness(PeerId peer) {
        return hasWitnesses
                && (membership.contains(peer) ? membership.isWitness(peer) : removedWitnesses.contains(peer));
    }

    /** Returns false if {@link #isWitness} is false for every peer. */
    public boolean hasWitnesses() {
        return hasWitnesses;
    }

    /** Returns the number of this replica, or 0 if it has never been a member. */
    public int ownNumber() {
        return ownNumber;
    }

    /**
     * Returns whether the peer may own the ballot. If this replica does not know the owner's number yet, it trusts the
     * peer: numbers are unique, and only the owner sends requests under its ballot.
     */
    public boolean isOwner(PeerId peer, long ballot) {
        int number = Ballot.member(ballot);
        return number > 0 && owners.getOrDefault(number, peer).equals(peer);
    }
}
