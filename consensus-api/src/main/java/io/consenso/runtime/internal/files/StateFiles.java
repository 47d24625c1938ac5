// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

import io.consenso.ForeignText;
import io.consenso.OwnerFiles;
import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The layout of a group's {@linkplain Storage#stateDirectory state directory}; see docs/internals/storage-format.md.
 * Thread-safe.
 */
public final class StateFiles {
    private static final Logger LOG = ForeignText.logger(StateFiles.class);
    static final String LIVE = "live-";
    static final String CAPTURE = "capture-";

    private final Path root;
    private final StateDisk disk;
    private final RandomGenerator random;

    public StateFiles(Path root, StateDisk disk, RandomGenerator random) {
        this.root = root;
        this.disk = disk;
        this.random = random;
    }

    /** Returns where the content of a snapshot's file is. */
    static Path stored(Path root, ListedFile file) {
        return root.resolve("files").resolve(file.key());
    }

    Path stored(ListedFile file) {
        return stored(root, file);
    }

    Path storedFiles() {
        return root.resolve("files");
    }

    /** Returns the directory of an unfinished fetch. */
    Path fetch() {
        return root.resolve("fetch");
    }

    /** If this file exists, a start verifies all files of the snapshot. */
    Path checkMark() {
        return root.resolve("CHECK");
    }

    /** If this file exists, a commit has failed, and its head may still appear when the storage opens again. */
    Path uncertainMark() {
        return root.resolve("UNCERTAIN");
    }

    StateDisk disk() {
        return disk;
    }

    synchronized long newId() {
        return random.nextLong();
    }

    /** Each has its own name: a replica that a callback closes may still use the last one when the next one starts. */
    Path newLive() {
        return root.resolve(LIVE + HexFormat.of().toHexDigits(newId()));
    }

    Path newCapture() {
        return root.resolve(CAPTURE + HexFormat.of().toHexDigits(newId()));
    }

    /** Creates the directories, durably, and deletes the temporary ones that a crash has left. */
    void prepare() throws IOException {
        create(storedFiles().toAbsolutePath(), disk);
        for (Path child : children(root)) {
            String name = String.valueOf(child.getFileName());
            if (name.startsWith(LIVE) || name.startsWith(CAPTURE)) {
                deleteQuietly(child);
            }
        }
        if (children(storedFiles()).isEmpty()) {
            requireLinks();
        }
    }

    /** Without links, the first snapshot would replace the log, and then no start could open it. */
    private void requireLinks() throws IOException {
        Path file = Files.write(root.resolve(CAPTURE + "file"), new byte[0]);
        Path link = root.resolve(CAPTURE + "link");
        try {
            Files.createLink(link, file);
        } catch (IOException | UnsupportedOperationException e) {
            throw new IOException("a DiskState needs hard links, but none can be created in " + root + ": " + e, e);
        } finally {
            deleteQuietly(link);
            deleteQuietly(file);
        }
    }

    /**
     * Creates an absolute directory with its parents, durably and private. The deepest directory that exists may be one
     * whose name a killed process has not synced.
     */
    public static void create(Path directory, StateDisk disk) throws IOException {
        Path parent = directory.getParent();
        if (parent == null) {
            return;
        } else if (!Files.isDirectory(directory)) {
            create(parent, disk);
            OwnerFiles.createDirectoryIfMissing(directory);
        } else if (!Files.isWritable(parent) || !Files.isReadable(parent)) {
            return;
        }
        disk.sync(parent);
    }

    /** Gives a file a second name, and atomically replaces a file that has this name. */
    static void link(Path existing, Path name) throws IOException {
        if (isSameFile(existing, name)) {
            // The file may be open, and then Windows refuses to replace it.
            return;
        }
        Path temporary = name.resolveSibling("link.tmp");
        Files.deleteIfExists(temporary);
        Files.createLink(temporary, existing);
        Files.move(temporary, name, StandardCopyOption.ATOMIC_MOVE);
    }

    static boolean isSameFile(Path one, Path other) throws IOException {
        try {
            return Files.isSameFile(one, other);
        } catch (NoSuchFileException _) {
            return false;
        }
    }

    /** Returns the content of a directory in an order that does not depend on the file system. */
    static List<Path> children(Path directory) throws IOException {
        try (Stream<Path> children = Files.list(directory)) {
            return children.sorted().toList();
        } catch (UncheckedIOException e) {
            throw new IOException("cannot list " + directory, e);
        }
    }

    /** Deletes everything in the directory that has none of these names. */
    static void retain(Path directory, Set<String> names) throws IOException {
        for (Path child : children(directory)) {
            if (!names.contains(String.valueOf(child.getFileName()))) {
                delete(child);
            }
        }
    }

    /** Deletes a file, or a directory with its content, if it exists. Follows no link. */
    public static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            retain(path, Set.of());
        }
        Files.deleteIfExists(path);
    }

    static void deleteQuietly(Path path) {
        try {
            delete(path);
        } catch (IOException e) {
            LOG.warn("{} is no longer needed but could not be deleted: {}", path, e.toString());
        }
    }
}
