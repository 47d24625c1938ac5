// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Lists the directories for files that live for a moment. Any of them may be missing, read-only or too long. */
final class TemporaryDirectories {
    private TemporaryDirectories() {}

    /** Returns the candidates, the configured one first. */
    static List<Path> candidates() {
        List<Path> places = new ArrayList<>();
        for (String name : List.of(System.getProperty("java.io.tmpdir", "/tmp"), "/tmp", "/var/tmp")) {
            try {
                places.add(Path.of(name).toAbsolutePath());
            } catch (InvalidPathException _) {
                // The locale of this process lacks a letter of the name.
            }
        }
        return places.stream().distinct().toList();
    }
}
