// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan.Extent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The records that make up the history of a journal: one for each sequence number.
 *
 * <p>A valid checksum does not prove that a record belongs to the history. Each start repeats a record. And a write that
 * a start did not find may become valid later: it arrives late, or another torn write supplies its missing blocks.
 *
 * @param links the records in the order of their numbers
 * @param gaps the missing numbers below the last one, in their order
 * @param last the last number; if there is no record, the number before the first needed one
 */
public record RecordChain(List<Link> links, List<Gap> gaps, long last) {
    /** A record and those that follow it in its file, up to the sequence number {@code last}. */
    public record Link(JournalRecord first, long last) {}

    /** Sequence numbers without a record, both inclusive. */
    public record Gap(long first, long last) {}

    /** An extent whose records count up to the sequence number {@code last}. */
    private record Candidate(Extent extent, long last) {
        long first() {
            return extent.first().sequence();
        }
    }

    /**
     * Selects the records, from the last one backwards.
     *
     * @param from the first needed sequence number
     * @param started the last incarnation whose start was completed
     */
    public static RecordChain of(List<Extent> extents, long from, long started) throws DamagedRecordException {
        PriorityQueue<Candidate> lower = candidates(extents, started);
        long last = lower.isEmpty() ? from - 1 : lower.element().last();
        List<Link> links = new ArrayList<>();
        List<Gap> gaps = new ArrayList<>();
        List<Candidate> copies = new ArrayList<>();
        JournalRecord successor = null;
        long next = last;
        while (next >= from) {
            long sequence = next;
            while (!lower.isEmpty() && lower.element().last() >= sequence) {
                copies.add(lower.remove());
            }
            copies.removeIf(copy -> copy.first() > sequence);
            if (copies.isEmpty()) {
                next = lower.isEmpty() ? from - 1 : lower.element().last();
                gaps.add(new Gap(next + 1, sequence));
            } else {
                successor = choose(copies, sequence, successor).first();
                links.add(new Link(successor, sequence));
                next = successor.sequence() - 1;
            }
        }
        Collections.reverse(links);
        Collections.reverse(gaps);
        return new RecordChain(List.copyOf(links), List.copyOf(gaps), last);
    }

    /**
     * Returns the extents, the one with the highest number first. Leaves out records above the one with which a later
     * incarnation began: that incarnation did not find them, and its replicas may have relied on this.
     */
    private static PriorityQueue<Candidate> candidates(List<Extent> extents, long started) {
        NavigableMap<Long, List<Extent>> byIncarnation = new TreeMap<>();
        for (Extent extent : extents) {
            byIncarnation
                    .computeIfAbsent(extent.incarnation(), _ -> new ArrayList<>())
                    .add(extent);
        }
        PriorityQueue<Candidate> candidates =
                new PriorityQueue<>(Comparator.comparingLong(Candidate::last).reversed());
        long laterBegin = Long.MAX_VALUE;
        for (List<Extent> incarnation : byIncarnation.descendingMap().values()) {
            long limit = laterBegin;
            for (Extent extent : incarnation) {
                long first = extent.first().sequence();
                if (first <= limit) {
                    candidates.add(new Candidate(extent, Math.min(extent.last().sequence(), limit)));
                }
                if (extent.incarnation() <= started) {
                    laterBegin = Math.min(laterBegin, first);
                }
            }
        }
        return candidates;
    }

    /**
     * Chooses among the copies of a record. It prefers the nearest copy before the next record in the same file,
     * because the writer of the next record has seen that copy. Otherwise it takes the copy of the newest incarnation.
     */
    private static Extent choose(List<Candidate> copies, long sequence, @Nullable JournalRecord successor)
            throws DamagedRecordException {
        List<Extent> all = copies.stream().map(Candidate::extent).toList();
        List<Extent> preceding = all.stream()
                .filter(copy -> successor != null
                        && copy.segment() == successor.segment()
                        && copy.first().at() < successor.at())
                .toList();
        if (!preceding.isEmpty()) {
            return Collections.max(
                    preceding, Comparator.comparingLong(copy -> copy.first().at()));
        }
        Extent newest = Collections.max(
                all,
                Comparator.comparingLong(Extent::incarnation)
                        .thenComparingLong(copy -> -copy.first().at()));
        for (Extent other : all) {
            if (other.incarnation() == newest.incarnation()
                    && other.last().checksum() != newest.last().checksum()) {
                throw new DamagedRecordException("its journal has different records with the number " + sequence
                        + ", in " + newest.segment() + " and " + other.segment());
            }
        }
        return newest;
    }
}
