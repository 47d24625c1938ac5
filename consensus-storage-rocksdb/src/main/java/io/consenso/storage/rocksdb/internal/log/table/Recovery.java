// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.format.StorageRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalSalvage;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan;
import io.consenso.storage.rocksdb.internal.log.journal.JournalScan.Extent;
import io.consenso.storage.rocksdb.internal.log.journal.RecordChain;
import io.consenso.storage.rocksdb.internal.log.journal.RecoveredJournal;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads everything that a storage contains when it is opened: first RocksDB, then the records of the journal in the
 * order of their sequence numbers. Checks that nothing is damaged or missing. Writes nothing.
 *
 * <p>The storage also opens if a damaged block of a table has only entries, and reports them for a repair.
 */
public final class Recovery {
    private static final int READ_BYTES = 256 << 10;

    /** The header of a torn record is damaged if it claims that more starts than this were interrupted in a row. */
    private static final int INTERRUPTED_STARTS_MAX = 1 << 16;

    private final Path directory;
    private final Identity identity;
    private final LogDatabase database;
    private final LogTable table;
    private final SegmentReader reader = new SegmentReader(READ_BYTES);

    public Recovery(Path directory, Identity identity, LogDatabase database, LogTable table) {
        this.directory = directory;
        this.identity = identity;
        this.database = database;
        this.table = table;
    }

    /**
     * Reads the database and these segments. The last record is not applied yet, because it may be only in a cache, see
     * {@code Journal.repeat}.
     *
     * @param acknowledged the sequence number that the journal must reach
     */
    public RecoveredJournal read(List<Segment> segments, long acknowledged) throws IOException {
        StorageRecord stored = storageRecord();
        new DatabaseLoader(database, table).run();
        JournalScan scan = JournalScan.of(reader, segments, identity.storageId(), stored.from());
        long durable = Math.max(acknowledged, stored.sequence());
        RecordChain valid = RecordChain.of(scan.extents(), stored.from(), identity.incarnation());
        JournalSalvage.run(reader, scan, valid, durable, identity.incarnation());
        RecordChain chain = RecordChain.of(scan.extents(), stored.from(), identity.incarnation());
        check(scan.extents(), chain, durable);
        List<Segment> needed = order(scan.extents(), chain, stored.from());
        JournalRecord last = replay(chain);
        return new RecoveredJournal(
                needed, last, last == null ? stored.from() : last.sequence(), highestIncarnation(scan), scan.extents());
    }

    private StorageRecord storageRecord() throws IOException {
        byte[] found = database.get(StorageRecord.key());
        if (found == null) {
            throw Refusals.damaged(directory, "its log has lost the storage record");
        }
        StorageRecord record = StorageRecord.decode(found);
        if (record.storageId() != identity.storageId()) {
            throw Refusals.damaged(
                    directory,
                    "expected the log of storage " + Long.toHexString(identity.storageId()) + ", found that of "
                            + Long.toHexString(record.storageId()));
        }
        return record;
    }

    /**
     * A write begins only after the previous one is on disk. So a power failure damages at most the last record, which
     * was not acknowledged. It is then missing here. Any other missing record was lost later.
     */
    private void check(List<Extent> all, RecordChain chain, long acknowledged) throws UnusableStorageException {
        if (!chain.gaps().isEmpty()) {
            RecordChain.Gap gap = chain.gaps().getFirst();
            throw Refusals.damaged(
                    directory, "its journal has lost the records from " + gap.first() + " to " + gap.last());
        }
        long incarnation = highestIncarnation(all);
        long ahead = incarnation - identity.incarnation();
        if (!all.isEmpty() && (ahead < 0 || (ahead > 1 && wasUsedAfterIdentity(all)))) {
            throw Refusals.damaged(
                    directory,
                    "expected the log of incarnation " + identity.incarnation() + ", found that of " + incarnation
                            + ": one of them is an older copy");
        }
        if (chain.last() < acknowledged) {
            throw Refusals.damaged(
                    directory,
                    "its log has lost acknowledged writes: it ends at " + chain.last() + ", expected at least "
                            + acknowledged);
        }
    }

    /** A start that was interrupted before it wrote the identity has written only one record. */
    private boolean wasUsedAfterIdentity(List<Extent> all) {
        Set<Long> seen = new HashSet<>();
        return all.stream()
                .filter(extent -> extent.incarnation() > identity.incarnation())
                .anyMatch(extent -> !extent.first().equals(extent.last()) || !seen.add(extent.incarnation()));
    }

    private static long highestIncarnation(List<Extent> all) {
        return all.stream().mapToLong(Extent::incarnation).max().orElse(0);
    }

    private long highestIncarnation(JournalScan scan) {
        long valid = Math.max(identity.incarnation(), highestIncarnation(scan.extents()));
        return scan.invalid().stream()
                .mapToLong(JournalRecord::incarnation)
                .filter(torn -> torn <= valid + INTERRUPTED_STARTS_MAX)
                .reduce(valid, Math::max);
    }

    /**
     * Returns the segments in the order in which they may be used again. Only the chain decides it. Segments with other
     * copies come first. They are kept, because the last record of the chain may be only in a cache.
     */
    private List<Segment> order(List<Extent> all, RecordChain chain, long from) throws UnusableStorageException {
        Set<Segment> chained = new LinkedHashSet<>();
        JournalRecord previous = null;
        for (RecordChain.Link link : chain.links()) {
            JournalRecord first = link.first();
            if (chained.add(first.segment())) {
                first.segment().setFirstSequence(first.sequence());
            } else if (previous == null || previous.segment() != first.segment() || previous.at() > first.at()) {
                // Only an old copy is left, in a file that is being overwritten.
                throw Refusals.damaged(directory, "its journal has lost the records before " + first.sequence());
            }
            previous = first;
        }
        Set<Segment> ordered = new LinkedHashSet<>();
        for (Extent extent : all) {
            if (!chained.contains(extent.segment()) && ordered.add(extent.segment())) {
                extent.segment().setFirstSequence(from);
            }
        }
        ordered.addAll(chained);
        return List.copyOf(ordered);
    }

    /** Applies all records except the last one, and returns that. */
    private @Nullable JournalRecord replay(RecordChain chain) throws IOException {
        for (RecordChain.Link link : chain.links()) {
            JournalRecord record = link.first();
            while (record.sequence() < link.last()) {
                apply(record);
                record = record.next(reader, identity.storageId());
            }
            if (record.sequence() == chain.last()) {
                return record;
            }
            apply(record);
        }
        return null;
    }

    private void apply(JournalRecord record) throws IOException {
        table.apply(record.sequence(), record.changes(record.content(reader)));
    }
}
