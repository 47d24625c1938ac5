// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Internal;
import io.consenso.OwnerFiles;
import io.consenso.storage.rocksdb.internal.file.BusyFiles;
import io.consenso.storage.rocksdb.internal.file.Platform;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import org.jspecify.annotations.Nullable;

/**
 * File operations whose result survives a power failure. An interrupt does not disturb them.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class DurableFiles {
    private DurableFiles() {}

    /** Replaces the content of the file. After a crash the file has either the old or the new content. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileOutputStream out = new FileOutputStream(temporary.toFile())) {
            out.write(content);
            sync(out.getFD(), temporary);
        }
        rename(temporary, file);
    }

    /** Makes the content of a file durable that is open under this name. */
    public static void sync(FileDescriptor descriptor, Path file) throws IOException {
        descriptor.sync();
        flushDrive(file);
    }

    /** Completes a sync of this file, on a platform where that leaves the data in the cache of the drive. */
    public static void flushDrive(Path file) throws IOException {
        if (Platform.current().flushesOnlyByForce()) {
            sync(file, StandardOpenOption.WRITE);
        }
    }

    /** Makes the content of a file durable, also of one that is read-only. */
    public static void syncFile(Path file) throws IOException {
        // Windows syncs only files that are open for writing.
        sync(file, Files.isWritable(file) ? StandardOpenOption.WRITE : StandardOpenOption.READ);
    }

    /** Makes a file or a directory durable. Uses a channel of its own, and another one if an interrupt closes it. */
    static void sync(Path file, StandardOpenOption access) throws IOException {
        boolean isInterrupted = false;
        try {
            while (true) {
                isInterrupted |= Thread.interrupted();
                try (FileChannel channel = FileChannel.open(file, access)) {
                    channel.force(true);
                    return;
                } catch (ClosedByInterruptException _) {
                    isInterrupted = true;
                }
            }
        } finally {
            if (isInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /**
     * Renames the file, replaces an existing one, and makes the new name durable. The content must be synced already.
     */
    public static void rename(Path from, Path to) throws IOException {
        BusyFiles.move(from, to);
        syncParent(to);
    }

    /**
     * Creates the directory and its missing parents, durably. An existing directory is synced too, because the process
     * that created it may have crashed before that. A new directory is {@linkplain OwnerFiles private}. Its parents are
     * not, because other programs may use them.
     */
    public static void createDirectories(Path directory) throws IOException {
        create(directory, true);
    }

    private static void create(Path directory, boolean isPrivate) throws IOException {
        Path parent = directory.toAbsolutePath().getParent();
        if (!Files.isDirectory(directory)) {
            if (parent != null) {
                create(parent, false);
            }
            if (isPrivate) {
                OwnerFiles.createDirectoryIfMissing(directory);
            } else {
                Files.createDirectories(directory);
            }
            syncParent(directory);
            return;
        }
        if (parent == null || !Files.isWritable(parent)) {
            // No process of this user has created it. A read-only image cannot be synced at all.
            return;
        }
        try {
            syncParent(directory);
        } catch (AccessDeniedException _) {
            // Another user created the directory, and its parent is not readable.
            return;
        }
    }

    /** Makes the name of this file or directory durable, by a sync of its parent. */
    public static void syncParent(Path child) throws IOException {
        Path parent = child.toAbsolutePath().getParent();
        if (parent != null) {
            syncDirectory(parent);
        }
    }

    /** Makes the names in the directory durable. Does nothing on Windows. */
    public static void syncDirectory(Path directory) throws IOException {
        if (!Platform.current().syncsDirectories()) {
            return;
        }
        try {
            sync(directory, StandardOpenOption.READ);
        } catch (FileSystemException e) {
            // It cannot be opened.
            throw e;
        } catch (IOException e) {
            throw new IOException(
                    "directory " + directory + " cannot be synced (" + e.getMessage()
                            + "); the storage needs a file system that can do this and a disk that works",
                    e);
        }
    }

    /** Deletes the file, or the directory with its content, if it exists. Does not sync. */
    public static void deleteTree(Path root) throws IOException {
        if (!Files.exists(root)) {
            return;
        }
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                BusyFiles.delete(file);
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult postVisitDirectory(Path directory, @Nullable IOException failure)
                    throws IOException {
                if (failure != null) {
                    throw failure;
                }
                BusyFiles.delete(directory);
                return FileVisitResult.CONTINUE;
            }
        });
    }
}
