// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.log.format.ChecksummedRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import io.consenso.storage.rocksdb.internal.log.format.StorageRecord;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Moves what is still needed of some journal segments to RocksDB, so that they can be used again.
 *
 * <p>Each run is one atomic, durable write to RocksDB. Afterwards RocksDB and the remaining records together contain the
 * same as before: RocksDB has the state of each group at some moment of the run, but only those entries that are not in
 * the remaining segments. To replay a record that is older than this moment has no effect, because whatever it deletes
 * or replaces is not in RocksDB any more.
 *
 * <p>A run that fails changes no log, and may be followed by any other run.
 *
 * <p>A failed checkpoint may or may not be in RocksDB. The next one therefore opens RocksDB again, and also deletes the
 * entries that only the failed one may have added.
 */
public final class Checkpoint implements SegmentPool.Checkpoints {
    private final LogDatabase database;
    private final SpaceBudget budget;
    private final LogTable table;
    private final long storageId;

    public Checkpoint(LogDatabase database, LogTable table, long storageId, SpaceBudget budget) {
        this.budget = budget;
        this.database = database;
        this.table = table;
        this.storageId = storageId;
    }

    @Override
    public int countUnused(List<Segment> segments) {
        Set<Segment> inUse = table.segmentsInUse();
        int count = 0;
        while (count < segments.size() - 1 && !inUse.contains(segments.get(count))) {
            count++;
        }
        return count;
    }

    @Override
    public void run(List<Segment> leaving, long from, SpaceBudget.Use use) throws IOException {
        boolean rebuilds = database.isDamaged();
        try {
            run(leaving, from, use, rebuilds);
        } catch (IOException e) {
            // A compaction that meets a damaged table makes the next write fail.
            if (rebuilds || !database.noteIfDamage(e)) {
                throw e;
            }
            run(leaving, from, use, true);
        }
    }

    private void run(List<Segment> leaving, long from, SpaceBudget.Use use, boolean rebuilds) throws IOException {
        Set<Segment> segments = new HashSet<>(leaving);
        List<LogMove> moves = new ArrayList<>();
        Map<Integer, Bytes> names;
        long sequence;
        synchronized (table) {
            for (RocksLog log : table.logs()) {
                log.move(segments, rebuilds).ifPresent(moves::add);
            }
            names = rebuilds ? table.allNames() : table.changedNames();
            sequence = table.sequence();
        }
        List<Integer> removed = new ArrayList<>();
        long bytes = moves.stream().mapToLong(LogMove::bytes).sum();
        if (rebuilds) {
            for (LogMove move : moves) {
                int group = move.log().number();
                bytes += database.bytes(
                        Keys.of(group, move.record().floor().index() + 1), Keys.of(group, Long.MAX_VALUE));
            }
        }
        // The few entries of elections must find room as long as there is any.
        budget.require(rebuilds || bytes < SpaceBudget.OVERHEAD_BYTES ? SpaceBudget.Use.CLEANUP : use, bytes);
        // The entries of different groups alternate in a segment, so it is read completely.
        SegmentReader reader = new SegmentReader(Integer.MAX_VALUE);
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(StorageRecord.key(), new StorageRecord(storageId, from, sequence).encode());
            for (Map.Entry<Integer, Bytes> name : names.entrySet()) {
                int group = name.getKey();
                byte[] key = Keys.of(Keys.STORAGE, group);
                byte[] stored = name.getValue().toArray();
                batch.put(key, ChecksummedRecord.seal(key, stored));
                if (GroupNames.isRemoved(stored)) {
                    batch.deleteRange(Keys.of(group, 0), Keys.of(group, Long.MAX_VALUE));
                    removed.add(group);
                }
            }
            for (LogMove move : moves) {
                move.addTo(batch, reader);
            }
            if (rebuilds) {
                DatabaseRebuild.run(database, moves, batch);
            } else {
                database.write(batch);
            }
        } catch (RocksDBException e) {
            throw new IOException("moving entries from the journal to RocksDB failed: " + e.getMessage(), e);
        }
        synchronized (table) {
            moves.forEach(LogMove::complete);
            table.namesStored(names);
            table.logs().forEach(log -> log.moved(segments));
        }
        if (rebuilds) {
            return;
        }
        for (int group : removed) {
            database.dropFiles(Keys.of(group, 0), Keys.of(group, Long.MAX_VALUE));
        }
        for (LogMove move : moves) {
            move.dropFiles(database);
        }
    }
}
