// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.proto.DigestReport;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Knows where the digests of each member come from, and so which of them count as a vote. A copy of another replica is no
 * second opinion, and neither is a replay, because all members may have restarted with one wrong build. Loop lane only.
 *
 * <p>One exception remains: a replica counts as a vote for a disputed state if it fetched that state for a repair, and
 * crashed while it restored it.
 */
final class DigestReports {
    private final Map<PeerId, Opinion> all = new TreeMap<>();
    private List<PeerId> standing = List.of();

    /** The last report of a member, with the storage that has sent it and the version that its build supports. */
    record Opinion(long storageId, Version build, DigestReport report) {}

    void put(PeerId member, Opinion opinion) {
        DigestReport brief = opinion.report().toBuilder()
                .clearResults()
                .clearState()
                .clearAsks()
                .build();
        all.put(member, new Opinion(opinion.storageId(), opinion.build(), brief));
    }

    Optional<Opinion> of(PeerId member) {
        return Optional.ofNullable(all.get(member));
    }

    /** Returns the last report of a member, without its digests. It is empty if there is none. */
    DigestReport reportOf(PeerId member) {
        return of(member).map(Opinion::report).orElse(DigestReport.getDefaultInstance());
    }

    /** Returns the members that have reported. Removing one forgets its report. */
    Set<PeerId> members() {
        return all.keySet();
    }

    /**
     * Returns whether the peer of this verdict may still be right. One that has begun to differ in a replay has the log
     * against it. One that differed before does not lose by a restart.
     */
    boolean isOpen(Divergence verdict) {
        return !verdict.isOutvoted()
                && (standing.contains(verdict.replica())
                        || !reportOf(verdict.replica()).getReplays());
    }

    /** Keeps these verdicts open, if their peers have reported. */
    void keepOpen(List<Divergence> undecided) {
        standing = undecided.stream()
                .map(Divergence::replica)
                .filter(all::containsKey)
                .toList();
    }

    /** Returns the votes of members that agree on the results. */
    long votesOnResults(Collection<PeerId> agreeing) {
        long origin = all.values().stream()
                .mapToLong(opinion -> opinion.report().getOrigin())
                .filter(index -> index > 0)
                .min()
                .orElse(Long.MAX_VALUE);
        boolean countsReplays =
                agreeing.stream().anyMatch(member -> reportOf(member).getOverrulesSeal());
        return agreeing.stream()
                .map(this::reportOf)
                .filter(report -> report.getCopiedAt() < origin && (countsReplays || !report.getReplays()))
                .count();
    }

    /** Returns the votes of members that agree on the whole state. The start of such a difference is unknown. */
    long votesOnState(Collection<PeerId> agreeing) {
        return agreeing.stream()
                .filter(member -> reportOf(member).getCopiedAt() == 0)
                .count();
    }

    /** Returns whether both have reported, and the first supports a higher version than the second. */
    boolean isNewer(PeerId one, PeerId other) {
        Opinion first = all.get(one);
        Opinion second = all.get(other);
        return first != null
                && second != null
                && first.build().includes(second.build())
                && !first.build().equals(second.build());
    }
}
