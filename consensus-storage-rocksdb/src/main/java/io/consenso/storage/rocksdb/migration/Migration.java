// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import io.consenso.ForeignText;
import io.consenso.Internal;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.slf4j.Logger;

/**
 * Replaces the content of a storage directory of format 1 with a copy in the current format. The caller holds the lock
 * of the directory. After a crash at any point, the directory has one of the two formats, with all its data:
 *
 * <ol>
 *   <li>All groups are copied to a new storage in the subdirectory {@code migration-<storage id>}. The old build can
 *       still use the directory and write to it, so a copy that a crash has left is never continued.
 *   <li>The file {@code STORAGE} of the copy replaces the old one. This rename is the commit: the old build refuses the
 *       directory from now on.
 *   <li>The other parts of the copy replace the old ones, which are deleted last. After a crash, the next opening
 *       continues here.
 * </ol>
 *
 * <p>The copy cuts off a torn write of the old database, checks every checksum and count, and drops an unfinished
 * fetch.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class Migration {
    private static final Logger LOG = ForeignText.logger(Migration.class);

    /** The log is last: until it is in place, a build without this class refuses the directory. */
    private static final List<String> PARTS = List.of("snapshots", "MARK", "log");

    private final Path directory;
    private final long storageId;
    private final Path copy;

    /**
     * Creates the storage that receives the data.
     *
     * @hidden
     */
    @FunctionalInterface
    public interface Target {
        /** Returns an empty storage with the identity of the old one. Its writes must be durable. */
        Storage create(Path directory) throws IOException;
    }

    /** Selects the directory of the storage with this id. */
    public Migration(Path directory, long storageId) {
        this.directory = directory;
        this.storageId = storageId;
        copy = directory.resolve("migration-" + Long.toHexString(storageId));
    }

    /**
     * Copies the data and commits the copy. Call {@link #finish} afterwards.
     *
     * @param incarnation the incarnation in the file {@code STORAGE}
     * @throws IOException if the old data is damaged, or if the disk is full or fails
     */
    @SuppressWarnings("try") // the lock is only held
    public void run(long incarnation, Target target) throws IOException {
        LOG.info(
                "storage {} has format 1; copying it to {}. The old data stays until the copy is complete",
                directory,
                copy.getFileName());
        try (Closeable _ = lockOldDatabase()) {
            copyOrDiscard(incarnation, target);
            DurableFiles.rename(copy.resolve("STORAGE"), directory.resolve("STORAGE"));
        }
    }

    /**
     * Takes RocksDB's own lock, which an opening for reading ignores. A process of the old build may have no other one:
     * it loses the lock of the directory when the application reads or deletes that file.
     */
    private Closeable lockOldDatabase() throws IOException {
        Path file = directory.resolve("log").resolve("LOCK");
        if (!Files.exists(file)) {
            return () -> {};
        }
        FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
        try {
            if (channel.tryLock() == null) {
                throw new MigrationException(Kind.IN_USE, "another process has it open");
            }
            return channel;
        } catch (Throwable t) {
            channel.close();
            throw t;
        }
    }

    private void copyOrDiscard(long incarnation, Target target) throws IOException {
        try {
            requireOneFileSystem();
            DurableFiles.deleteTree(copy);
            copyGroups(incarnation, target);
        } catch (IOException | UncheckedIOException e) {
            IOException failure = new IOException(
                    "it has format 1 and could not be migrated; its data is unchanged: " + e.getMessage(), e);
            discardCopy(failure);
            throw failure;
        }
    }

    /** A rename can neither replace a mount point nor keep the data behind a link on its disk. */
    private void requireOneFileSystem() throws IOException {
        for (String name : PARTS) {
            Path part = directory.resolve(name);
            if (Files.isSymbolicLink(part)
                    || (Files.exists(part) && !Files.getFileStore(part).equals(Files.getFileStore(directory)))) {
                throw new MigrationException(
                        Kind.NEEDS_MIGRATION,
                        "'" + name + "' is a link or a mount point; move its content into the directory "
                                + "for this start");
            }
        }
    }

    private void copyGroups(long incarnation, Target target) throws IOException {
        try (OldLog log = OldLog.open(directory, storageId, incarnation);
                Storage storage = target.create(copy)) {
            for (OldLog.Group group : log.groups()) {
                requireUsable(group.name());
                log.copy(group, storage);
                new OldSnapshots(directory, storageId, group).copyTo(storage.snapshots(group.name()));
                LOG.info(
                        "storage {}: copied group '{}', with its log up to entry {}",
                        directory,
                        group.name(),
                        group.last());
            }
        }
        // Each part must exist in the copy, because finish() takes a missing one as moved.
        DurableFiles.createDirectories(copy.resolve("snapshots"));
    }

    /** No replica could start for this group, and after the commit the old build could not run it either. */
    private static void requireUsable(String group) throws IOException {
        if (group.startsWith(Transport.FROM_CLIENT) || group.startsWith(Transport.TO_CLIENT)) {
            throw new MigrationException(
                    Kind.NEEDS_MIGRATION,
                    "the name of group '" + group + "' is reserved for remote clients; with the old build, "
                            + "copy the state to a group with another name in new directories");
        }
    }

    private void discardCopy(IOException failure) {
        try {
            DurableFiles.deleteTree(copy);
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
    }

    /** Returns whether {@link #finish} has parts to move. Call this if {@code STORAGE} has the current format. */
    public boolean isUnfinished() {
        return PARTS.stream().anyMatch(name -> Files.exists(copy.resolve(name)));
    }

    /**
     * Replaces the old data with a committed copy, if there is one. Call it whenever {@code STORAGE} has the current
     * format and its name is durable.
     */
    public void finish() throws IOException {
        if (!Files.exists(copy)) {
            return;
        }
        for (String name : PARTS) {
            if (Files.exists(copy.resolve(name))) {
                if (Files.exists(directory.resolve(name))) {
                    move(directory.resolve(name), copy.resolve("old-" + name));
                }
                move(copy.resolve(name), directory.resolve(name));
            }
        }
        DurableFiles.deleteTree(copy);
        DurableFiles.syncDirectory(directory);
        LOG.info("storage {} is migrated; a build that writes format 1 cannot open it any more", directory);
    }

    /** Syncs both directories, because {@link #finish} relies on the absence of the old name. */
    private static void move(Path from, Path to) throws IOException {
        DurableFiles.rename(from, to);
        DurableFiles.syncParent(from);
    }
}
