// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code lab/release-check} and {@code lab/soak} in a small repository with a table of its own. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class StepRunnerTest {
    private static final String COMMANDS = """
            try() { echo $1 >>ran; echo $2 >>seeds; test ! -e $1.fails; echo PASS $1; }
            hang() { exec 5>held; flock 5; sleep 900 & "$@"; wait; }
            """;

    @TempDir
    Path root;

    @BeforeEach
    void copyScripts() throws Exception {
        Shell.run(
                Path.of(".."),
                0,
                "cp --parents pom.xml release lab/{release-check,soak} "
                        + "lab/src/main/sh/{common.sh,install-programs,steps/runner.sh} '" + root + "'");
        Files.writeString(root.resolve(".gitignore"), "table.sh\n");
        run(0, "mkdir docs; touch Code.java CHANGELOG.md docs/guide.md; git init -q; git add .");
        table("for k in release soak; do for n in a b c; do step $k $n 600 - try $n SEED; done; done");
    }

    @Test
    void continuesAfterAFailureAndReportsARetryWithTheSameSeedAsFlaky() throws Exception {
        assertThat(run(1, "touch b.fails; lab/release-check")).contains("a passed", "b failed", "c passed");
        assertThat(run(0, "rm b.fails; lab/release-check")).contains("b flaky", "3 of 3 steps passed, 1 flaky");
        run(0, "lab/release-check");

        assertThat(lines("ran")).containsExactly("a", "b", "c", "b");
        assertThat(lines("seeds").stream().distinct())
                .singleElement()
                .asString()
                .containsOnlyDigits();
        assertThat(root.resolve("lab/.cache/release/b.failed.log")).exists();
    }

    @Test
    void aFixMakesResultsStaleAndFailedStepsRunRightAfterTheBuilds() throws Exception {
        table("for n in build-x a b; do step release $n 600 - try $n SEED; done");
        run(1, "touch b.fails; lab/release-check");

        assertThat(run(1, "rm b.fails ran; echo fix >Code.java; lab/release-check --status"))
                .contains("a stale:passed", "b stale:failed");
        assertThat(run(0, "lab/release-check")).contains("b passed");
        assertThat(lines("ran")).containsExactly("build-x", "b", "a");
        assertThat(lines("seeds").stream().distinct()).hasSize(2);
    }

    @Test
    void anUntrackedSourceMakesResultsStale() throws Exception {
        run(0, "lab/release-check a; touch lab/src/New.java");

        assertThat(run(1, "lab/release-check --status a")).contains("a stale:passed");
        assertThat(run(0, "git status --short lab/src/New.java")).startsWith("??");
    }

    @Test
    void onlyThePackagingDependsOnTheGuides() throws Exception {
        table("for n in a packaging-x; do step release $n 600 - try $n SEED; done");
        run(0, "lab/release-check; echo new >CHANGELOG.md; lab/release-check --status");

        assertThat(run(1, "echo new >docs/guide.md; lab/release-check --status"))
                .contains("a passed", "packaging-x stale");
    }

    @Test
    void aChangeDuringAStepLeavesNoResult() throws Exception {
        table("step release a 600 - eval 'echo PASS a | tee Code.java'");

        assertThat(run(2, "lab/release-check")).contains("files have changed");
        assertThat(run(1, "lab/release-check --status")).contains("a missing");
    }

    @Test
    void passesOnlyAStepWhoseTestsRan() throws Exception {
        table("""
                step release silent 600 - true
                step release empty 600 - echo '0 passed, 0 failed, 3 skipped'
                step release partly 600 - printf 'PASS a\\nNOT RUN b\\n'
                step release verdict 600 - printf 'PASS a\\nFAIL b\\n'
                step release total 600 - echo '5 passed, 1 failed'
                step release code 600 - eval 'echo PASS a; exit 3'
                step release lacking 600 git,absent-program try lacking SEED
                step release good 600 git echo '5 passed, 0 failed, 2 skipped'
                """);

        assertThat(run(1, "lab/release-check"))
                .startsWith("missing: absent-program.")
                .contains("silent skipped", "empty skipped", "partly skipped", "lacking skipped")
                .contains("verdict failed", "total failed", "code failed", "1 of 8 steps")
                .containsPattern("good passed \\d+ 5 2 ");
        assertThat(root.resolve("ran")).doesNotExist();
    }

    @Test
    void endsAStepAtTwiceItsBudget() throws Exception {
        table("step release a 1 - hang echo PASS a; step release b 600 - try b SEED");

        assertThat(run(1, "lab/release-check")).contains("a timeout", "b passed");
        run(0, "flock -w 60 held true");
    }

    @Test
    void anInterruptionEndsTheProcessesOfTheStepAndTheNextCallResumes() throws Exception {
        table("step release a 600 - try a SEED; step release b 600 - hang kill $$");
        run(130, "lab/release-check");
        run(0, "test -e held; flock -w 60 held true");

        table("for n in a b; do step release $n 600 - try $n SEED; done");
        assertThat(run(0, "lab/release-check")).contains("b passed");
        assertThat(lines("ran")).containsExactly("a", "b");
    }

    @Test
    void stopsBetweenStepsAndRunsNamedStepsAgain() throws Exception {
        assertThat(run(1, "lab/release-check --minutes=0")).contains("a passed", "b missing");
        run(0, "lab/release-check c a; lab/release-check --minutes=60");

        assertThat(lines("ran")).containsExactly("a", "a", "c", "b");
    }

    @Test
    void worksFromAnotherDirectory() throws Exception {
        assertThat(run(0, "cd lab; ./soak --help; ./soak a")).startsWith("usage: lab/soak");
        assertThat(lines("ran")).containsExactly("a");
    }

    @Test
    void refusesWrongArgumentsAndASecondRun() throws Exception {
        for (String wrong : List.of("a d", "--minutes=x", "--minutes", "--seed=1")) {
            run(2, "lab/release-check " + wrong);
        }
        assertThat(run(2, "mkdir lab/.cache; flock lab/.cache/lock lab/soak")).contains("another release check");
        assertThat(root.resolve("ran")).doesNotExist();
    }

    @Test
    void theSoakKeepsItsPlaceAndHasANewSeedInEachRound() throws Exception {
        run(1, "touch a.fails; lab/soak --minutes=0");
        run(0, "rm a.fails; lab/soak --seed=7 c; lab/soak --minutes=60; echo fix >Code.java; lab/soak --minutes=0");

        assertThat(lines("ran")).containsExactly("a", "c", "b", "c", "a", "b");
        List<String> seeds = lines("seeds");
        assertThat(seeds.get(1)).isEqualTo("7");
        assertThat(seeds.get(0)).isEqualTo(seeds.get(3)).isNotEqualTo(seeds.get(4));
        assertThat(run(1, "lab/release-check --status")).contains("0 of 3");
    }

    @Test
    void aSignedReleaseNeedsACompleteTable() throws Exception {
        run(0, "mkdir bin bom; touch bom/pom.xml; echo true >bin/gpg; echo false >mvnw; chmod +x bin/gpg mvnw");
        String release = "PATH=$PWD/bin:$PATH ./release --key=k --url=https://consenso.test/p --version=1.0";

        assertThat(run(1, "lab/release-check a b; " + release))
                .contains("run lab/release-check")
                .doesNotContain("building");
        assertThat(run(1, release + "-trial")).contains("building 1.0-trial");
        assertThat(run(1, "lab/release-check; " + release)).contains("building 1.0");
    }

    private void table(String steps) throws Exception {
        Files.writeString(root.resolve("lab/src/main/sh/steps/table.sh"), COMMANDS + steps);
    }

    private String run(int status, String script) throws Exception {
        return Shell.run(root, status, script).replaceAll(" +", " ");
    }

    private List<String> lines(String file) throws Exception {
        return Files.readAllLines(root.resolve(file));
    }
}
