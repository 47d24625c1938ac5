// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Finds the lists and samples of a release by its number. Their directory has the name of its commit. */
final class Releases {
    static final Path ROOT = Path.of("src/test/resources/released");

    /** The build after the last release. It has no commit and no lists, only samples of its new formats. */
    static final String NEXT = "next";

    private static final Map<String, String> COMMITS =
            Map.of("0.1", "fce074c0", "0.2", "f99a2ee3", "0.3", "03e47d98", "0.4", "3eaf5dfb", "0.5", "e5a04d2d");

    private Releases() {}

    /** Returns the numbers of all releases, the oldest first. */
    static List<String> all() {
        return COMMITS.keySet().stream().sorted().toList();
    }

    static Path directory(String release) {
        if (release.equals(NEXT)) {
            return ROOT.resolve(NEXT);
        }
        return ROOT.resolve(Objects.requireNonNull(COMMITS.get(release), release + " is no release"));
    }
}
