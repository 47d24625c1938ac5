// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The size of the files of a node. A file with several links counts once.
 *
 * @param stateBytes the live state and the snapshots
 * @param logBytes everything else
 */
record DiskUse(long stateBytes, long logBytes) {
    static DiskUse of(Path data) throws IOException {
        long state = bytes(data.resolve("snapshots"), new HashSet<>());
        long log = 0;
        try (Stream<Path> parts = Files.list(data)) {
            for (Path part : parts.filter(path -> !path.endsWith("snapshots")).toList()) {
                log += bytes(part, new HashSet<>());
            }
        }
        return new DiskUse(state, log);
    }

    private static long bytes(Path path, Set<Object> seen) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            if (!file.isDirectory()) {
                return seen.add(Objects.requireNonNullElse(file.fileKey(), path)) ? file.size() : 0;
            }
            long sum = 0;
            try (Stream<Path> children = Files.list(path)) {
                for (Path child : children.toList()) {
                    sum += bytes(child, seen);
                }
            }
            return sum;
        } catch (NoSuchFileException _) {
            return 0; // the node has just deleted it
        }
    }
}
