// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CostCheckTest {
    private static final String NEW = "consenso-raft";
    private static final String OLD = "consenso-raft@0.3";
    private static final String SUBJECT = "consenso-raft / 0.3, write of 128 B, 1 in flight, ";

    private final Results results = new Results();

    private void add(int round, String system, double cpu, double allocated) {
        results.add(new Row(round, system, "write", 1, 128, Report.CPU, cpu));
        results.add(new Row(round, system, "write", 1, 128, Report.ALLOCATED, allocated));
    }

    private List<String> verdicts(String... options) {
        List<String> all = new ArrayList<>(
                List.of("systems=" + NEW + "," + OLD, "reference=0.3", "tests=write", "inflight=1", "bytes=128"));
        all.addAll(List.of(options));
        return CostCheck.verdicts(new Plan(all), results).stream()
                .map(String::valueOf)
                .toList();
    }

    @Test
    void moreCpuTimeFails() {
        add(1, NEW, 130, 1000);
        add(1, OLD, 100, 1000);
        assertThat(verdicts())
                .containsExactly(
                        "FAIL " + SUBJECT + "CPU time: 1.30, at most 1.25",
                        "PASS " + SUBJECT + "allocation: 1.00, at most 1.10");
    }

    @Test
    void moreAllocationFails() {
        add(1, NEW, 50, 1150);
        add(1, OLD, 100, 1000);
        assertThat(verdicts())
                .containsExactly(
                        "PASS " + SUBJECT + "CPU time: 0.50, at most 1.25",
                        "FAIL " + SUBJECT + "allocation: 1.15, at most 1.10");
    }

    @Test
    void aSlowerMachineAndOneDisturbedRoundPass() {
        add(1, NEW, 105, 1000);
        add(1, OLD, 100, 1000);
        add(2, NEW, 400, 2000);
        add(2, OLD, 100, 1000);
        add(3, NEW, 330, 1000);
        add(3, OLD, 300, 1000);
        assertThat(verdicts()).hasSize(2).allMatch(line -> line.startsWith("PASS "));
    }

    @Test
    void aCostThatWasNotMeasuredFails() {
        add(1, NEW, 100, 1000);
        assertThat(verdicts()).hasSize(2).allMatch(line -> line.matches("FAIL .*: not measured, .*"));
    }

    @Test
    void aCounterThatStaysAtZeroFails() {
        add(1, NEW, 0, 0);
        add(1, OLD, 100, 1000);
        assertThat(verdicts()).hasSize(2).allMatch(line -> line.startsWith("FAIL "));
    }

    @Test
    void eachPlannedLoadGetsVerdicts() {
        add(1, NEW, 100, 1000);
        add(1, OLD, 100, 1000);
        // Reads are measured only with the first size.
        assertThat(verdicts("tests=write,open,read", "inflight=1,64", "bytes=128,1024"))
                .hasSize(12)
                .filteredOn(line -> line.startsWith("PASS "))
                .hasSize(2);
    }

    @Test
    void thereIsNoVerdictWithoutAReference() {
        assertThat(verdicts("reference=")).isEmpty();
    }

    @Test
    void aReferenceWithNothingToCompareIsRefused() {
        for (String option : List.of("reference=0.2", "systems=" + OLD, "systems=consenso-paxos," + OLD, "tests=")) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> verdicts(option))
                    .withMessageStartingWith("reference needs");
        }
    }
}
