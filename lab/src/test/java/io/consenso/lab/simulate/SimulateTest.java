// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.simulate;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SimulateTest {
    /** Runs the command, checks its exit code, and returns what it prints: to standard error if the code is not 0. */
    private static List<String> run(int exitCode, String... arguments) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream printer = new PrintStream(said, true, StandardCharsets.UTF_8);
        PrintStream out = System.out;
        PrintStream err = System.err;
        System.setOut(exitCode == 0 ? printer : out);
        System.setErr(exitCode == 0 ? err : printer);
        try {
            assertThat(Simulate.execute(arguments)).as("%s", said).isEqualTo(exitCode);
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
        return said.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    @Tag("long")
    void bothEnginesRunUnderTheSameSeeds() {
        List<String> lines = run(0, "--engine=both", "--seed=8", "--seeds=2", "--faulty-seconds=5", "--threads=1");
        assertThat(lines)
                .anyMatch(line -> line.startsWith("raft: 2 runs"))
                .anyMatch(line -> line.startsWith("paxos: 2 runs"))
                .endsWith("4 passed, 0 failed");
    }

    @Test
    void aLineOfRegressionSeedsIsReadAsAShellWouldReadIt() {
        assertThat(Simulate.words("--engine=paxos --schedule='1s crash n1; 2s reset n1+n2'  # what it was"))
                .containsExactly("--engine=paxos", "--schedule=1s crash n1; 2s reset n1+n2");
        assertThat(Simulate.words("# only a comment")).isEmpty();
    }

    @Test
    void aSearchGoesOnUntilTheTimeIsUp() {
        AtomicLong clock = new AtomicLong(-5);
        TimedSearch search = new TimedSearch(1, Duration.ofNanos(10), clock::get);
        assertThat(List.of(search.tryStart(), search.tryStart())).containsOnly(true);
        clock.addAndGet(10);
        assertThat(search.tryStart()).isFalse();
    }

    @Test
    @Tag("slow")
    void aSearchRunsItsMinimumAfterTheTimeIsUp() {
        assertThat(run(0, "--engine=both", "--seed=8", "--seeds-min=2", "--minutes=0", "--faulty-seconds=1"))
                .endsWith("4 passed, 0 failed");
    }

    @Test
    void eachRegressionSeedExpectsAnEffect() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/test/resources/regression-seeds.txt")))
                .filteredOn(line -> !Simulate.words(line).isEmpty())
                .isNotEmpty()
                .allMatch(line -> line.contains(" --expect="));
    }

    @Test
    @Tag("slow")
    void aRunWithoutItsExpectedEffectFails() {
        String schedule = "--schedule=0.5s crash n1 0.1s";
        run(0, "--seed=8", "--faulty-seconds=1", schedule, "--expect=crash,requests of reads");
        run(1, "--seed=8", "--faulty-seconds=1", schedule, "--expect=crash,nodes with an empty disk");
    }

    @Test
    void aWrongEngineIsOneLineThatNamesTheChoices() {
        assertThat(run(2, "--engine=zab")).containsExactly("simulate: --engine is raft, paxos or both, not 'zab'");
    }

    @Test
    void anUnknownKindOfFaultIsRefused() {
        assertThat(run(2, "--faults=crash,leaf")).containsExactly("simulate: unknown kind of fault: leaf");
    }

    @Tag("long")
    @Test
    void allStylesOfReplicationRunUnderTheSameSeeds() {
        List<String> lines = run(0, "--engine=both", "--style=all", "--seed=8", "--faulty-seconds=5", "--threads=1");
        assertThat(lines)
                .anyMatch(line -> line.startsWith("raft: 1 runs"))
                .anyMatch(line -> line.startsWith("raft, semi-active: 1 runs"))
                .anyMatch(line -> line.startsWith("paxos, passive: 1 runs"))
                .endsWith("6 passed, 0 failed");
    }

    /** The seeds draw a peak on slow disks, one on a slow state machine, and a fail-over across regions. */
    @Tag("slow")
    @Test
    void bothEnginesRecoverFromOverload() {
        for (int seed : List.of(3, 7, 44)) {
            assertThat(run(0, "--overload", "--engine=both", "--seed=" + seed, "--threads=1"))
                    .endsWith("2 passed, 0 failed");
        }
    }

    @Tag("long")
    @Test
    void recipesRunOnBothEngines() {
        List<String> lines = run(0, "--recipes", "--engine=both", "--seed=8", "--threads=1");
        // Replicas log to the same stream.
        assertThat(lines)
                .contains("first seed: 8; parallel runs: 1")
                .anyMatch(line -> line.endsWith(" runs per CPU minute"))
                .endsWith("2 passed, 0 failed");
    }

    @Test
    void aWrongStyleIsOneLineThatNamesTheChoices() {
        assertThat(run(2, "--style=lazy"))
                .containsExactly("simulate: --style must be active, semi-active, passive or all, not 'lazy'");
    }
}
