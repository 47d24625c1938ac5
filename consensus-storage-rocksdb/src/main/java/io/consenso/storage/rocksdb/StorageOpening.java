// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.PeerId;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.migration.Migration;
import java.io.IOException;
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
 */
final class StorageOpening {
    private final Path directory;
    private final Path log;
    private final PeerId self;
    private final RocksOptions options;

    StorageOpening(Path directory, PeerId self, RocksOptions options) {
        this.directory = directory;
        this.self = self;
        this.options = options;
        log = directory.resolve("log");
    }

    /** What the directory contains, after all checks. */
    record Opened(
            Identity identity,
            Mark mark,
            Database database,
            LogTable table,
            List<Segment> segments,
            Recovery.Found journal) {}

    /** Locks the directory, and reads and checks its log. Adds what must be closed to the resources. */
    Opened open(Resources resources) throws IOException {
        resources.add(DirectoryLock.acquire(directory));
        Identity found = identify();
        Mark mark = Mark.open(directory, found.storageId());
        Database database = resources.add(openDatabase(found));
        LogTable table = new LogTable(database);
        List<Segment> segments = SegmentPool.list(journal());
        Recovery recovery = new Recovery(directory, found, database, table);
        return new Opened(found, mark, database, table, segments, recover(recovery, segments, mark));
    }

    private Recovery.Found recover(Recovery recovery, List<Segment> segments, Mark mark) throws IOException {
        try {
            return recovery.read(segments, mark.sequence());
        } catch (IOException e) {
            throw UnusableStorageException.of(directory, e);
        }
    }

    /**
     * Reads and checks the directory's identity, or creates it. Migrates a directory of an older format. Call this with
     * the directory's lock held.
     */
    private Identity identify() throws IOException {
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
            return startOver(identity);
        }
        Migration migration = new Migration(directory, identity.storageId());
        if (identity.format() < Identity.FORMAT) {
            migrate(migration, identity);
        }
        migration.finish();
        return identity.withIncarnation(identity.incarnation());
    }

    private void migrate(Migration migration, Identity old) throws UnusableStorageException {
        NativeLibrary.load();
        RocksOptions durable = options.toBuilder().fsync(true).build();
        try {
            migration.run(old.incarnation(), copy -> RocksStorage.create(copy, old, durable));
        } catch (IOException e) {
            throw UnusableStorageException.of(directory, e);
        }
    }

    private void check(String what, String expected, String found) throws UnusableStorageException {
        if (!expected.equals(found)) {
            throw new UnusableStorageException(
                    Kind.WRONG_IDENTITY,
                    directory,
                    "expected that of " + what + " '" + expected + "', found that of '" + found + "'");
        }
    }

    private Identity create() throws IOException {
        for (String leftover : new String[] {"log", "snapshots", "MARK"}) {
            if (Files.exists(directory.resolve(leftover))) {
                throw new UnusableStorageException(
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
        Mark.create(directory, identity.storageId());
        return identity;
    }

    /** Returns the directory of the journal. */
    Path journal() {
        return log.resolve("journal");
    }

    /** Opens the database, or creates it if the incarnation is 0. */
    private Database openDatabase(Identity identity) throws IOException {
        boolean isNew = identity.incarnation() == 0;
        Path rocks = log.resolve("rocksdb");
        if (!isNew && !Files.exists(rocks.resolve("CURRENT"))) {
            throw new UnusableStorageException(directory, "its log is missing, although the storage has been in use");
        }
        DurableFiles.createDirectories(rocks);
        DurableFiles.createDirectories(journal());
        if (!isNew
                && RecordFile.manifest(rocks).filter(RecordFile::hangsRocksDb).isPresent()) {
            throw new UnusableStorageException(directory, "the manifest of RocksDB is damaged");
        }
        try {
            Database database = Database.open(rocks, options, isNew);
            if (isNew) {
                begin(database, identity);
            }
            return database;
        } catch (RocksDBException e) {
            throw new UnusableStorageException(
                    Diagnosis.kind(e), directory, "RocksDB refuses its log: " + e.getMessage(), e);
        }
    }

    private static void begin(Database database, Identity identity) throws IOException, RocksDBException {
        try (WriteBatch batch = new WriteBatch()) {
            batch.put(StorageRecord.key(), new StorageRecord(identity.storageId(), 1, 0).encode());
            database.write(batch);
        } catch (Throwable t) {
            database.close();
            throw t;
        }
    }
}
