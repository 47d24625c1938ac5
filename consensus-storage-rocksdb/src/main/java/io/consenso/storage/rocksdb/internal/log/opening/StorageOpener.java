// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.opening;

import io.consenso.PeerId;
import io.consenso.spi.Storage;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.RecordFile;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.directory.DirectoryLock;
import io.consenso.storage.rocksdb.internal.log.directory.HighWaterMark;
import io.consenso.storage.rocksdb.internal.log.directory.Identity;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import io.consenso.storage.rocksdb.internal.log.format.StorageRecord;
import io.consenso.storage.rocksdb.internal.log.journal.JournalRecord;
import io.consenso.storage.rocksdb.internal.log.journal.RecoveredJournal;
import io.consenso.storage.rocksdb.internal.log.journal.Segment;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentPool;
import io.consenso.storage.rocksdb.internal.log.journal.SegmentReader;
import io.consenso.storage.rocksdb.internal.log.table.DatabaseRebuild;
import io.consenso.storage.rocksdb.internal.log.table.LogDatabase;
import io.consenso.storage.rocksdb.internal.log.table.LogTable;
import io.consenso.storage.rocksdb.internal.log.table.Recovery;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.migration.Migration;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Identifies or creates a storage directory. The order of the steps makes a crash at any point harmless:
 *
 * <ol>
 *   <li>A new directory first gets its identity with incarnation 0, then its mark, then its log. While the incarnation
 *       is 0, nothing was acknowledged, and the next opening starts from the beginning.
 *   <li>The next incarnation is written to the journal first, then to the identity file. So the journal may be
 *       ahead, never behind.
 *   <li>Everything that exists is checked before anything is written.
 * </ol>
 *
 * <p>On a full disk, RocksDB is opened only for reading until the first checkpoint. If the stamp in the mark does not
 * match, all files and directories are synced, and the journal's blocks of zeros are written again, because they may be
 * holes.
 */
public final class StorageOpener {
    private final Path directory;
    private final Path log;
    private final PeerId self;
    private final RocksOptions options;

    public StorageOpener(Path directory, PeerId self, RocksOptions options) {
        this.directory = directory;
        this.self = self;
        this.options = options;
        log = directory.resolve("log");
    }

    /** What the directory contains, after all checks. */
    public record Opened(
            Identity identity,
            HighWaterMark mark,
            LogDatabase database,
            LogTable table,
            List<Segment> segments,
            RecoveredJournal journal) {
        /** Throws if an entry is damaged. Applies the last record, which may have deleted such an entry. */
        public void requireIntactEntries(Path directory) throws IOException {
            applyLast(journal, table);
            for (RocksLog log : table.logs()) {
                Optional<DamagedEntries> damaged = log.damage();
                if (damaged.isPresent()) {
                    throw Refusals.damaged(directory, damaged.get().describe(log.group()));
                }
            }
        }
    }

    /** Creates the storage that a migration copies the data to. */
    public interface EmptyStorage {
        Storage create(Path directory, Identity identity, RocksOptions options) throws IOException;
    }

    /** Locks the directory, and reads and checks its log. Adds what must be closed to the resources. */
    public Opened open(Resources resources, EmptyStorage target) throws IOException {
        try {
            NativeLibrary.require(directory);
            resources.add(DirectoryLock.acquire(directory));
            requireLinkTargets();
            Identity found = identify(target);
            HighWaterMark mark = resources.add(HighWaterMark.open(directory, found.storageId()));
            LogDatabase database = resources.add(openDatabase(found));
            LogTable table = new LogTable(database);
            List<Segment> segments = SegmentPool.list(journal());
            requireWritable(segments);
            RecoveredJournal journal = new Recovery(directory, found, database, table).read(segments, mark.sequence());
            if (options.fsync()) {
                StartupSync.sync(directory, segments, journal, mark);
            }
            return new Opened(found, mark, database, table, segments, journal);
        } catch (ClosedByInterruptException e) {
            throw e;
        } catch (IOException e) {
            throw Refusals.of(directory, e);
        }
    }

    /**
     * Reads and checks the log as {@link #open} does, but changes no file. Call this with the directory's lock held. Adds
     * what must be closed to the resources.
     */
    public LogTable read(Identity identity, Resources resources) throws IOException {
        requireLinkTargets();
        if (identity.incarnation() == 0) {
            FirstStart.requireUnfinished(directory, journal(), identity);
            throw Refusals.of(Kind.NO_STORAGE, directory, "no node has completed a start with it");
        }
        if (new Migration(directory, identity.storageId()).isUnfinished()) {
            throw Refusals.of(Kind.NEEDS_MIGRATION, directory, "its migration was interrupted");
        }
        long acknowledged = HighWaterMark.read(directory, identity.storageId());
        LogDatabase database = resources.add(readDatabase(directory));
        LogTable table = new LogTable(database);
        List<Segment> segments = MissingFiles.isMissing(journal()) ? List.of() : SegmentPool.list(journal());
        applyLast(new Recovery(directory, identity, database, table).read(segments, acknowledged), table);
        return table;
    }

    /** Applies the last record in its old place. Applying it again has the same result. */
    static void applyLast(RecoveredJournal journal, LogTable table) throws IOException {
        JournalRecord last = journal.last();
        if (last != null) {
            table.apply(last.sequence(), last.changes(last.content(new SegmentReader(0))));
        }
    }

    /** The data behind a link without a target is not lost if its volume is only not mounted. */
    private void requireLinkTargets() throws IOException {
        for (Path part : List.of(log, journal(), rocks(directory), directory.resolve("snapshots"))) {
            if (Files.isSymbolicLink(part) && MissingFiles.isMissing(part)) {
                throw Refusals.of(Kind.NO_STORAGE, directory, "the target of the link " + part + " does not exist");
            }
        }
    }

    /** A spare file of another user would halt the node much later, when the journal reaches it. */
    private static void requireWritable(List<Segment> segments) throws IOException {
        for (Segment segment : segments) {
            segment.path().getFileSystem().provider().checkAccess(segment.path(), AccessMode.WRITE);
        }
    }

    /**
     * Reads and checks the directory's identity, or creates it. Migrates a directory of an older format. Call this with
     * the directory's lock held.
     */
    private Identity identify(EmptyStorage target) throws IOException {
        Optional<Identity> found = Identity.read(directory);
        // A killed process may have left an identity file whose name is not durable.
        DurableFiles.syncDirectory(directory);
        if (found.isEmpty()) {
            return create();
        }
        Identity identity = found.get();
        check("cluster", options.cluster(), identity.clusterId());
        check("peer", self.value(), identity.self().value());
        if (identity.incarnation() == 0) {
            FirstStart.requireUnfinished(directory, journal(), identity);
            return startOver(identity);
        }
        Migration migration = new Migration(directory, identity.storageId());
        if (identity.format() < Identity.FORMAT) {
            migrate(migration, identity, target);
        }
        migration.finish();
        return identity.withIncarnation(identity.incarnation());
    }

    private void migrate(Migration migration, Identity old, EmptyStorage target) throws UnusableStorageException {
        RocksOptions durable = options.toBuilder().fsync(true).build();
        try {
            migration.run(old.incarnation(), copy -> target.create(copy, old, durable));
        } catch (IOException e) {
            throw Refusals.of(directory, e);
        }
    }

    private void check(String what, String expected, String found) throws UnusableStorageException {
        if (!expected.equals(found)) {
            throw Refusals.of(
                    Kind.WRONG_IDENTITY,
                    directory,
                    "expected that of " + what + " '" + expected + "', found that of '" + found + "'");
        }
    }

    private Identity create() throws IOException {
        for (String leftover : new String[] {"log", "snapshots", "MARK"}) {
            if (Files.exists(directory.resolve(leftover))) {
                throw Refusals.damaged(
                        directory, "its identity file STORAGE is missing although '" + leftover + "' exists");
            }
        }
        long storageId = new SecureRandom().nextLong();
        Identity identity = new Identity(options.cluster(), self, storageId, 0);
        identity.write(directory);
        return startOver(identity);
    }

    private Identity startOver(Identity identity) throws IOException {
        DurableFiles.deleteTree(log);
        DurableFiles.deleteTree(directory.resolve("snapshots"));
        HighWaterMark.create(directory, identity.storageId());
        return identity;
    }

    /** Returns the directory of the journal. */
    public Path journal() {
        return log.resolve("journal");
    }

    private static Path rocks(Path directory) {
        return directory.resolve("log").resolve("rocksdb");
    }

    /** Opens the database, or creates it if the incarnation is 0. */
    private LogDatabase openDatabase(Identity identity) throws IOException {
        boolean isNew = identity.incarnation() == 0;
        if (!isNew) {
            DatabaseRebuild.finish(rocks(directory));
            requireManifest(directory);
        }
        DurableFiles.createDirectories(rocks(directory));
        DurableFiles.createDirectories(journal());
        try {
            LogDatabase database = LogDatabase.open(rocks(directory), options, isNew);
            if (isNew) {
                begin(database, identity);
            }
            return database;
        } catch (RocksDBException e) {
            throw refused(directory, e);
        }
    }

    /** Opens the database for reading. */
    static LogDatabase readDatabase(Path directory) throws IOException {
        NativeLibrary.require(directory);
        requireManifest(directory);
        try {
            return LogDatabase.openReadOnly(DatabaseRebuild.locate(rocks(directory)), RocksOptions.defaults());
        } catch (RocksDBException e) {
            throw refused(directory, e);
        }
    }

    private static void requireManifest(Path directory) throws IOException {
        Path rocks = DatabaseRebuild.locate(rocks(directory));
        if (MissingFiles.isMissing(rocks.resolve("CURRENT"))) {
            throw Refusals.damaged(directory, "its log is missing, although the storage has been in use");
        }
        if (RecordFile.manifest(rocks).filter(found -> !found.hangsRocksDb()).isEmpty()) {
            throw Refusals.damaged(directory, "the manifest of RocksDB is damaged or missing");
        }
    }

    private static UnusableStorageException refused(Path directory, RocksDBException e) {
        return new UnusableStorageException(
                Diagnosis.kind(e), directory, "RocksDB refuses its log: " + e.getMessage(), e);
    }

    private static void begin(LogDatabase database, Identity identity) throws IOException, RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(StorageRecord.key(), new StorageRecord(identity.storageId(), 1, 0).encode());
            database.write(batch);
        } catch (Throwable t) {
            database.close();
            throw t;
        }
    }
}
