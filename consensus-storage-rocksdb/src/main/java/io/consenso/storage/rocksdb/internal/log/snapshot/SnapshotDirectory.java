// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.SnapshotMeta;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.SnapshotNames;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.Logging;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the newest snapshot of a group in a file {@code <index>-<epoch>.snapshot}.
 *
 * <p>A new snapshot replaces the old one, even if a peer is fetching the old one. A replica avoids this: it takes no
 * new snapshot during a fetch, unless the log after the old snapshot is no longer needed.
 */
public final class SnapshotDirectory implements SnapshotStore, Closeable {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    private final Path directory;
    private final SnapshotOwner owner;
    private final LogView log;
    private final SpaceBudget budget;
    private volatile @Nullable StoredSnapshot newest;
    private volatile @Nullable IOException damage;
    private @Nullable SnapshotWriter creating;
    private @Nullable SnapshotWriter fetching;
    private boolean isClosed;

    /**
     * Deletes files that a crash left behind, and finds the newest snapshot.
     *
     * @throws IOException if the directory cannot be read. A damaged snapshot is reported later, by {@link #latest}
     */
    public SnapshotDirectory(Path directory, SnapshotOwner owner, LogView log, SpaceBudget budget) throws IOException {
        this(directory, owner, log, budget, false);
    }

    private SnapshotDirectory(Path directory, SnapshotOwner owner, LogView log, SpaceBudget budget, boolean isClosed)
            throws IOException {
        this.owner = owner;
        this.directory = directory;
        this.log = log;
        this.budget = budget;
        this.isClosed = isClosed;
        if (!MissingFiles.isMissing(directory) && Files.isDirectory(directory)) {
            if (!isClosed) {
                deleteUnfinished();
            }
            load();
            deleteOutdatedFetch();
        }
    }

    /** Finds the newest snapshot, for reading. The result is closed, so it never writes or deletes a file. */
    public static SnapshotDirectory readOnly(Path directory, SnapshotOwner owner, LogView log) throws IOException {
        return new SnapshotDirectory(directory, owner, log, SpaceBudget.of(directory), true);
    }

    private void deleteUnfinished() throws IOException {
        if (Files.exists(installFile())) {
            // The process was killed, and the name of the newest snapshot may not be durable yet.
            DurableFiles.syncParent(installFile());
            Files.delete(installFile());
        }
        Files.deleteIfExists(createFile());
    }

    SnapshotOwner owner() {
        return owner;
    }

    SpaceBudget budget() {
        return budget;
    }

    private Path createFile() {
        return directory.resolve("create.tmp");
    }

    private Path fetchFile() {
        return directory.resolve("fetch.part");
    }

    /**
     * This file exists only while a snapshot is renamed. Without it, each opening would have to sync the directory of
     * every group.
     */
    private Path installFile() {
        return directory.resolve("install.tmp");
    }

    private void load() throws IOException {
        List<Path> paths = SnapshotNames.newestFirst(directory);
        for (int i = 0; i < paths.size() && newest == null; i++) {
            try {
                SnapshotFile file = SnapshotFile.read(owner, paths.get(i));
                StoredSnapshot snapshot = new StoredSnapshot(file);
                if (i < paths.size() - 1) {
                    // An older snapshot exists, so check this one before the older one is deleted.
                    snapshot.verifyOnce();
                }
                accept(snapshot);
            } catch (IOException e) {
                if (damage == null) {
                    damage = e;
                }
            }
        }
        if (newest != null && !isClosed) {
            paths.subList(paths.indexOf(newest.file().path()) + 1, paths.size()).forEach(SnapshotDirectory::delete);
        }
    }

    /**
     * Uses this snapshot if no newer one is damaged. Otherwise uses it only if the log continues from it without a gap.
     */
    private void accept(StoredSnapshot candidate) {
        if (damage == null) {
            newest = candidate;
        } else if (log.floor().index() <= candidate.index()) {
            LOG.warn(
                    "using the older snapshot {}, because the log continues from it: {}",
                    candidate.file().path(),
                    damage.getMessage());
            damage = null;
            newest = candidate;
        }
    }

    @Override
    public Optional<Stored> latest() {
        IOException found = damage;
        if (found != null) {
            throw new UncheckedIOException(found);
        }
        return Optional.ofNullable(newest).map(snapshot -> snapshot.file().stored());
    }

    @Override
    public InputStream open(Stored snapshot) throws IOException {
        StoredSnapshot stored = find(snapshot);
        RandomAccessFile content = stored.open();
        try {
            stored.verify(content);
            content.seek(stored.file().contentAt());
            return new SnapshotContent(content, snapshot.length());
        } catch (Throwable t) {
            content.close();
            throw t;
        }
    }

    @Override
    public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
        Objects.checkFromToIndex(offset, snapshot.length(), snapshot.length());
        StoredSnapshot stored = find(snapshot);
        byte[] piece = new byte[(int) Math.min(bytesMax, snapshot.length() - offset)];
        stored.sending(offset, piece.length);
        stored.verifyOnce();
        try (RandomAccessFile content = stored.open()) {
            content.seek(stored.file().contentAt() + offset);
            content.readFully(piece);
        }
        return Bytes.wrap(piece);
    }

    /** Returns what is known to be damaged in the newest snapshot. */
    public Optional<String> damage() {
        IOException found = damage;
        StoredSnapshot snapshot = newest;
        return Optional.ofNullable(found != null || snapshot == null ? found : snapshot.damage())
                .filter(Diagnosis::isDamage)
                .map(Diagnosis::describe);
    }

    /** Reads the newest snapshot to find damage. Calls {@code pace} after each part. */
    public void check(Runnable pace) throws IOException {
        StoredSnapshot snapshot = newest;
        if (snapshot == null || snapshot.damage() != null) {
            return;
        }
        try {
            snapshot.check(owner, () -> {
                pace.run();
                // An open file keeps its space.
                return snapshot == newest;
            });
        } catch (IOException e) {
            if (isInUse(snapshot) && snapshot.damage() == null) {
                throw e;
            } else if (isInUse(snapshot)) {
                LOG.warn("{}; a new snapshot replaces it", e.getMessage());
            }
        }
    }

    private synchronized boolean isInUse(StoredSnapshot snapshot) {
        return snapshot == newest && !isClosed;
    }

    private synchronized StoredSnapshot find(Stored snapshot) throws IOException {
        if (newest != null && newest.file().stored().equals(snapshot)) {
            return newest;
        }
        throw new NoSuchFileException(directory.toString(), null, "snapshot " + snapshot + " does not exist any more");
    }

    @Override
    public synchronized Writing create(SnapshotMeta meta) throws IOException {
        refuseIfClosed();
        DurableFiles.createDirectories(directory);
        if (creating != null) {
            creating.close();
        }
        creating = SnapshotWriter.create(this, createFile(), meta);
        return creating;
    }

    @Override
    public synchronized Writing fetch(Stored expected) throws IOException {
        refuseIfClosed();
        DurableFiles.createDirectories(directory);
        if (fetching != null) {
            fetching.close();
        }
        fetching = SnapshotWriter.fetch(this, fetchFile(), expected);
        return fetching;
    }

    /** Deletes a partly fetched snapshot if a snapshot at its index or a higher one is complete. */
    synchronized void deleteOutdatedFetch() {
        Path part = fetchFile();
        boolean isUnderWay = fetching != null && !fetching.isDone();
        if (!isClosed && !isUnderWay && newest != null && Files.exists(part) && fetchedIndex(part) <= newest.index()) {
            delete(part);
        }
    }

    private long fetchedIndex(Path part) {
        try (RandomAccessFile file = new RandomAccessFile(part.toFile(), "r")) {
            return SnapshotFile.readHeader(owner, part, file).meta().index();
        } catch (IOException _) {
            // A crash usually truncated the file. The fetch cannot be continued.
            return 0;
        }
    }

    /**
     * Deletes an unfinished file. Does nothing if the directory is closed, because the file may belong to the next
     * storage then.
     */
    synchronized void discard(Path unfinished) throws IOException {
        if (!isClosed) {
            Files.deleteIfExists(unfinished);
        }
    }

    /**
     * Ends unfinished snapshots. Afterwards no file is written or deleted, because another storage may use the
     * directory.
     */
    @Override
    @SuppressWarnings("try") // javac warns about resources that their try block does not use
    public synchronized void close() throws IOException {
        try (SnapshotWriter _ = creating;
                SnapshotWriter _ = fetching) {
            // Both are closed, even if one of them fails to close.
        } finally {
            isClosed = true;
        }
    }

    private void refuseIfClosed() throws IOException {
        if (isClosed) {
            throw new IOException("the storage is closed");
        }
    }

    /**
     * Renames a complete and synced file to its final name. Deletes it instead if a snapshot with a higher index
     * exists, unless that one is damaged and the log continues from this one.
     */
    synchronized void install(Path complete, Stored stored) throws IOException {
        refuseIfClosed();
        SnapshotMeta meta = stored.meta();
        boolean replacesDamaged =
                damage().isPresent() && meta.index() >= log.floor().index();
        if (newest != null && newest.index() > meta.index() && !replacesDamaged) {
            Files.delete(complete);
            return;
        }
        Path path = directory.resolve(SnapshotNames.of(meta));
        // Read the file before the rename: if reading failed afterwards, memory and disk would differ.
        SnapshotFile unnamed = SnapshotFile.read(owner, complete);
        StoredSnapshot installed = new StoredSnapshot(new SnapshotFile(path, unnamed.stored(), unnamed.contentAt()));
        Files.write(installFile(), new byte[0]);
        DurableFiles.rename(complete, path);
        newest = installed;
        damage = null;
        delete(installFile());
        for (Path other : SnapshotNames.newestFirst(directory)) {
            if (!other.equals(path)) {
                delete(other);
            }
        }
        deleteOutdatedFetch();
    }

    /** Deletes the snapshots that a newer one has replaced, durably. Throws if that fails. */
    public synchronized void deleteReplaced() throws IOException {
        refuseIfClosed();
        StoredSnapshot kept = newest;
        if (kept != null) {
            for (Path other : SnapshotNames.newestFirst(directory)) {
                if (!other.equals(kept.file().path())) {
                    Files.deleteIfExists(other);
                }
            }
            DurableFiles.syncDirectory(directory);
        }
    }

    private static void delete(Path path) {
        try {
            Files.deleteIfExists(path);
        } catch (IOException e) {
            LOG.warn(
                    "{} is no longer needed but could not be deleted; the next snapshot tries again: {}",
                    path,
                    e.toString());
        }
    }
}
