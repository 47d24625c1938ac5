// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything that a storage contains when it is opened: first RocksDB, then the records of the journal in the
 * order of their sequence numbers. Checks that nothing is damaged or missing.
 */
final class Recovery {
    private static final int READ_BYTES = 4 << 20;

    private final Path directory;
    private final Identity identity;
    private final Database database;
    private final LogTable table;
    private final SegmentReader reader = new SegmentReader(READ_BYTES);

    Recovery(Path directory, Identity identity, Database database, LogTable table) {
        this.directory = directory;
        this.identity = identity;
        this.database = database;
        this.table = table;
    }

    /**
     * The journal after all checks.
     *
     * @param segments the segments that contain needed records or copies of them, in order
     * @param last the last record, or null if there is none, for example in a new storage
     * @param sequence the sequence number of the last record, or of the first one if there is none
     */
    record Found(List<Segment> segments, @Nullable JournalRecord last, long sequence) {
        /** Returns an incarnation that no record has, so that the order of the copies of a record is known. */
        long nextIncarnation(Identity stored) {
            return 1 + Math.max(stored.incarnation(), last == null ? 0 : last.incarnation());
        }
    }

    /**
     * Reads the database and these segments. The last record is not applied yet, because it may be only in a cache, see
     * {@link Journal#repeat}.
     *
     * @param acknowledged the sequence number that the journal must reach
     */
    Found read(List<Segment> segments, long acknowledged) throws IOException {
        StorageRecord stored = storageRecord();
        new DatabaseReading(database, table).run();
        List<JournalRecord> records = records(segments, stored.from());
        check(records, stored, Math.max(acknowledged, stored.sequence()));
        LinkedHashSet<Segment> needed = new LinkedHashSet<>();
        JournalRecord last = null;

        for (JournalRecord record : records) {
            if (last != null && last.sequence() != record.sequence()) {
                table.apply(last.sequence(), last.changes(last.content(reader)));
            }
            if (last == null || last.segment() != record.segment()) {
                // A segment that is used again may still contain an old copy of a repeated record. Its place in the
                // order is that of its newest records.
                needed.remove(record.segment());
                needed.add(record.segment());
                record.segment().setFirstSequence(record.sequence());
            }
            last = record;
        }
        return new Found(List.copyOf(needed), last, last == null ? stored.from() : last.sequence());
    }

    private StorageRecord storageRecord() throws IOException {
        byte[] found = database.get(StorageRecord.key());
        if (found == null) {
            throw new UnusableStorageException(directory, "its log has lost the storage record");
        }
        StorageRecord record = StorageRecord.decode(found);
        if (record.storageId() != identity.storageId()) {
            throw new UnusableStorageException(
                    directory,
                    "expected the log of storage " + Long.toHexString(identity.storageId()) + ", found that of "
                            + Long.toHexString(record.storageId()));
        }
        return record;
    }

    /**
     * Returns the valid records in the order of their sequence numbers. The copies of a repeated record are in the order
     * in which they were written. The last one counts, but may be only in a cache.
     */
    private List<JournalRecord> records(List<Segment> segments, long from) throws IOException {
        List<JournalRecord> records = new ArrayList<>();
        for (Segment segment : segments) {
            records.addAll(JournalRecord.find(reader, segment, identity.storageId(), from));
        }
        records.sort(Comparator.comparingLong(JournalRecord::sequence).thenComparing(JournalRecord::incarnation));
        return records;
    }

    /**
     * A write begins only after the previous one is on disk. So a power failure damages at most the last record, which
     * was not acknowledged. It is then missing here. Any other missing record was lost later.
     */
    private void check(List<JournalRecord> records, StorageRecord stored, long acknowledged)
            throws UnusableStorageException {
        long expected = stored.from();
        long incarnation = 0;
        for (JournalRecord record : records) {
            if (record.sequence() > expected) {
                throw new UnusableStorageException(
                        directory,
                        "its journal has lost the records from " + expected + " to " + (record.sequence() - 1));
            }
            expected = record.sequence() + 1;
            incarnation = Math.max(incarnation, record.incarnation());
        }
        long ahead = incarnation - identity.incarnation();
        if (!records.isEmpty() && (ahead < 0 || (ahead > 1 && wasUsedAfterIdentity(records)))) {
            throw new UnusableStorageException(
                    directory,
                    "expected the log of incarnation " + identity.incarnation() + ", found that of " + incarnation
                            + ": one of them is an older copy");
        }
        if (expected <= acknowledged) {
            throw new UnusableStorageException(
                    directory,
                    "its log has lost acknowledged writes: it ends at " + (expected - 1) + ", expected at least "
                            + acknowledged);
        }
    }

    /** Starts that were interrupted before they wrote the identity leave only copies of one record. */
    private boolean wasUsedAfterIdentity(List<JournalRecord> records) {
        long last = records.get(records.size() - 1).sequence();
        return records.stream()
                .anyMatch(record -> record.incarnation() > identity.incarnation() && record.sequence() < last);
    }
}
