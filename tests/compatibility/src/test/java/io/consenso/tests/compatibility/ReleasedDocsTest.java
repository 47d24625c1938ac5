// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Compares this build with what the user docs of the last release show, as {@link Freeze} has recorded it. */
class ReleasedDocsTest {
    private static final Path FROZEN = Path.of("src/test/frozen");

    @TempDir
    Path scratch;

    @ParameterizedTest
    @EnumSource
    void aListDiffersOnlyAsListed(OfferedList list) throws Exception {
        List<String> frozen = Files.readAllLines(FROZEN.resolve(list.word() + ".txt"));
        assertThat(frozen).hasSizeGreaterThan(10);
        Set<String> words = Set.copyOf(List.of(String.join(" ", frozen).split("\\W+", -1)));

        List<String> found = OfferedList.compare(frozen, list.lines(words, scratch));

        assertThat(Differences.read().problems(list, found))
                .as(Differences.PROMISE)
                .isEmpty();
    }

    @Test
    @Tag("process")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void theCodeCompilesAndRunsAfterTheListedEdits() throws Exception {
        var code = new FrozenCode(TextFiles.read(FROZEN.resolve("code"), ".java"), scratch);

        assertThat(code.problems(Differences.read().of(Differences.CODE)))
                .as(Differences.PROMISE)
                .isEmpty();
    }

    @Test
    void theChangelogHasTheStepOfEachDifference() throws IOException {
        String changelog = Files.readString(Path.of("../../CHANGELOG.md"));

        assertThat(Differences.read().missingSteps(changelog, Releases.all().getLast()))
                .as("the steps of differences.txt that the changelog lacks under 'Action required'")
                .isEmpty();
    }
}
