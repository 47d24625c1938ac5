// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.directory;

import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import io.consenso.storage.rocksdb.internal.file.Platform;
import io.consenso.storage.rocksdb.internal.file.Refusals;
import io.consenso.storage.rocksdb.internal.log.file.Resources;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Ensures that only one storage at a time uses a directory. A set in memory excludes other storages of this process,
 * and an {@link OwnerSocket} excludes other processes. The lock on the file {@code LOCK} decides when two processes
 * start together. A reader shares that lock with other readers, and has no socket.
 */
public final class DirectoryLock implements Closeable {
    // The set comes first: POSIX drops a process's lock when it closes any descriptor of the file, even that of a
    // failed attempt.
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final Resources held = new Resources();

    private DirectoryLock(Path directory) {
        this.directory = directory;
    }

    /** Excludes all other users of the directory. */
    public static DirectoryLock acquire(Path directory) throws IOException {
        return acquire(directory, false);
    }

    /** Excludes writers, and creates no file. A directory without the file {@code LOCK} is only checked. */
    public static DirectoryLock acquireForReading(Path directory) throws IOException {
        return acquire(directory, true);
    }

    private static DirectoryLock acquire(Path directory, boolean isReader) throws IOException {
        DirectoryLock lock = new DirectoryLock(directory.toRealPath());
        if (!HELD.add(lock.directory)) {
            throw Refusals.of(Kind.IN_USE, directory, "it is already open in this process");
        }
        boolean acquired = false;
        try {
            // A POSIX lock is not enough: the kernel releases it when any code of its process closes a descriptor of
            // the file. Windows keeps it, and would need a privilege for the link to a socket with a long path.
            boolean needsSocket = Platform.current().hasPosixLocks();
            if (isReader) {
                lock.lockForReading();
                if (needsSocket) {
                    OwnerSocket.requireNone(lock.directory);
                }
            } else {
                lock.lockFile(false, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                if (needsSocket) {
                    lock.held.add(OwnerSocket.open(lock.directory));
                }
            }
            acquired = true;
            return lock;
        } finally {
            if (!acquired) {
                lock.close();
            }
        }
    }

    private void lockForReading() throws IOException {
        if (!Files.notExists(directory.resolve("LOCK"))) {
            lockFile(true, StandardOpenOption.READ);
        }
    }

    private void lockFile(boolean isShared, OpenOption... options) throws IOException {
        FileChannel channel = held.add(FileChannel.open(directory.resolve("LOCK"), options));
        try {
            if (channel.tryLock(0, Long.MAX_VALUE, isShared) == null) {
                throw Refusals.of(Kind.IN_USE, directory, "another process has it open");
            }
        } catch (OverlappingFileLockException e) {
            // Another copy of this class, from another class loader.
            throw new UnusableStorageException(Kind.IN_USE, directory, "it is already open in this process", e);
        }
    }

    @Override
    public void close() throws IOException {
        try {
            held.close();
        } finally {
            HELD.remove(directory);
        }
    }
}
