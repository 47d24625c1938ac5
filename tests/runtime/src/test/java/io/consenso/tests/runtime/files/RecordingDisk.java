// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import io.consenso.Bytes;
import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Records what is synced in a state directory, and destroys the rest at a power failure. */
final class RecordingDisk implements StateDisk {
    private final Map<Object, Bytes> contents = new HashMap<>();
    private final Set<Path> names = new HashSet<>();

    FileJournal.Step step = (_, _) -> {};
    long availableBytes = Long.MAX_VALUE;
    Duration checkInterval = Duration.ZERO;

    @Override
    public void sync(Path path) throws IOException {
        step.at("sync", path);
        if (Files.isDirectory(path)) {
            try (Stream<Path> children = Files.list(path)) {
                children.forEach(names::add);
            }
        } else {
            contents.put(inode(path), Bytes.wrap(Files.readAllBytes(path)));
        }
        step.at("synced", path);
    }

    private static Object inode(Path file) throws IOException {
        return Files.readAttributes(file, BasicFileAttributes.class).fileKey();
    }

    @Override
    public long availableBytes() {
        return availableBytes;
    }

    @Override
    public Duration checkInterval() {
        return checkInterval;
    }

    /** Fills unsynced files with zeros. Deletes the files of snapshots whose path has an unsynced name. */
    void losePower(Path root) throws IOException {
        Path stored = root.resolve("files");
        for (Path file : filesIn(root)) {
            if (!Bytes.wrap(Files.readAllBytes(file)).equals(contents.get(inode(file)))) {
                Files.write(file, new byte[(int) Files.size(file)]);
            }
            if (file.startsWith(stored) && !names.containsAll(List.of(file, stored, root))) {
                Files.delete(file);
            }
        }
    }

    /** Unlike {@link Files#walk}, it does not fail if a thread of RocksDB deletes a file meanwhile. */
    static List<Path> filesIn(Path directory) {
        return Stream.of(Objects.requireNonNull(directory.toFile().listFiles(), directory::toString))
                .flatMap(child -> child.isDirectory() ? filesIn(child.toPath()).stream() : Stream.of(child.toPath()))
                .filter(Files::isRegularFile)
                .sorted()
                .toList();
    }
}
