// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * Selects the mutants that a run tests.
 *
 * @param names a regular expression for their names, from {@code consenso.mutants.only}
 * @param files the paths or bare names of their source files, from {@code consenso.mutants.files}; empty for all files
 */
public record MutantSelection(String names, Optional<List<String>> files) {
    /** The selection of the system properties. */
    public static final MutantSelection CURRENT = of(System.getProperties());

    static MutantSelection of(Properties properties) {
        return new MutantSelection(
                properties.getProperty("consenso.mutants.only", ".*"),
                Optional.ofNullable(properties.getProperty("consenso.mutants.files"))
                        .map(paths -> List.of(paths.split(",", -1)).stream()
                                .map(String::strip)
                                .toList()));
    }

    /** Returns whether the run tests this mutant. */
    public boolean includes(Mutant mutant) {
        return mutant.name().matches(names)
                && files.map(chosen -> chosen.stream().anyMatch(path -> isSourceOf(mutant, path)))
                        .orElse(true);
    }

    private static boolean isSourceOf(Mutant mutant, String path) {
        return path.equals(mutant.fileName())
                || (path.contains(mutant.module() + "/") && path.endsWith("/" + mutant.fileName()));
    }
}
