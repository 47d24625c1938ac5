// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupRecord;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRun;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * What a {@link Checkpoint} changes in RocksDB for one group.
 *
 * @param log the log of the group
 * @param deleted entries that are deleted, because the log was truncated or a failed checkpoint may have left them
 * @param deleteTo entries up to this index are deleted, because the log was compacted; 0 for none
 * @param record the new group record
 * @param runs the entries to add
 * @param stored what RocksDB contains of the group
 * @param entries the entries that RocksDB contains afterwards
 */
record LogMove(
        RocksLog log,
        List<Range> deleted,
        long deleteTo,
        GroupRecord record,
        List<JournalRun> runs,
        StoredEntries stored,
        EpochRuns entries) {
    /** Indexes of entries. */
    record Range(long from, long toExclusive) {}

    /** Returns about how many bytes this adds to RocksDB. */
    long bytes() {
        return runs.stream().mapToLong(JournalRun::bytes).sum();
    }

    /** Reports that the checkpoint is on disk. Call this with the monitor of the table held. */
    void complete() {
        stored.load(record, entries);
    }

    void addTo(WriteBatch batch, SegmentReader reader) throws RocksDBException, IOException {
        int number = log.number();
        for (Range range : deleted) {
            batch.deleteRange(Keys.of(number, range.from()), Keys.of(number, range.toExclusive()));
        }
        if (deleteTo > 0) {
            // This starts at the first entry: dropping files may have removed an older tombstone and exposed the
            // entries that it deleted.
            batch.deleteRange(Keys.of(number, 1), Keys.of(number, deleteTo + 1));
        }
        byte[] key = Keys.of(number, 0);
        batch.put(key, record.encode(key));
        for (JournalRun run : runs) {
            long index = run.first();
            for (byte[] entry : read(run, reader)) {
                // A damaged entry is moved as it is. It must not stop the other groups.
                if (!EntryRecord.isIntact(number, index, ByteBuffer.wrap(entry))) {
                    log.noteDamage(index);
                }
                batch.put(Keys.of(number, index++), entry);
            }
        }
    }

    private List<byte[]> read(JournalRun run, SegmentReader reader) throws IOException {
        List<byte[]> records = new ArrayList<>();
        try {
            records.addAll(run.records(reader, log.group(), run.first()));
        } catch (DamagedRecordException _) {
            // All entries are lost.
        }
        int lost = Math.toIntExact(run.last() - run.first() + 1) - records.size();
        records.addAll(Collections.nCopies(lost, new byte[0]));
        return records;
    }

    /** Frees the disk space of compacted entries. */
    void dropFiles(LogDatabase database) throws IOException {
        if (deleteTo > 0) {
            database.dropFiles(Keys.of(log.number(), 1), Keys.of(log.number(), deleteTo + 1));
        }
    }
}
