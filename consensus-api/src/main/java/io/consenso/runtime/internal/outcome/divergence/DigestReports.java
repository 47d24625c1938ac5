// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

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
 * Keeps the last report of each member, and decides whose digests count as votes. A member that has copied its state
 * from a peer has no vote, because it only repeats that peer. A member that replays its log has none either, because
 * all members may have restarted with the same wrong build. Loop lane only.
 *
 * <p>One exception remains: a replica counts as a vote for a disputed state if it fetched that state for a repair, and
 * crashed while it restored it.
 */
final class DigestReports {
    private final Map<PeerId, MemberReport> all = new TreeMap<>();

    /** The peers whose verdicts were open after the last vote. */
    private List<PeerId> opponents = List.of();

    /** The last report of a member, with the storage that has sent it and the version that its build supports. */
    record MemberReport(long storageId, Version build, DigestReport report) {}

    void put(PeerId member, MemberReport last) {
        DigestReport brief = last.report().toBuilder()
                .clearResults()
                .clearState()
                .clearAsks()
                .build();
        all.put(member, new MemberReport(last.storageId(), last.build(), brief));
    }

    Optional<MemberReport> of(PeerId member) {
        return Optional.ofNullable(all.get(member));
    }

    /** Returns the last report of a member, without its digests. It is empty if there is none. */
    DigestReport reportOf(PeerId member) {
        return of(member).map(MemberReport::report).orElse(DigestReport.getDefaultInstance());
    }

    /** Returns the members that have reported. Removing one forgets its report. */
    Set<PeerId> members() {
        return all.keySet();
    }

    /**
     * Returns whether the peer of this verdict may still be right. A peer that begins to differ during a replay is not
     * right, because it contradicts the log. A peer that already differed before its restart may still be right.
     */
    boolean isOpen(Divergence verdict) {
        return !verdict.isOutvoted()
                && (opponents.contains(verdict.replica())
                        || !reportOf(verdict.replica()).getReplays());
    }

    /** Keeps these verdicts open, if their peers have reported. */
    void keepOpen(List<Divergence> undecided) {
        opponents = undecided.stream()
                .map(Divergence::replica)
                .filter(all::containsKey)
                .toList();
    }

    /**
     * Returns the votes of members that agree on the results. A copied state counts if the copy is older than the
     * origin, which is the first entry that is known to differ. Replaying members count if they agree with a member
     * that saw the entry when it was new, and contradicts its seal.
     */
    long votesOnResults(Collection<PeerId> agreeing) {
        long origin = all.values().stream()
                .mapToLong(last -> last.report().getOrigin())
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

    /**
     * Returns the votes of members that agree on the whole state. No copied state counts, because a check does not show
     * where a difference has begun.
     */
    long votesOnState(Collection<PeerId> agreeing) {
        return agreeing.stream()
                .filter(member -> reportOf(member).getCopiedAt() == 0)
                .count();
    }

    /** Returns whether both members have reported, and the first supports a higher version than the second. */
    boolean isNewer(PeerId one, PeerId other) {
        MemberReport first = all.get(one);
        MemberReport second = all.get(other);
        return first != null
                && second != null
                && first.build().includes(second.build())
                && !first.build().equals(second.build());
    }
}
