// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.ForeignText;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.log.directory.DirectoryRights;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.journal.GroupChange;
import io.consenso.storage.rocksdb.internal.log.journal.Journal;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;

/**
 * The first writes of a storage, after all checks: the new incarnation goes to the journal, then to the identity file.
 * They work on a full disk, with the space that the storage has allocated earlier.
 *
 * <p>The last record is written again. Until the new copy is on disk, no file with an older copy is deleted or reused.
 * On a full disk, the copy may not fit. If the record is known to be on disk, an empty record follows it instead. The
 * block for {@code STORAGE} then comes from the end of an unused journal file, and {@code STORAGE.tmp} keeps one for
 * the next start.
 */
public record IncarnationStart(
        Path directory, StorageOpener.Opened opened, SpaceBudget budget, SegmentPool pool, Journal journal) {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    /** More than a block of any file system. */
    private static final long IDENTITY_BYTES = 128 << 10;

    public void run(Identity next) throws IOException {
        try {
            writeJournal();
        } catch (StorageFullException e) {
            throw new UnusableStorageException(
                    UnusableStorageException.Kind.FULL, directory, String.valueOf(e.getMessage()), e);
        }
        opened.mark().put(journal.sequence());
        opened.mark().sync();
        writeIdentity(next);
        if (!budget.allows(SpaceBudget.Use.CLEANUP, 0)) {
            keepBlockForNextStart();
        }
        // The stamp covers the time at which the attributes of STORAGE last changed, so it comes last.
        DirectoryRights.restrict(directory);
        opened.mark().stamp();
    }

    private void writeJournal() throws IOException {
        try {
            List<GroupChange> repeated = journal.repeat();
            opened.table().apply(journal.sequence(), repeated);
        } catch (StorageFullException e) {
            JournalRecord last = opened.journal().last();
            if (last == null || !isOnDisk(last)) {
                throw e;
            }
            StorageOpener.applyLast(opened.journal(), opened.table());
            journal.skipRepeat();
            opened.table().apply(journal.sequence(), List.of());
        }
    }

    /** A copy from an interrupted start may be only in a cache, even if the record was acknowledged. */
    private boolean isOnDisk(JournalRecord record) {
        return record.sequence() <= opened.mark().sequence()
                && record.incarnation() == opened.identity().incarnation();
    }

    private void writeIdentity(Identity next) throws IOException {
        try {
            next.write(directory);
        } catch (IOException e) {
            if (Diagnosis.kind(e) != UnusableStorageException.Kind.FULL) {
                throw e;
            }
            if (!pool.shortenSpare(IDENTITY_BYTES, IDENTITY_BYTES)) {
                opened.database().deleteDiagnosticFiles();
            }
            next.write(directory);
        }
    }

    /** Takes the block of the replaced identity file before another program does. The next start overwrites this file. */
    private void keepBlockForNextStart() {
        try {
            Files.write(directory.resolve("STORAGE.tmp"), new byte[1]);
        } catch (IOException e) {
            LOG.debug("{}: no block is left for the next start", budget, e);
        }
    }
}
