// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.digest;

import io.consenso.Divergence;
import io.consenso.PeerId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which replicas differ, by one kind of digest. A digest is right if a majority of the voters with a state has it
 * at the same entry. Loop lane only.
 */
final class DigestVote {
    private final PeerId self;
    private final boolean isOfState;
    private final Map<PeerId, Digests> reports = new TreeMap<>();
    private final Map<PeerId, Digests> samples = new TreeMap<>();
    private final Map<PeerId, Divergence> verdicts = new TreeMap<>();

    DigestVote(PeerId self, boolean isOfState) {
        this.self = self;
        this.isOfState = isOfState;
    }

    /** Replaces what is known of a member. A replica without digests has started anew. */
    void report(PeerId member, Digests digests) {
        reports.put(member, digests);
        samples.remove(member);
        if (digests.isEmpty()) {
            verdicts.remove(member);
        }
    }

    /** Keeps a single digest that differs, in case the member sends no report. */
    void sampled(PeerId member, Digests sample) {
        samples.put(member, sample);
    }

    /** Frees the memory of the reports. */
    void forgetReports() {
        reports.clear();
    }

    Collection<Divergence> verdicts() {
        return verdicts.values();
    }

    /** Returns whether a member differs from this replica, and no majority has outvoted one of the two. */
    boolean isUndecided() {
        Digests own = reports.getOrDefault(self, Digests.NONE);
        return !isOutvoted(self)
                && reports.entrySet().stream()
                        .anyMatch(peer -> !isOutvoted(peer.getKey())
                                && own.firstDifference(peer.getValue()).isPresent());
    }

    /** Returns whether all these members have reported the last entry of this replica. */
    boolean isComplete(Set<PeerId> members) {
        Digests own = reports.getOrDefault(self, Digests.NONE);
        return own.isEmpty()
                || members.stream()
                        .allMatch(member ->
                                reports.getOrDefault(member, Digests.NONE).last() >= own.last());
    }

    private boolean isOutvoted(PeerId member) {
        Divergence verdict = verdicts.get(member);
        return verdict != null && verdict.isOutvoted();
    }

    /**
     * Updates the verdicts.
     *
     * @param isFinal whether to name peers that differ from this replica without a majority
     */
    void judge(Set<PeerId> members, Set<PeerId> voters, boolean isFinal) {
        if (isFinal) {
            reports.putAll(samples);
            samples.clear();
        }
        reports.keySet().retainAll(members);
        verdicts.keySet().retainAll(members);
        Digests own = reports.getOrDefault(self, Digests.NONE);
        reports.forEach((peer, digests) -> {
            if (!isOutvoted(peer)) {
                compare(peer, digests, own, Math.min(own.last(), digests.last()), false, isFinal);
            }
        });
        for (long index :
                reports.values().stream().map(Digests::last).sorted().distinct().toList()) {
            majorityAt(index, voters)
                    .ifPresent(right ->
                            reports.forEach((peer, digests) -> compare(peer, digests, right, index, true, true)));
        }
        if (isOutvoted(self)) {
            verdicts.values().removeIf(verdict -> !verdict.isOutvoted());
        }
    }

    /** Returns the longest report of the majority that agrees at this entry. */
    private Optional<Digests> majorityAt(long index, Set<PeerId> voters) {
        Map<Integer, List<Digests>> byDigest = new HashMap<>();
        for (PeerId voter : voters) {
            Digests digests = reports.getOrDefault(voter, Digests.NONE);
            digests.at(index)
                    .ifPresent(digest -> byDigest.computeIfAbsent(digest, key -> new ArrayList<>())
                            .add(digests));
        }
        return byDigest.values().stream()
                .filter(agreeing -> 2 * agreeing.size() > voters.size())
                .flatMap(List::stream)
                .min(Comparator.comparingLong(Digests::first));
    }

    private void compare(PeerId peer, Digests digests, Digests other, long index, boolean isMajority, boolean mayName) {
        OptionalInt digest = digests.at(index);
        if (digest.isEmpty() || other.at(index).isEmpty()) {
            return;
        }
        Divergence known = verdicts.get(peer);
        if (digest.equals(other.at(index))) {
            if (known != null && index >= known.index()) {
                verdicts.remove(peer);
            }
        } else if (mayName) {
            long first = digests.firstDifference(other).orElseThrow();
            boolean isFirst = first > Math.max(digests.first(), other.first());
            if (known == null || (isMajority && !known.isOutvoted()) || (isFirst && !known.isFirst())) {
                verdicts.put(
                        peer,
                        known != null && known.isFirst() && !isFirst
                                ? new Divergence(peer, known.index(), true, isMajority, isOfState)
                                : new Divergence(peer, first, isFirst, isMajority, isOfState));
            }
        }
    }
}
