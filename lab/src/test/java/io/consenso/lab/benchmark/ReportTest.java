// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReportTest {
    private final Results results = new Results();
    private final Results.Workload workload = new Results.Workload("write", 64, 128);

    private void add(int round, String system, String metric, double value) {
        results.add(new Row(round, system, "write", 64, 128, metric, value));
    }

    @Test
    void aSystemIsComparedWithTheBestOtherLibraryOfTheSameRound() {
        add(1, "consenso-raft", "per s", 300);
        add(1, "jgroups-raft", "per s", 100);
        add(1, "ratis", "per s", 50);
        add(1, "limit-echo", "per s", 9000);
        add(2, "consenso-raft", "per s", 30);
        add(2, "ratis", "per s", 10);
        add(3, "consenso-raft", "per s", 500);
        add(3, "jgroups-raft", "per s", 100);
        assertThat(results.median("consenso-raft", workload, "per s")).isEqualTo(300);
        assertThat(results.ratioToBestPeer("consenso-raft", workload, "per s", true))
                .isEqualTo(3);
    }

    @Test
    void aSystemIsComparedWithItselfInAnotherBuild() {
        add(1, "consenso-raft", "per s", 300);
        add(1, "consenso-raft@old", "per s", 150);
        add(1, "consenso-paxos@old", "per s", 200);
        assertThat(results.ratioToBuild("consenso-raft", "old", workload, "per s"))
                .isEqualTo(2);
    }

    @Test
    void aValueThatWasNotMeasuredIsNotANumber() {
        assertThat(results.median("consenso-raft", workload, "per s")).isNaN();
        assertThat(results.ratioToBestPeer("consenso-raft", workload, "per s", true))
                .isNaN();
    }

    @Test
    void readsAreNotComparedWithThoseThatNoFollowerConfirms() {
        Map.of("consenso-raft", 300, "jgroups-raft", 100, "ratis", 900)
                .forEach((system, rate) -> results.add(new Row(1, system, "read", 64, 128, "per s", rate)));

        assertThat(results.ratioToBestPeer("consenso-raft", new Results.Workload("read", 64, 128), "per s", true))
                .isEqualTo(3);
    }

    @Test
    void theReportHasTablesPlotsFailuresAndAllValues(@TempDir Path directory) throws Exception {
        add(1, "consenso-raft", "per s", 20_000);
        add(1, "consenso-raft", "p99 ms", 1.5);
        add(1, "jgroups-raft", "per s", 10_000);
        add(1, "jgroups-raft", "p99 ms", 3);
        Map<String, String> systems = new LinkedHashMap<>();
        systems.put("consenso-raft", "defaults");
        systems.put("jgroups-raft", "1.1.4");
        new Report(directory, "rounds=1", results, systems).write(List.of("round 1, ratis: out of memory"));
        assertThat(directory.resolve("report.md"))
                .content()
                .contains("- jgroups-raft: 1.1.4", "| consenso-raft | 20,000 / 1.50 |", "| 2.00 / 0.50 / - |")
                .contains("- round 1, ratis: out of memory", "](write-128-per-s.svg)");
        assertThat(directory.resolve("write-128-per-s.svg")).content().contains("<polyline", ">consenso-raft</text>");
        List<String> lines = Files.readAllLines(directory.resolve("results.csv"));
        assertThat(lines).hasSize(5).contains("1,jgroups-raft,write,64,128,p99 ms,3.000");
        assertThat(Row.parse(lines.get(1)).toString()).isEqualTo(lines.get(1));
    }

    @Test
    void theFirstMinuteHasAColumnForEachSliceThatWasMeasured(@TempDir Path directory) throws Exception {
        Map<String, String> systems = new LinkedHashMap<>();
        Map.of("consenso-raft", 600, "consenso-raft@old", 200, "jgroups-raft", 400)
                .forEach((system, writes) -> {
                    systems.put(system, "");
                    results.add(new Row(1, system, Report.sliceUntil(10).test(), 0, 0, Report.COMPLETED, writes));
                    results.add(new Row(1, system, Report.sliceUntil(10).test(), 0, 0, Report.COMPILER, 7));
                    results.add(new Row(1, system, Report.sliceUntil(20).test(), 0, 0, Report.COMPLETED, 800));
                });

        new Report(directory, "", results, systems).write(List.of());

        assertThat(directory.resolve("report.md"))
                .content()
                .contains("| system | 0 to 10 s | 10 to 20 s |\n", "| consenso-raft | 600 / 7.00 | 800 / - |")
                .contains("| consenso-raft | 1.50 | 1.00 |", "| consenso-raft | 3.00 | 1.00 |");
    }
}
