// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Finds the samples of a release by its number. */
final class Releases {
    static final Path CHECKOUT = Path.of("../..");
    static final Path ROOT = Path.of("src/test/resources/released");

    /** The build after the last release. It has no commit, only samples of its new formats. */
    static final String NEXT = "next";

    private Releases() {}

    /** Returns the numbers of all releases, the oldest first. */
    static List<String> all() {
        try {
            return Files.readAllLines(Path.of("releases.txt")).stream()
                    .filter(line -> !line.startsWith("#"))
                    .map(line -> line.substring(0, line.indexOf(' ')))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path directory(String release) {
        if (!release.equals(NEXT) && !all().contains(release)) {
            throw new IllegalArgumentException(release + " is no release");
        }
        return ROOT.resolve(release);
    }
}
