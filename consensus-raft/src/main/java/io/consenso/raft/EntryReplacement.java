// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.LostEntry;
import io.consenso.engine.LostEntry.Report;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;

/**
 * Decides what takes the place of an entry that cannot be read. The replica may have acknowledged it, so it follows only
 * a log that contains the entry if that is committed.
 *
 * <p>It copies the entry of one member in two cases. In both, the logs must also agree before the damage, unless the
 * member has compacted that part.
 *
 * <ul>
 *   <li>Both have the same term at this entry or at the next one, so it is the same entry.
 *   <li>It is the last entry, and the member's log ends in this replica's stored term or a later one. The replica would
 *       accept the entry from that leader.
 * </ul>
 *
 * <p>If all other voters decide, it follows the most up-to-date log, and deletes the entries that this log lacks. It
 * does so in a new term, because a leader that has removed itself was not asked, and may still count on the entry.
 */
final class EntryReplacement {
    private final LostEntry lost;
    private final long index;
    private final long term;

    EntryReplacement(LostEntry lost) {
        this.lost = lost;
        index = lost.index();
        term = lost.hardState().map(HardState::decode).orElse(HardState.INITIAL).term();
    }

    /** Returns an empty batch if the reports do not suffice. */
    Log.Batch decide() {
        return lost.reports().stream()
                .filter(report -> report.entry().isPresent() && sharedIndex(report) >= 0)
                .filter(report -> hasSameEntry(report) || followsNewestLeader(report))
                .findFirst()
                .map(this::copy)
                .or(() -> withAllCommitted().map(this::adoptLog).map(this::inNewTerm))
                .orElse(Log.Batch.EMPTY);
    }

    /** Two logs with the same entry are equal up to it (3.5). */
    private boolean hasSameEntry(Report report) {
        return lost.agreesAt(report, index) || lost.agreesAt(report, index + 1);
    }

    /** This replica would accept the entry from that leader, which has all that this replica has helped to commit. */
    private boolean followsNewestLeader(Report report) {
        return index == lost.log().lastIndex() && lastTerm(report) >= term;
    }

    /** Returns -1 if the peer cannot read it. */
    private static long lastTerm(Report report) {
        return report.epochAt(report.lastIndex()).orElse(-1);
    }

    /**
     * Returns an index up to which the peer's log is equal to the intact part of this one, or committed. Returns -1 if
     * the logs may differ before the damage.
     */
    private long sharedIndex(Report report) {
        if (report.floorIndex() > lost.intactIndex()) {
            return report.floorIndex();
        }
        long before = Math.min(lost.intactIndex(), report.lastIndex());
        return lost.agreesAt(report, before) ? before : -1;
    }

    /**
     * Returns the most up-to-date log of the other voters if it has every committed entry of this log (3.6.1). Its
     * members must be those from before the damage, because they decide on the next change, too.
     */
    private Optional<Report> withAllCommitted() {
        return lost.reports().stream()
                .filter(report -> report.members()
                        .filter(members -> members.index() <= sharedIndex(report) && isBestOfAll(report, members))
                        .isPresent())
                .findFirst();
    }

    private boolean isBestOfAll(Report candidate, Membership members) {
        List<Report> voters = lost.ofAllVoters(members);
        Comparator<Report> byLog =
                Comparator.comparingLong(EntryReplacement::lastTerm).thenComparingLong(Report::lastIndex);
        Quorum quorum = new Quorum(lost.self(), true, members);
        List<PeerId> reporting = voters.stream().map(Report::peer).toList();
        Set<PeerId> newest = Set.copyOf(quorum.voterSets().getLast());
        boolean isInEveryCommit = !Quorum.isMajority(newest, peer -> !reporting.contains(peer));
        // If the other voters can elect a leader, wait for that election. Until then, a removed leader could still
        // count an acknowledgement of the entry.
        boolean isNeeded = !quorum.isMajority(peer -> !peer.equals(lost.self()));
        return isInEveryCommit
                && isNeeded
                && voters.contains(candidate)
                && voters.stream().allMatch(other -> lastTerm(other) >= 0 && byLog.compare(other, candidate) <= 0);
    }

    /** Removes the entries that the peer lacks, and then copies its entry. */
    private Log.Batch adoptLog(Report report) {
        if (report.lastIndex() < index) {
            return truncateFrom(Math.max(report.lastIndex(), lost.intactIndex()) + 1);
        }
        if (index < lost.log().lastIndex() && !hasSameEntry(report)) {
            boolean isKnown =
                    report.lastIndex() == index || report.epochAt(index + 1).isPresent();
            return isKnown ? truncateFrom(index + 1) : Log.Batch.EMPTY;
        }
        return report.entry().isPresent() ? copy(report) : Log.Batch.EMPTY;
    }

    /** A leader that has removed itself has not reported. It may still count on the entry, so it must not be followed. */
    private Log.Batch inNewTerm(Log.Batch change) {
        if (change.isEmpty() || change.hardState().isPresent()) {
            return change;
        }
        Bytes raised = new HardState(term + 1, Optional.empty()).encode();
        return new Log.Batch(Optional.of(raised), change.truncateFrom(), change.entries(), change.compactTo());
    }

    private static Log.Batch truncateFrom(long first) {
        return new Log.Batch(Optional.empty(), OptionalLong.of(first), List.of(), Optional.empty());
    }

    private Log.Batch copy(Report report) {
        Entry entry = report.entry().orElseThrow();
        Optional<Bytes> raised = entry.epoch() > term
                ? Optional.of(new HardState(entry.epoch(), Optional.empty()).encode())
                : Optional.empty();
        return new Log.Batch(raised, OptionalLong.empty(), List.of(entry), Optional.empty());
    }
}
