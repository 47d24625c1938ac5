// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What tools do with the directory of a node that is not running. */
final class ClosedDirectory {
    private ClosedDirectory() {}

    /** Returns the identity of a directory that needs no migration. */
    static Identity identity(Path directory) throws IOException {
        Identity found = Identity.read(directory)
                .orElseThrow(() -> new UnusableStorageException(directory, "its identity file STORAGE is missing"));
        requireMigrated(directory, found);
        return found;
    }

    private static void requireMigrated(Path directory, Identity found) throws UnusableStorageException {
        if (found.format() < Identity.FORMAT) {
            throw new UnusableStorageException(Kind.NEEDS_MIGRATION, directory, "it has format " + found.format());
        }
    }

    /** See {@link RocksStorage#requireClosed}. */
    static void require(Path directory) throws IOException {
        if (!Files.exists(directory.resolve("STORAGE")) && !Files.exists(directory.resolve("MARK"))) {
            throw new UnusableStorageException(Kind.NO_STORAGE, directory, "it is not the directory of a node");
        }
        DirectoryLock.acquire(directory).close();
        Optional<Identity> found;
        try {
            found = Identity.read(directory);
        } catch (UnusableStorageException damaged) {
            return;
        }
        if (found.isPresent()) {
            requireMigrated(directory, found.get());
        }
    }

    /** See {@link RocksStorage#moveAside}. */
    @SuppressWarnings("try") // the lock is only held
    static Path moveAside(Path directory) throws IOException {
        try (DirectoryLock lock = DirectoryLock.acquire(directory)) {
            Path aside = Files.createDirectory(directory.resolve("damaged-" + System.currentTimeMillis()));
            for (String name : List.of("STORAGE", "log", "snapshots", "MARK")) {
                if (Files.exists(directory.resolve(name))) {
                    Files.move(directory.resolve(name), aside.resolve(name));
                }
            }
            return aside;
        }
    }
}
