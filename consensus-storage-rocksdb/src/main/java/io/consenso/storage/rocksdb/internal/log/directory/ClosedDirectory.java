// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.OwnerFiles;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Diagnosis;
import io.consenso.storage.rocksdb.internal.file.MissingFiles;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/** What tools do with the directory of a node that is not running. */
public final class ClosedDirectory {
    /** The name of a folder that only the operator may delete, before the time. */
    public static final String DAMAGED = "damaged-";

    /** The files and directories that hold the data. */
    private static final List<String> PARTS = List.of("STORAGE", "log", "snapshots", "MARK");

    private ClosedDirectory() {}

    /** Returns the identity of a directory that needs no migration. */
    public static Identity identity(Path directory) throws IOException {
        requireStorage(directory);
        Identity found = Identity.read(directory)
                .orElseThrow(() -> Refusals.damaged(directory, "its identity file STORAGE is missing"));
        requireMigrated(directory, found);
        return found;
    }

    /** Throws unless the directory has been a storage. It may be damaged. */
    public static void requireStorage(Path directory) throws IOException {
        if (MissingFiles.isMissing(directory)
                || !Files.isDirectory(directory)
                || (MissingFiles.isMissing(directory.resolve("STORAGE"))
                        && MissingFiles.isMissing(directory.resolve("MARK")))) {
            throw Refusals.of(Kind.NO_STORAGE, directory, "it is not the directory of a node");
        }
    }

    private static void requireMigrated(Path directory, Identity found) throws UnusableStorageException {
        if (found.format() < Identity.FORMAT) {
            throw Refusals.of(Kind.NEEDS_MIGRATION, directory, "it has format " + found.format());
        }
    }

    /** See {@code RocksStorage.requireClosed}. */
    public static void require(Path directory) throws IOException {
        try {
            requireStorage(directory);
            DirectoryLock.acquireForReading(directory).close();
            identity(directory);
        } catch (IOException e) {
            if (!Diagnosis.isDamage(e)) {
                throw Refusals.of(directory, e);
            }
        }
    }

    /** See {@code RocksStorage.moveAside}. */
    @SuppressWarnings("try") // the lock is only held
    public static Path moveAside(Path directory) throws IOException {
        try (DirectoryLock _ = DirectoryLock.acquire(directory)) {
            requireOneFileSystem(directory);
            Path aside = createAside(directory, DAMAGED);
            for (String name : PARTS) {
                if (Files.exists(directory.resolve(name), LinkOption.NOFOLLOW_LINKS)) {
                    // While MARK is the last to go, a crash leaves a directory that is refused.
                    DurableFiles.rename(directory.resolve(name), aside.resolve(name));
                    DurableFiles.syncDirectory(directory);
                }
            }
            return aside;
        }
    }

    /** A mount point cannot be renamed, and a directory that is moved only in part is worse than before. */
    private static void requireOneFileSystem(Path directory) throws IOException {
        for (String name : PARTS) {
            Path part = directory.resolve(name);
            if (Files.isDirectory(part, LinkOption.NOFOLLOW_LINKS)
                    && !Files.getFileStore(part).equals(Files.getFileStore(directory))) {
                throw new IOException(part + " is a mount point, so nothing was moved; move all data away yourself");
            }
        }
    }

    /** Creates a new subdirectory for data that is moved aside. */
    public static Path createAside(Path directory, String prefix) throws IOException {
        Path aside = OwnerFiles.createDirectory(directory.resolve(prefix + System.currentTimeMillis()));
        DurableFiles.syncDirectory(directory);
        return aside;
    }
}
