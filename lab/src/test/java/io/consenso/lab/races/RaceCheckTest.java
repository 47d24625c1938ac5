// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.races;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.internal.metrics.Metric;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.objectweb.asm.tree.ClassNode;

@Tag("slow")
class RaceCheckTest {
    private static final String[] SHORT_RUN = {"--trial=plain", "--engine=raft", "--seed=1"};

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();

    @Test
    void theUnchangedCodePasses() {
        assertThat(check("--guards")).as(this::printed).isZero();
        assertThat(printed()).contains("shared: the lock in LogLane.java", "1 passed, 0 failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Proposals", "Reads", "LogLane"})
    void aClassWithoutItsLocksFails(String name) {
        assertThat(check("--without-locks=" + name)).as(this::printed).isOne();
        assertThat(printed())
                .containsPattern("FAIL race with seed 1: " + name + "\\.\\w+ is \\w+ at " + name
                        + "\\.java:\\d+ by .+, and \\w+ at \\w+\\.java:\\d+ by .+")
                .contains("lab/check races " + String.join(" ", SHORT_RUN) + " --without-locks=" + name);
    }

    /** One lane records the latencies, and only monitoring reads them. So each race must have a poller on one side. */
    @Test
    void aRaceWithMonitoringFails() {
        assertThat(check("--without-locks=SampledLatency")).as(this::printed).isOne();
        assertThat(printed().lines().filter(line -> line.startsWith("FAIL")))
                .allMatch(line -> line.contains("by the poller of "))
                .anyMatch(line -> line.contains("SampledLatency.count ") && line.contains("poller of command count"));
    }

    @Test
    void aRaceWithTheReadingOfAMetricFails() {
        assertThat(execute("--trial=standby", "--engine=raft", "--without-locks=LearnerLags"))
                .as(this::printed)
                .isOne();
        assertThat(printed()).contains("by the poller of " + Metric.STANDBY_LAG_ENTRIES.meter());
    }

    @Test
    void aRunWithoutLanesFails() {
        assertThatThrownBy(new Detector(new HashMap<>())::races).hasMessageContaining("the check is blind");
    }

    @Test
    void aSimulatorThatLacksAWatchedMethodFails() {
        ClassNode lane = new ClassNode();
        lane.name = "io/consenso/testkit/simulation/SimulatedLane";

        assertThatThrownBy(() -> SimulatorProbes.insertInto(lane)).hasMessageContaining("0 methods named execute");
    }

    @Test
    void aBugThatWasNotPlantedFails() {
        assertThatThrownBy(new WatchingLoader(Optional.of("Missing"))::requireComplete)
                .hasMessageContaining("no class Missing that has a lock");
    }

    private int check(String option) {
        String[] options = Arrays.copyOf(SHORT_RUN, SHORT_RUN.length + 1);
        options[SHORT_RUN.length] = option;
        return execute(options);
    }

    private int execute(String... options) {
        return RaceCheck.execute(new PrintStream(output, true, StandardCharsets.UTF_8), options);
    }

    private String printed() {
        return output.toString(StandardCharsets.UTF_8);
    }
}
