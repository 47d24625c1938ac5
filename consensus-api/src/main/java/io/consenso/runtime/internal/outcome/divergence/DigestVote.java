// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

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
import java.util.function.ToLongFunction;

/**
 * Decides which replicas differ, by one kind of digest. A digest is right if it has, at the same entry, the votes of a
 * majority of the voters with a state. Loop lane only.
 */
final class DigestVote {
    private final PeerId self;
    private final boolean isOfState;
    private final Map<PeerId, Digests> reports = new TreeMap<>();
    private final Map<PeerId, Digests> samples = new TreeMap<>();
    private final Map<PeerId, Divergence> verdicts = new TreeMap<>();
    private final ToLongFunction<Collection<PeerId>> votes;
    private long confirmedAt;

    /** @param votes returns how many votes these voters have, if they agree */
    DigestVote(PeerId self, boolean isOfState, ToLongFunction<Collection<PeerId>> votes) {
        this.self = self;
        this.votes = votes;
        this.isOfState = isOfState;
    }

    /** Replaces what is known of a member. */
    void report(PeerId member, Digests digests) {
        reports.put(member, digests);
        samples.remove(member);
    }

    /** Takes over a verdict that a member has stored. */
    void adopt(Divergence verdict) {
        if (verdict.isOfState() == isOfState && !isOutvoted(verdict.replica())) {
            verdicts.put(verdict.replica(), verdict);
        }
    }

    /** Forgets all about a member whose state is replaced. */
    void forget(PeerId member) {
        reports.remove(member);
        samples.remove(member);
        verdicts.remove(member);
        if (member.equals(self)) {
            verdicts.values().removeIf(verdict -> !verdict.isOutvoted());
        }
    }

    /** Ends the verdicts on replicas that have left the group. */
    void retain(Set<PeerId> members) {
        verdicts.keySet().retainAll(members);
    }

    /** Returns the last entry at which a majority had the digest of this replica in the last judgement, or 0. */
    long confirmedAt() {
        return confirmedAt;
    }

    /** Returns whether all these members have reported the last digest of this replica. */
    boolean isUnanimous(Set<PeerId> members) {
        Digests own = reports.getOrDefault(self, Digests.NONE);
        return !own.isEmpty()
                && members.stream()
                        .map(member ->
                                reports.getOrDefault(member, Digests.NONE).at(own.last()))
                        .allMatch(own.at(own.last())::equals);
    }

    /**
     * Returns whether the digests of this member confirm the verdict. A member that lags or replays may not have
     * reached the entry yet.
     */
    boolean isBorneOutBy(PeerId member, Divergence verdict) {
        Digests report = reports.getOrDefault(member, Digests.NONE);
        return verdict.replica().equals(self)
                ? report.firstDifference(reports.getOrDefault(self, Digests.NONE))
                        .isPresent()
                : report.last() >= verdict.index();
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
        Digests own = reports.getOrDefault(self, Digests.NONE);
        reports.forEach((peer, digests) -> {
            if (!isOutvoted(peer)) {
                compare(peer, digests, own, Math.min(own.last(), digests.last()), false, isFinal);
            }
        });
        confirmedAt = 0;
        for (long index :
                reports.values().stream().map(Digests::last).sorted().distinct().toList()) {
            majorityAt(index, voters).ifPresent(right -> {
                reports.forEach((peer, digests) -> compare(peer, digests, right, index, true, true));
                confirmedAt = own.at(index).equals(right.at(index)) ? index : confirmedAt;
            });
        }
        if (isOutvoted(self)) {
            verdicts.values().removeIf(verdict -> !verdict.isOutvoted());
        } else if (!isOfState) {
            // The digest covers all earlier entries, so the majority also differs from a peer that has fallen silent.
            verdicts.replaceAll((peer, verdict) -> verdict.index() > confirmedAt
                    ? verdict
                    : new Divergence(peer, verdict.index(), verdict.isFirst(), true, false));
        }
    }

    /**
     * Ends the verdict against this replica if no majority can agree any more. Replies that may differ, such as the times
     * of a clock, can be equal for a while by chance.
     */
    void acquitIfSplit(Set<PeerId> voters) {
        if (reports.values().stream().anyMatch(report -> isSplitAt(report.last(), voters))) {
            verdicts.remove(self);
        }
    }

    private boolean isSplitAt(long index, Set<PeerId> voters) {
        Collection<List<PeerId>> sides = sidesAt(index, voters);
        int unknown = voters.size() - sides.stream().mapToInt(List::size).sum();
        return 2 * (sides.stream().mapToInt(List::size).max().orElse(0) + unknown) <= voters.size();
    }

    /** Returns the longest report of the majority that agrees at this entry. */
    private Optional<Digests> majorityAt(long index, Set<PeerId> voters) {
        return sidesAt(index, voters).stream()
                .filter(agreeing -> 2 * votes.applyAsLong(agreeing) > voters.size())
                .flatMap(List::stream)
                .map(voter -> reports.getOrDefault(voter, Digests.NONE))
                .min(Comparator.comparingLong(Digests::first));
    }

    /** Groups the voters by the digest that they have reported for this entry. */
    private Collection<List<PeerId>> sidesAt(long index, Set<PeerId> voters) {
        Map<Integer, List<PeerId>> byDigest = new HashMap<>();
        for (PeerId voter : voters) {
            reports.getOrDefault(voter, Digests.NONE)
                    .at(index)
                    .ifPresent(digest -> byDigest.computeIfAbsent(digest, _ -> new ArrayList<>())
                            .add(voter));
        }
        return byDigest.values();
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
            // A verdict on the state moves to the newest check, because a restart repeats the check of the verdict,
            // and the peers keep only the digest of their last check.
            boolean isNews = known == null || (isOfState ? first > known.index() : isFirst && !known.isFirst());
            if (isNews || (known != null && isMajority && !known.isOutvoted())) {
                verdicts.put(
                        peer,
                        known != null && known.isFirst() && !isFirst
                                ? new Divergence(peer, known.index(), true, isMajority, isOfState)
                                : new Divergence(peer, first, isFirst, isMajority, isOfState));
            }
        }
    }
}
