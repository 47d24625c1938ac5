// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility.oldtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpectedFailuresTest {
    private final ExpectedFailures expected = ExpectedFailures.parse(
            List.of(
                    "Seed: a reason",
                    "of two lines.",
                    "  0.1,0.2 A#fails",
                    "  0.2 A#passes",
                    "  0.2 B#gone",
                    "  0.2 B#waits hangs",
                    "  0.3 A#new"),
            "0.2");

    @Test
    void reportsEachDifferenceFromTheList() {
        assertThat(expected.hanging()).containsExactly("B#waits");
        assertThat(expected.differences(Set.of("A#passes"), Map.of("A#fails", "", "A#new", "broken"), test -> true))
                .containsExactly(
                        "A#new: broken",
                        "A#passes: is listed as a failure, but passes",
                        "B#gone: is listed as a failure, but did not run");
        assertThat(expected.differences(Set.of(), Map.of("B#gone", ""), test -> test.startsWith("B")))
                .isEmpty();
    }

    @Test
    void anAdditionExcusesOnlyTheFailureThatItQuotes() {
        var added = ExpectedFailures.parse(List.of("Addition: an option.", "  0.4 A#all says [x is new]"), "0.4");

        assertThat(added.differences(Set.of(), Map.of("A#all", "found [x is new]"), test -> true))
                .isEmpty();
        assertThat(added.differences(Set.of(), Map.of("A#all", "found [x is new, y is gone]"), test -> true))
                .hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "  0.1 A#fails",
                "Seed: a reason.||  0.1 A#fails",
                "The message has other words.|  0.1 A#fails",
                "Addition: no quotation.|  0.4 A#fails",
                "Seed:|  0.1 A#fails",
                "Seed: a reason.|  0.1 A#fails|No kind.|  0.1 B#fails",
                "Seed: a reason.|  0.9 A#fails",
                "Superseded by 0.2: the same release.|  0.1,0.2 A#fails",
                "Superseded by 0.2: an earlier release.|  0.3 A#fails",
                "Superseded by 9.9: no release.|  0.1 A#fails"
            })
    void refusesATestWithoutAnAllowedReason(String lines) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> ExpectedFailures.parse(List.of(lines.split("\\|", -1)), "0.4"));
    }

    @Test
    void theListOfTheProjectHasOnlyAllowedReasons() throws IOException {
        assertThat(ExpectedFailures.parse(Files.readAllLines(Path.of("old-tests-expected.txt")), "0.1")
                        .tests())
                .isNotEmpty();
    }

    @Test
    void knowsTheReleasesThatCanBeBuilt() throws IOException {
        assertThat(Pattern.compile("(\\d+\\.\\d+) \\p{XDigit}{40}")
                        .matcher(Files.readString(Path.of("releases.txt")))
                        .results()
                        .map(release -> release.group(1)))
                .containsExactlyElementsOf(ExpectedFailures.RELEASES);
    }
}
