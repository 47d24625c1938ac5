// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.storage.rocksdb.UnusableStorageException.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Ensures that only one storage at a time uses a directory. A set in memory excludes other storages of this process,
 * and an {@link OwnerSocket} excludes other processes. The lock on the file {@code LOCK} decides when two processes
 * start together.
 */
final class DirectoryLock implements Closeable {
    // The set comes first: POSIX drops a process's lock when it closes any descriptor of the file, even that of a
    // failed attempt.
    private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

    private final Path directory;
    private final FileChannel channel;
    private final OwnerSocket socket;

    private DirectoryLock(Path directory, FileChannel channel, OwnerSocket socket) {
        this.directory = directory;
        this.channel = channel;
        this.socket = socket;
    }

    static DirectoryLock acquire(Path directory) throws IOException {
        Path real = directory.toRealPath();
        if (!HELD.add(real)) {
            throw new UnusableStorageException(Kind.IN_USE, directory, "it is already open in this process");
        }
        FileChannel channel = null;
        boolean acquired = false;
        try {
            channel = FileChannel.open(real.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            @Nullable FileLock lock = channel.tryLock();
            if (lock == null) {
                throw new UnusableStorageException(Kind.IN_USE, directory, "another process has it open");
            }
            // The file lock is not enough: the kernel releases it when any code of this process closes a descriptor of
            // the file.
            OwnerSocket socket = OwnerSocket.open(real);
            acquired = true;
            return new DirectoryLock(real, channel, socket);
        } catch (OverlappingFileLockException e) {
            // Another copy of this class, from another class loader.
            throw new UnusableStorageException(Kind.IN_USE, directory, "it is already open in this process", e);
        } finally {
            if (!acquired) {
                HELD.remove(real);
                if (channel != null) {
                    channel.close();
                }
            }
        }
    }

    @Override
    public void close() throws IOException {
        try (channel) {
            socket.close();
        } finally {
            HELD.remove(directory);
        }
    }
}
