// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds the membership that a replica must use: the newest one in its log, committed or not (4.1). Keeps the newest
 * committed membership and all later ones, because the log can be truncated.
 */
final class Memberships {
    private final PeerId self;
    private final Predicate<Membership> isMember;
    private final NavigableMap<Long, Membership> byIndex = new TreeMap<>();
    /** The committed members that another replica has reported. This log may lack the entry that set them, or its commit. */
    private Optional<Membership> reported = Optional.empty();

    private Membership newest;
    private Quorum quorum;
    private boolean mayCampaign;
    private boolean isSelfWitness;

    /**
     * Starts with the membership of the newest snapshot, or of the new group.
     *
     * @param isMember returns whether a membership contains this replica, and not only its name
     */
    Memberships(PeerId self, Predicate<Membership> isMember, Membership committed) {
        this.self = self;
        this.isMember = isMember;
        byIndex.put(committed.index(), committed);
        newest = committed;
        quorum = quorumOf(committed);
        mayCampaign = mayCampaignIn(committed);
        isSelfWitness = isWitness(self);
    }

    private Quorum quorumOf(Membership membership) {
        return new Quorum(self, isMember.test(membership), membership);
    }

    Membership newest() {
        return newest;
    }

    Quorum quorum() {
        return quorum;
    }

    /**
     * Returns whether this replica may start an election. A voter that is no witness may do so until its removal is committed. Otherwise
     * the group could lose its only candidate: the other voters may lack the entry that removes this replica (4.2.2).
     */
    boolean mayCampaign() {
        return mayCampaign;
    }

    /** Returns the members of the newest membership, and those whose removal is not known to be committed. */
    Set<PeerId> everyone() {
        Set<PeerId> peers = new TreeSet<>();
        byIndex.values().forEach(membership -> peers.addAll(membership.members().keySet()));
        return peers;
    }

    /**
     * Returns whether the peer votes but stores no commands. If its removal is not known to be committed, returns what it
     * was before.
     */
    boolean isWitness(PeerId peer) {
        for (Membership membership : byIndex.descendingMap().values()) {
            if (membership.contains(peer)) {
                return membership.isWitness(peer);
            }
        }
        return false;
    }

    /** Returns {@link #isWitness} for this replica, which every poll needs. */
    boolean isSelfWitness() {
        return isSelfWitness;
    }

    /**
     * Returns the members after a committed change that has removed the peer. Returns empty if this log adds the peer
     * again.
     */
    Optional<Membership> removalOf(PeerId peer) {
        return everyone().contains(peer)
                ? Optional.empty()
                : Optional.of(byIndex.firstEntry().getValue());
    }

    /**
     * Uses members that are committed and do not contain this replica, until its own log shows them to be committed
     * or contains later ones. Meanwhile it starts no election. If it was added again, it lacks the entry that says so and
     * cannot win one.
     */
    void removedBy(Membership committed) {
        if (committed.index() >= newest.index() && !isMember.test(committed)) {
            reported = Optional.of(committed);
            update();
        }
    }

    /** Handles a new entry of the log. */
    void appended(Entry entry) {
        if (entry.kind() == Entry.Kind.MEMBERSHIP) {
            byIndex.put(entry.index(), decode(entry));
            update();
        }
    }

    private static Membership decode(Entry entry) {
        try {
            return MembershipCodec.decode(entry.payload());
        } catch (IllegalArgumentException e) {
            throw new InvariantViolation("cannot decode the members in entry " + entry.index() + ": " + e.getMessage());
        }
    }

    /** Handles the removal of all entries from an index on. */
    void truncatedFrom(long index) {
        if (newest.index() >= index) {
            byIndex.tailMap(index, true).clear();
            update();
        }
    }

    /** Forgets memberships that cannot return, because a later one is committed. */
    void committedTo(long index) {
        if (byIndex.size() > 1) {
            long committed = byIndex.headMap(index, true).lastKey();
            byIndex.headMap(committed, false).clear();
            update();
        }
    }

    /** Handles the replacement of the whole log by a snapshot. */
    void resetTo(Membership committed) {
        byIndex.clear();
        byIndex.put(committed.index(), committed);
        update();
    }

    private void update() {
        Membership inLog = byIndex.lastEntry().getValue();
        reported = reported.filter(members -> members.index() >= inLog.index() && members.index() > byIndex.firstKey());
        Membership last = reported.orElse(inLog);
        if (!last.equals(newest)) {
            newest = last;
            quorum = quorumOf(last);
        }
        // The name is given to another storage only after the removal of this one is committed.
        boolean isNameReused = inLog.contains(self) && !isMember.test(inLog);
        mayCampaign =
                reported.isEmpty() && !isNameReused && byIndex.values().stream().anyMatch(this::mayCampaignIn);
        isSelfWitness = isWitness(self);
    }

    /** A witness never campaigns, because it could not send the commands to the others. */
    private boolean mayCampaignIn(Membership membership) {
        return quorumOf(membership).isVoter() && !membership.isWitness(self);
    }
}
