// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.processes.Smoke;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that the table of the release check and the soak loses no test. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class StepTableTest {
    @Test
    void theSoakRunsEachTestClassWholeAndOnce() throws Exception {
        assertThat(forEachStep("[[ $1:$5 != soak:all_tests ]] || test_files \"$6\" || echo \"$2 is empty\""))
                .containsExactlyInAnyOrderElementsOf(testClasses());
    }

    @Test
    void theReleaseCheckRunsAllLongTestsButThePlantedBugs() throws Exception {
        assertThat(forEachStep("[[ $1:$5 != release:long_tests ]] || test_files \"$6\" || echo \"$2 is empty\""))
                .containsExactlyInAnyOrderElementsOf(testClasses().stream()
                        .filter(file -> !file.matches("lab/.*MutantTest.java"))
                        .toList());
    }

    @Test
    void eachScenarioRunsOnceWithEachEngine() throws Exception {
        for (String engine : List.of("raft", "paxos")) {
            List<String> texts = forEachStep("[[ $5:$6 != lab/smoke:--engine=" + engine + " ]] || echo \"$8\"");

            assertThat(Smoke.names())
                    .allSatisfy(
                            name -> assertThat(texts).filteredOn(name::contains).hasSize(1));
            assertThat(texts).allSatisfy(text -> assertThat(Smoke.names()).anyMatch(name -> name.contains(text)));
        }
    }

    @Test
    void eachCheckAndMeasurementHasAStepExceptTheChart() throws Exception {
        String commands = String.join("\n", forEachStep("echo \"${*:5}\"; declare -f \"$5\" || true"));

        assertThat(lines("cd lab/src/main/sh; ls -d check/* bench/* | tr / ' '"))
                .filteredOn(script -> !commands.contains("lab/" + script))
                .containsExactly("check chart");
    }

    @Test
    void eachStepHasItsOwnNameAndACommandAndAReleaseStepAtMostTenMinutes() throws Exception {
        assertThat(forEachStep("echo $1 $2"))
                .doesNotHaveDuplicates()
                .allMatch(row -> row.matches("(release|soak) \\S+"));
        assertThat(forEachStep("[[ $1 == soak || $3 -le 600 ]] && type \"$5\" >/dev/null || echo $2"))
                .isEmpty();
    }

    private static List<String> testClasses() throws Exception {
        return lines(
                "find * -name target -prune -o -name .cache -prune -o -print | grep -E '/src/test/java/.*(Test|Properties).java$'");
    }

    /** Returns what this script prints for the rows of the table, whose columns are its arguments. */
    private static List<String> forEachStep(String script) throws Exception {
        return lines(
                "source lab/src/main/sh/common.sh; step() { " + script + "; }; source \"$scripts/steps/table.sh\"");
    }

    private static List<String> lines(String script) throws Exception {
        return Shell.run(Path.of(".."), 0, script).lines().toList();
    }
}
