// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.Gaps;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Reads ranges of one column family, and jumps over deleted rows. An iterator of RocksDB steps over each of these until a
 * compaction removes it, so the first row of a queue would get ever more expensive. A read that has passed many of them
 * leaves a {@linkplain Gaps gap}, and a put takes its key out of that. Gaps change only the time of a read.
 *
 * <p>One thread writes, reads the latest rows and takes snapshots. Any thread reads snapshots.
 */
final class FamilyReader {
    private static final long GAP_BYTES_MAX = 2 << 20;

    /** How many parts of split gaps wait for their test. In a short queue, reads join them before that. */
    private static final int UNTESTED_MAX = 32;

    /** From so many puts of one write into a gap on, one test for all is cheaper than a part between each two. */
    private static final int BURST_ROWS = 4;

    /** How many rows of a queue are read at once. Passing them after their deletion must not get a read stuck. */
    private static final int HEAD_ROWS = 32;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions latest;
    private final Collection<Long> snapshots;

    // Guarded by this.
    private final Gaps gaps = new Gaps();
    private final List<Candidate> candidates = new ArrayList<>();

    // Of the thread that writes.
    private final Deque<Gaps.Gap> untested = new ArrayDeque<>();
    private final QueueHeads heads = new QueueHeads();
    private long splits;

    /** Whether puts must be compared with gaps. It is set before the read that finds the first one. */
    private volatile boolean isWatched;

    /** Keys that had no rows in a snapshot. Puts shorten it while a read checks the latest rows. */
    private static final class Candidate {
        private KeyRange keys;

        Candidate(KeyRange keys) {
            this.keys = keys;
        }
    }

    /** @param jumps how many gaps lay before the first row */
    private record Found(Portion portion, int jumps) {}

    /** @param snapshots the sequence numbers of the open snapshots, at any time */
    FamilyReader(RocksDB db, ColumnFamilyHandle family, ReadOptions latest, Collection<Long> snapshots) {
        this.db = db;
        this.family = family;
        this.latest = latest;
        this.snapshots = snapshots;
    }

    /** See {@link StateDatabase#read}. The sequence number is that of the options, or {@link Gaps#LATEST}. */
    boolean read(
            ReadOptions from, long sequence, KeyRange range, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target)
            throws RocksDBException {
        boolean usesHeads = sequence == Gaps.LATEST && rowsMax <= HEAD_ROWS;
        List<Map.Entry<byte[], byte[]>> head = usesHeads ? heads.read(range, rowsMax) : null;
        if (head != null && !head.isEmpty()) {
            target.addAll(head);
            return true;
        }
        // If all rows of a window were deleted, it belongs to a queue.
        Found found = find(from, sequence, range, head == null ? rowsMax : HEAD_ROWS, true);
        Portion portion = found.portion();
        if (usesHeads && found.jumps() > 0) {
            heads.add(range, portion);
        }
        target.addAll(portion.rows());
        boolean isStuck = portion.end() == Portion.End.STUCK;
        // A snapshot needs a second read to extend a gap, so it waits until that pays.
        if (found.jumps() > (sequence == Gaps.LATEST ? 0 : 2)
                && !(isStuck && portion.rows().isEmpty())) {
            learn(portion.emptyStart(range), sequence);
        }
        if (!isStuck) {
            return portion.end() == Portion.End.OF_PORTION;
        }
        KeyRange rest = portion.rest(range);
        Portion next = find(from, sequence, rest, 1, false).portion();
        target.addAll(next.rows());
        learn(next.emptyStart(rest), sequence);
        return !next.rows().isEmpty();
    }

    /** Returns the latest rows of a range if one cheap read finds them all. */
    @Nullable
    List<Map.Entry<byte[], byte[]>> readIfFew(KeyRange range, int rowsMax) throws RocksDBException {
        Portion portion = find(latest, Gaps.LATEST, range, rowsMax, true).portion();
        return portion.end() == Portion.End.OF_RANGE ? portion.rows() : null;
    }

    /** Reads between the gaps, and ends at the first one that follows a row. */
    private Found find(ReadOptions from, long sequence, KeyRange range, int rowsMax, boolean mayGetStuck)
            throws RocksDBException {
        KeyRange rest = range;
        for (int jumps = 0; ; jumps++) {
            KeyRange gap = nextGap(rest, sequence);
            KeyRange part = gap == null ? rest : rest.before(gap);
            Portion portion =
                    part.isEmpty() ? Portion.NONE : Portion.read(db, family, from, part, rowsMax, mayGetStuck);
            if (gap == null || portion.end() != Portion.End.OF_RANGE) {
                return new Found(portion, jumps);
            }
            rest = rest.past(gap);
            if (!portion.rows().isEmpty()) {
                return new Found(rest.isEmpty() ? portion : new Portion(portion.rows(), Portion.End.OF_PORTION), jumps);
            }
        }
    }

    private synchronized @Nullable KeyRange nextGap(KeyRange range, long sequence) {
        return gaps.next(range, sequence);
    }

    private void learn(KeyRange empty, long sequence) throws RocksDBException {
        if (empty.isEmpty()) {
            return;
        } else if (sequence == Gaps.LATEST) {
            addGap(empty);
            return;
        }
        // Each put since the snapshot is found by this read, or reaches the candidate.
        var candidate = new Candidate(empty);
        synchronized (this) {
            isWatched = true;
            candidates.add(candidate);
        }
        try {
            KeyRange stillEmpty =
                    find(latest, Gaps.LATEST, empty, 1, false).portion().emptyStart(empty);
            synchronized (this) {
                addGap(candidate.keys.within(stillEmpty));
            }
        } finally {
            synchronized (this) {
                candidates.remove(candidate);
            }
        }
    }

    /** Call it after RocksDB has deleted the range. */
    void followDeletion(KeyRange range) {
        heads.clear();
        addGap(range);
    }

    /** Notes that these keys have no rows now. */
    private synchronized void addGap(KeyRange empty) {
        isWatched = true;
        gaps.add(empty, db.getLatestSequenceNumber(), snapshots);
        gaps.trim(GAP_BYTES_MAX);
    }

    /** Takes the keys of puts out of the gaps. Call it after RocksDB has the rows, and before the next snapshot. */
    void follow(List<Row> written) throws RocksDBException {
        if (!isWatched) {
            return;
        }
        boolean testsBursts = true;
        for (int i = 0; i < written.size(); i++) {
            Row row = written.get(i);
            heads.follow(row);
            List<Gaps.Gap> parts = row.value == null ? List.of() : split(row.key);
            if (parts.isEmpty()) {
                continue;
            }
            Gaps.Gap upper = parts.get(parts.size() - 1);
            if (testsBursts
                    && i + BURST_ROWS <= written.size()
                    && upper.keys().contains(written.get(i + BURST_ROWS - 1).key)) {
                // If many deleted rows lie between the puts, further tests would only add to those of the parts.
                testsBursts = dropIfShort(upper);
                untested.addAll(parts);
            } else if (++splits % (UNTESTED_MAX / 2) == 0) {
                // Rising keys would split the same end of a gap for ever.
                for (Gaps.Gap part : parts) {
                    dropIfShort(part);
                }
            } else {
                untested.addAll(parts);
            }
            while (untested.size() > UNTESTED_MAX) {
                dropIfShort(untested.removeFirst());
            }
        }
    }

    private synchronized List<Gaps.Gap> split(byte[] key) {
        for (Candidate candidate : candidates) {
            if (candidate.keys.contains(key)) {
                candidate.keys = candidate.keys.before(KeyRange.only(key));
            }
        }
        List<Gaps.Gap> parts = gaps.split(key);
        gaps.trim(GAP_BYTES_MAX);
        return parts;
    }

    /** Returns whether it has removed the gap, or its start. */
    private boolean dropIfShort(Gaps.Gap gap) throws RocksDBException {
        synchronized (this) {
            if (!gaps.has(gap)) {
                return false;
            }
        }
        Portion portion = Portion.read(db, family, latest, gap.keys(), 1, true);
        if (!portion.rows().isEmpty()) {
            // These are later puts of the same write. Many deleted rows may lie behind them.
            portion = Portion.read(db, family, latest, gap.keys(), Integer.MAX_VALUE, true);
        } else if (portion.end() == Portion.End.STUCK) {
            return false;
        }
        synchronized (this) {
            gaps.remove(gap);
            if (portion.end() != Portion.End.OF_RANGE) {
                gaps.add(portion.rest(gap.keys()), gap.since(), snapshots);
            }
        }
        return true;
    }

    /** Returns the gaps for {@link #restoreGaps}; no bytes if there are none. */
    synchronized byte[] encodeGaps() {
        var out = new Fields();
        gaps.all().forEach(gap -> gap.keys().writeTo(out));
        return out.toArray();
    }

    void restoreGaps(byte[] encoded) {
        for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
            addGap(KeyRange.read(in));
        }
    }
}
