// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives a directory a short path in ASCII without writing a file: Linux shows each open descriptor as a link. Such a
 * descriptor is never closed, because its number would lead elsewhere while RocksDB still uses it. Thread-safe.
 */
final class DescriptorPaths {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final int ATTEMPTS_MAX = 1_000;

    /** Guarded by the class. */
    private static final List<Held> HELD = new ArrayList<>();

    /** The channel keeps the descriptor open. */
    private record Held(Path link, FileChannel channel) {}

    private DescriptorPaths() {}

    /** Returns empty if this is no directory, or if the system has no such links. */
    static synchronized Optional<Path> of(Path directory) throws IOException {
        if (!Files.isDirectory(DESCRIPTORS) || !Files.isDirectory(directory)) {
            return Optional.empty();
        }
        Path real = directory.toRealPath();
        for (Held held : HELD) {
            if (held.channel().isOpen() && leadsTo(held.link(), real)) {
                return Optional.of(held.link());
            }
        }
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            Optional<Path> link = tryHold(real);
            if (link.isPresent()) {
                return link;
            }
        }
        return Optional.empty();
    }

    /** Java does not tell the number of a descriptor. It is certain only while no other thread has the directory open. */
    private static Optional<Path> tryHold(Path real) throws IOException {
        FileChannel channel = FileChannel.open(real);
        boolean isHeld = false;
        try (DirectoryStream<Path> found = Files.newDirectoryStream(DESCRIPTORS, link -> leadsTo(link, real))) {
            List<Path> links = new ArrayList<>();
            found.forEach(links::add);
            isHeld = links.size() == 1 && HELD.add(new Held(links.getFirst(), channel));
            return isHeld ? Optional.of(links.getFirst()) : Optional.empty();
        } finally {
            if (!isHeld) {
                channel.close();
            }
        }
    }

    private static boolean leadsTo(Path link, Path real) {
        try {
            return Files.readSymbolicLink(link).equals(real);
        } catch (IOException _) {
            return false;
        }
    }
}
