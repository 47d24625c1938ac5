// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Decides which voters are a majority. While a change of the members is joint, it needs a majority of both sets (4.3). */
final class Quorum {
    private final List<List<PeerId>> voterSets;
    private final List<PeerId> others;
    private final boolean isVoter;

    /**
     * @param isMember whether the membership contains this replica, and not only its name
     */
    Quorum(PeerId self, boolean isMember, Membership membership) {
        List<SortedSet<PeerId>> sets = membership
                .change()
                .filter(Change::isDecided)
                .map(change -> List.of(membership.voters(), change.voters()))
                .orElse(List.of(membership.voters()));
        voterSets = sets.stream().map(List::copyOf).toList();
        Set<PeerId> all = new TreeSet<>();
        voterSets.forEach(all::addAll);
        isVoter = all.remove(self) && isMember;
        others = new ArrayList<>(all);
    }

    /** Returns the sets of voters of which a majority each must agree: one, or two during a joint change. */
    List<List<PeerId>> voterSets() {
        return voterSets;
    }

    /** Returns all voters except this replica. */
    List<PeerId> others() {
        return others;
    }

    /** Returns whether this replica is a voter. */
    boolean isVoter() {
        return isVoter;
    }

    /** Returns whether the peers that fulfil the condition are a majority. */
    boolean isMajority(Predicate<PeerId> peers) {
        return voterSets.stream().allMatch(voters -> isMajority(Set.copyOf(voters), peers));
    }

    /** Returns whether more than half of the voters fulfil the condition. */
    static boolean isMajority(Set<PeerId> voters, Predicate<PeerId> peers) {
        return 2 * voters.stream().filter(peers).count() > voters.size();
    }
}
