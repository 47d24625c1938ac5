// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads and writes trees of text files, as maps from relative paths to contents. */
final class TextFiles {
    private TextFiles() {}

    static Map<String, String> read(Path folder, String suffix) throws IOException {
        return read(folder, folder, suffix);
    }

    /** Returns the files in the folder, by their paths from the base. */
    static Map<String, String> read(Path base, Path folder, String suffix) throws IOException {
        Map<String, String> texts = new TreeMap<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(suffix)).toList()) {
                texts.put(base.relativize(file).toString(), Files.readString(file));
            }
        }
        return texts;
    }

    static void write(Path folder, Map<String, String> texts) throws IOException {
        for (var text : texts.entrySet()) {
            Path file = folder.resolve(text.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, text.getValue());
        }
    }
}
