// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.internal.state.rows.TombstoneRanges;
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
 * Reads ranges of one column family, and skips deleted rows. An iterator of RocksDB steps over each tombstone until a
 * compaction removes it, so reading the first row of a queue would get ever more expensive.
 *
 * <p>For example, a queue has deleted the keys 1 to 9,999. A read steps over their tombstones, finds the key 10,000,
 * and adds all keys below it to the {@link TombstoneRanges}. The next read seeks directly to 10,000. If a command then
 * puts the key 500, the range is split around that key. Forgetting a range only costs time, but a range that misses a
 * put would hide a row.
 *
 * <p>One thread writes, reads the latest rows and takes snapshots. Any thread reads snapshots.
 */
final class FamilyReader {
    private static final long RANGES_BYTES_MAX = 2 << 20;

    /**
     * How many parts of split ranges may wait for {@link #dropIfShort}. That test costs a read. In a short queue, reads
     * merge the parts again while they wait, so the test is not needed.
     */
    private static final int UNTESTED_MAX = 32;

    /**
     * If one write puts at least this many rows into a tombstone range, the rest of the range is tested at once. That
     * is cheaper than splitting the range at each put and testing each part.
     */
    private static final int BURST_ROWS = 4;

    /**
     * How many rows of a queue are read at once. It is below the skip limit of a {@link ScanBatch}, so that the next
     * read can step over their tombstones.
     */
    private static final int HEAD_ROWS = 32;

    private final RocksDB db;
    private final ColumnFamilyHandle family;
    private final ReadOptions latest;
    private final Collection<Long> snapshots;

    // Guarded by this.
    private final TombstoneRanges tombstoneRanges = new TombstoneRanges();
    private final List<Candidate> candidates = new ArrayList<>();

    // Of the thread that writes.
    private final Deque<TombstoneRanges.Range> untested = new ArrayDeque<>();
    private final QueueHeadCache heads = new QueueHeadCache();
    private long splits;

    /**
     * Whether puts must be compared with the tombstone ranges. A reader of a snapshot sets this before it checks a
     * candidate, so that no concurrent put is missed.
     */
    private volatile boolean tracksWrites;

    /** Keys that had no rows in a snapshot. Puts shorten it while a read checks the latest rows. */
    private static final class Candidate {
        private KeyRange keys;

        Candidate(KeyRange keys) {
            this.keys = keys;
        }
    }

    /** @param jumps how many tombstone ranges lay before the first row */
    private record Found(ScanBatch batch, int jumps) {}

    /** @param snapshots the sequence numbers of the open snapshots, at any time */
    FamilyReader(RocksDB db, ColumnFamilyHandle family, ReadOptions latest, Collection<Long> snapshots) {
        this.db = db;
        this.family = family;
        this.latest = latest;
        this.snapshots = snapshots;
    }

    /**
     * See {@link StateDatabase#read}. The sequence number is that of the options, or {@link TombstoneRanges#LATEST}.
     */
    boolean read(
            ReadOptions from, long sequence, KeyRange range, int rowsMax, Collection<Map.Entry<byte[], byte[]>> target)
            throws RocksDBException {
        boolean usesHeads = sequence == TombstoneRanges.LATEST && rowsMax <= HEAD_ROWS;
        List<Map.Entry<byte[], byte[]>> head = usesHeads ? heads.read(range, rowsMax) : null;
        if (head != null && !head.isEmpty()) {
            target.addAll(head);
            return true;
        }
        // An empty head means that all cached rows were deleted. The range is used as a queue, so read ahead.
        Found found = find(from, sequence, range, head == null ? rowsMax : HEAD_ROWS, true);
        ScanBatch batch = found.batch();
        if (usesHeads && found.jumps() > 0) {
            heads.add(range, batch);
        }
        target.addAll(batch.rows());
        boolean isAtSkipLimit = batch.end() == ScanBatch.End.AT_SKIP_LIMIT;
        // Extend the tombstone ranges up to the first row. A reader of a snapshot needs a second read for that, which
        // pays only if it has skipped several ranges.
        if (found.jumps() > (sequence == TombstoneRanges.LATEST ? 0 : 2)
                && !(isAtSkipLimit && batch.rows().isEmpty())) {
            rememberEmpty(batch.emptyStart(range), sequence);
        }
        if (!isAtSkipLimit) {
            return batch.end() == ScanBatch.End.OF_BATCH;
        }
        KeyRange rest = batch.rest(range);
        ScanBatch next = find(from, sequence, rest, 1, false).batch();
        target.addAll(next.rows());
        rememberEmpty(next.emptyStart(rest), sequence);
        return !next.rows().isEmpty();
    }

    /** Returns the latest rows of a range if one cheap read finds them all. */
    @Nullable
    List<Map.Entry<byte[], byte[]>> readIfFew(KeyRange range, int rowsMax) throws RocksDBException {
        ScanBatch batch =
                find(latest, TombstoneRanges.LATEST, range, rowsMax, true).batch();
        return batch.end() == ScanBatch.End.OF_RANGE ? batch.rows() : null;
    }

    /** Returns the first of the latest rows of a range, as far as one cheap read finds them. Any thread. */
    List<Map.Entry<byte[], byte[]>> peek(KeyRange range, int rowsMax) throws RocksDBException {
        return find(latest, TombstoneRanges.LATEST, range, rowsMax, true)
                .batch()
                .rows();
    }

    /** Reads between the tombstone ranges, and ends at the first one that follows a row. */
    private Found find(ReadOptions from, long sequence, KeyRange range, int rowsMax, boolean limitsSkips)
            throws RocksDBException {
        KeyRange rest = range;
        for (int jumps = 0; ; jumps++) {
            KeyRange tombstones = nextTombstoneRange(rest, sequence);
            KeyRange part = tombstones == null ? rest : rest.before(tombstones);
            ScanBatch batch =
                    part.isEmpty() ? ScanBatch.NONE : ScanBatch.read(db, family, from, part, rowsMax, limitsSkips);
            if (tombstones == null || batch.end() != ScanBatch.End.OF_RANGE) {
                return new Found(batch, jumps);
            }
            rest = rest.past(tombstones);
            if (!batch.rows().isEmpty()) {
                return new Found(rest.isEmpty() ? batch : new ScanBatch(batch.rows(), ScanBatch.End.OF_BATCH), jumps);
            }
        }
    }

    private synchronized @Nullable KeyRange nextTombstoneRange(KeyRange range, long sequence) {
        return tombstoneRanges.next(range, sequence);
    }

    private void rememberEmpty(KeyRange empty, long sequence) throws RocksDBException {
        if (empty.isEmpty()) {
            return;
        } else if (sequence == TombstoneRanges.LATEST) {
            addTombstoneRange(empty);
            return;
        }
        // The keys are empty in the snapshot, but may have rows by now. The read below finds each put that came before
        // the candidate was registered, and each later put shortens the candidate.
        var candidate = new Candidate(empty);
        synchronized (this) {
            tracksWrites = true;
            candidates.add(candidate);
        }
        try {
            KeyRange stillEmpty = find(latest, TombstoneRanges.LATEST, empty, 1, false)
                    .batch()
                    .emptyStart(empty);
            synchronized (this) {
                addTombstoneRange(candidate.keys.within(stillEmpty));
            }
        } finally {
            synchronized (this) {
                candidates.remove(candidate);
            }
        }
    }

    /** Call it after RocksDB has deleted the range. */
    void onRangeDeletion(KeyRange range) {
        heads.clear();
        addTombstoneRange(range);
    }

    /** Notes that these keys have no rows now. */
    private synchronized void addTombstoneRange(KeyRange empty) {
        tracksWrites = true;
        tombstoneRanges.add(empty, db.getLatestSequenceNumber(), snapshots);
        tombstoneRanges.trim(RANGES_BYTES_MAX);
    }

    /**
     * Takes the keys of puts out of the tombstone ranges. Call it after RocksDB has the rows, and before the next
     * snapshot.
     */
    void onWrite(List<Row> written) throws RocksDBException {
        if (!tracksWrites) {
            return;
        }
        boolean testsBursts = true;
        for (int i = 0; i < written.size(); i++) {
            Row row = written.get(i);
            heads.onWrite(row);
            List<TombstoneRanges.Range> parts = row.value == null ? List.of() : split(row.key);
            if (parts.isEmpty()) {
                continue;
            }
            TombstoneRanges.Range upper = parts.getLast();
            if (testsBursts
                    && i + BURST_ROWS <= written.size()
                    && upper.keys().contains(written.get(i + BURST_ROWS - 1).key)) {
                // If the test keeps the range, many tombstones lie between the puts. Testing further bursts of this
                // write would then only repeat the tests of the parts.
                testsBursts = dropIfShort(upper);
                untested.addAll(parts);
            } else if (++splits % (UNTESTED_MAX / 2) == 0) {
                // Test some parts at once. With rising keys, each put splits the upper part again before that part has
                // reached the head of the queue, so it would never be tested.
                for (TombstoneRanges.Range part : parts) {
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

    private synchronized List<TombstoneRanges.Range> split(byte[] key) {
        for (Candidate candidate : candidates) {
            if (candidate.keys.contains(key)) {
                candidate.keys = candidate.keys.before(KeyRange.only(key));
            }
        }
        List<TombstoneRanges.Range> parts = tombstoneRanges.split(key);
        tombstoneRanges.trim(RANGES_BYTES_MAX);
        return parts;
    }

    /**
     * Forgets a range, or its start, if it has so few tombstones that stepping over them is cheaper than skipping them.
     * Returns whether it has removed anything.
     */
    private boolean dropIfShort(TombstoneRanges.Range tombstones) throws RocksDBException {
        synchronized (this) {
            if (!tombstoneRanges.has(tombstones)) {
                return false;
            }
        }
        ScanBatch batch = ScanBatch.read(db, family, latest, tombstones.keys(), 1, true);
        if (!batch.rows().isEmpty()) {
            // These are later puts of the same write. Many deleted rows may lie behind them.
            batch = ScanBatch.read(db, family, latest, tombstones.keys(), Integer.MAX_VALUE, true);
        } else if (batch.end() == ScanBatch.End.AT_SKIP_LIMIT) {
            return false;
        }
        synchronized (this) {
            tombstoneRanges.remove(tombstones);
            if (batch.end() != ScanBatch.End.OF_RANGE) {
                tombstoneRanges.add(batch.rest(tombstones.keys()), tombstones.since(), snapshots);
            }
        }
        return true;
    }

    synchronized void forgetTombstoneRanges() {
        List.copyOf(tombstoneRanges.all()).forEach(tombstoneRanges::remove);
    }

    /** Returns the tombstone ranges for {@link #restoreTombstoneRanges}; no bytes if there are none. */
    synchronized byte[] encodeTombstoneRanges() {
        var out = new Fields();
        tombstoneRanges.all().forEach(tombstones -> tombstones.keys().writeTo(out));
        return out.toArray();
    }

    void restoreTombstoneRanges(byte[] encoded) {
        for (ByteBuffer in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
            addTombstoneRange(KeyRange.read(in));
        }
    }
}
