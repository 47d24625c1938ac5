// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The members of a group. To change them, derive another membership from the current one, for example with {@link
 * #withVoter} and {@link #without}, and submit it.
 *
 * @param index the index of the log entry that set this membership; 0 for the founding members
 * @param voters the peers that vote and whose acknowledgements count, sorted by id
 * @param learners the peers that receive the log but do not vote, sorted by id
 * @param change the change in progress
 * @param members the details of all peers that receive the log: voters, learners, and those of the change
 * @param numbered how many members have ever been numbered
 */
public record Membership(
        long index,
        SortedSet<PeerId> voters,
        SortedSet<PeerId> learners,
        Optional<Change> change,
        SortedMap<PeerId, Member> members,
        int numbered) {
    /**
     * A change of the members that has begun but is not complete.
     *
     * @param voters the voters after the change
     * @param learners the learners after the change
     * @param isDecided whether the new voters take part in decisions. Before that, new members only receive the log,
     *     and the change can still be replaced by another one
     */
    public record Change(SortedSet<PeerId> voters, SortedSet<PeerId> learners, boolean isDecided) {
        /** Copies both sets. Throws {@link IllegalArgumentException} if there is no voter or if a peer is in both. */
        public Change {
            voters = copy(voters);
            learners = copy(learners);
            requireValid(voters, learners);
        }
    }

    /**
     * The details of a member.
     *
     * @param number identifies the member within the group and is never reused; 0 if the member is not numbered yet
     * @param storageId identifies the storage of the member; 0 if it is not known yet. After a lost disk, the peer can
     *     only return as a new member
     * @param address where the other members reach the peer, in the transport's format; empty if their transports were
     *     given the address
     * @param isWitness whether the member votes but stores no commands
     */
    public record Member(int number, long storageId, String address, boolean isWitness) {}

    /**
     * Copies the collections. Throws {@link IllegalArgumentException} if there is no voter, if a peer is both voter and
     * learner, if details are missing, or if more than half of the voters are witnesses.
     */
    public Membership {
        voters = copy(voters);
        learners = copy(learners);
        members = Collections.unmodifiableSortedMap(new TreeMap<>(members));
        requireValid(voters, learners);
        Set<PeerId> named = new HashSet<>(voters);
        named.addAll(learners);
        change.ifPresent(next -> {
            named.addAll(next.voters());
            named.addAll(next.learners());
        });
        if (!named.equals(members.keySet())) {
            throw new IllegalArgumentException("the details describe " + members.keySet() + " instead of " + named);
        }
        requireData(voters, members);
        if (change.isPresent()) {
            requireData(change.get().voters(), members);
        }
    }

    /** Every majority must contain a voter that stores the commands. */
    private static void requireData(Set<PeerId> voters, SortedMap<PeerId, Member> members) {
        Set<PeerId> witnesses = witnesses(voters, members);
        if (2 * witnesses.size() > voters.size()) {
            throw new IllegalArgumentException("at most half of the voters can be witnesses, not " + witnesses + " of "
                    + voters + "; add new voters before you remove old ones");
        }
    }

    private static SortedSet<PeerId> witnesses(Set<PeerId> voters, SortedMap<PeerId, Member> members) {
        SortedSet<PeerId> witnesses = new TreeSet<>();
        members.forEach((peer, member) -> {
            if (member.isWitness() && voters.contains(peer)) {
                witnesses.add(peer);
            }
        });
        return witnesses;
    }

    /** Creates the membership of a new group. */
    public Membership(SortedSet<PeerId> voters, SortedSet<PeerId> learners) {
        this(voters, learners, Set.of());
    }

    private Membership(SortedSet<PeerId> voters, SortedSet<PeerId> learners, Set<PeerId> witnesses) {
        this(
                0,
                voters,
                learners,
                Optional.empty(),
                numbered(voters, learners, witnesses),
                voters.size() + learners.size());
    }

    /** Creates the membership of a new group without learners. */
    public static Membership of(Collection<PeerId> voters) {
        return of(voters, Set.of());
    }

    /**
     * Creates the membership of a new group in which some of the voters are witnesses. Throws {@link
     * IllegalArgumentException} if a witness is not a voter.
     */
    public static Membership of(Collection<PeerId> voters, Collection<PeerId> witnesses) {
        if (!voters.containsAll(witnesses)) {
            throw new IllegalArgumentException(
                    "the witnesses " + witnesses + " are not all among the voters " + voters);
        }
        return new Membership(new TreeSet<>(voters), new TreeSet<>(), Set.copyOf(witnesses));
    }

    private static SortedMap<PeerId, Member> numbered(Set<PeerId> voters, Set<PeerId> learners, Set<PeerId> witnesses) {
        SortedSet<PeerId> sorted = new TreeSet<>(voters);
        sorted.addAll(learners);
        SortedMap<PeerId, Member> members = new TreeMap<>();
        sorted.forEach(peer -> members.put(peer, new Member(members.size() + 1, 0, "", witnesses.contains(peer))));
        return members;
    }

    // Each poll compares a membership with itself. The JIT compiler would expand the whole generated method there.
    @Override
    public boolean equals(Object other) {
        return this == other
                || (other instanceof Membership that
                        && index == that.index
                        && numbered == that.numbered
                        && voters.equals(that.voters)
                        && learners.equals(that.learners)
                        && change.equals(that.change)
                        && members.equals(that.members));
    }

    @Override
    public int hashCode() {
        return Objects.hash(index, voters, learners, change, members, numbered);
    }

    private static SortedSet<PeerId> copy(SortedSet<PeerId> peers) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(peers));
    }

    private static void requireValid(Set<PeerId> voters, Set<PeerId> learners) {
        if (voters.isEmpty()) {
            throw new IllegalArgumentException(
                    "a group needs at least one voter; add new ones before you remove the last");
        }
        Set<PeerId> both = new HashSet<>(voters);
        both.retainAll(learners);
        if (!both.isEmpty()) {
            throw new IllegalArgumentException("a peer cannot be both voter and learner: " + both);
        }
    }

    /** Returns a membership in which the peer is a voter. The other members reach it at this address. */
    public Membership withVoter(PeerId peer, String address) {
        return with(plus(voters, peer), minus(learners, peer), peer, address, false);
    }

    /**
     * Returns a membership in which the peer is a witness: it votes and acknowledges entries, but stores no commands. The
     * other members reach it at this address. A witness cannot become another kind of member, or the reverse, unless it
     * is removed first.
     */
    public Membership withWitness(PeerId peer, String address) {
        return with(plus(voters, peer), minus(learners, peer), peer, address, true);
    }

    /** Returns a membership in which the peer is a learner. The other members reach it at this address. */
    public Membership withLearner(PeerId peer, String address) {
        return with(minus(voters, peer), plus(learners, peer), peer, address, false);
    }

    /** Returns a membership without the peer. */
    public Membership without(PeerId peer) {
        return with(minus(voters, peer), minus(learners, peer), members);
    }

    /** Returns the members before the change in progress. */
    public Membership withoutChange() {
        return with(voters, learners, members);
    }

    private Membership with(
            SortedSet<PeerId> newVoters,
            SortedSet<PeerId> newLearners,
            PeerId changed,
            String address,
            boolean isWitness) {
        Member known = members.getOrDefault(changed, new Member(0, 0, address, isWitness));
        SortedMap<PeerId, Member> details = new TreeMap<>(members);
        details.put(changed, new Member(known.number(), known.storageId(), address, isWitness));
        return with(newVoters, newLearners, details);
    }

    private Membership with(
            SortedSet<PeerId> newVoters, SortedSet<PeerId> newLearners, SortedMap<PeerId, Member> details) {
        SortedMap<PeerId, Member> kept = new TreeMap<>(details);
        kept.keySet().removeIf(peer -> !newVoters.contains(peer) && !newLearners.contains(peer));
        return new Membership(index, newVoters, newLearners, Optional.empty(), kept, numbered);
    }

    private static SortedSet<PeerId> plus(SortedSet<PeerId> peers, PeerId peer) {
        SortedSet<PeerId> more = new TreeSet<>(peers);
        more.add(peer);
        return more;
    }

    private static SortedSet<PeerId> minus(SortedSet<PeerId> peers, PeerId peer) {
        SortedSet<PeerId> rest = new TreeSet<>(peers);
        rest.remove(peer);
        return rest;
    }

    /** Returns whether the peer is a voter. */
    public boolean isVoter(PeerId peer) {
        return voters.contains(peer);
    }

    /** Returns whether the peer is a member that votes but stores no commands. */
    public boolean isWitness(PeerId peer) {
        Member member = members.get(peer);
        return member != null && member.isWitness();
    }

    /** Returns the voters that store no commands, sorted by id. */
    public SortedSet<PeerId> witnesses() {
        return witnesses(voters, members);
    }

    /** Returns whether the peer receives the log, as a voter, as a learner, or because the change in progress adds it. */
    public boolean contains(PeerId peer) {
        return members.containsKey(peer);
    }

    /** Returns the details of a member. Throws {@link IllegalArgumentException} if the peer is not a member. */
    public Member member(PeerId peer) {
        Member member = members.get(peer);
        if (member == null) {
            throw new IllegalArgumentException(peer + " is not a member of " + this);
        }
        return member;
    }

    /** Returns the smallest number of voters that is more than half of them. */
    public int majority() {
        return voters.size() / 2 + 1;
    }

    @Override
    public String toString() {
        String now = voters
                + (witnesses().isEmpty() ? "" : " witnesses " + witnesses())
                + (learners.isEmpty() ? "" : " learners " + learners);
        return change.map(next -> now + (next.isDecided() ? " and " : ", preparing ") + next.voters())
                .orElse(now);
    }
}
