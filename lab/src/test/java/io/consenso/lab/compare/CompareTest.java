// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.lab.Table;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs short versions of the comparisons, and checks the claims of docs/build/choosing-an-engine.md. */
final class CompareTest {
    private static final Effort SHORT = new Effort(1, 1, Duration.ofSeconds(1));

    @Tag("long")
    @Test
    void lossCostsBothEnginesThroughputAndStopsNeither() {
        Table table = measured(new LossyLinks(), 8);
        for (String engine : List.of("Raft", "Paxos")) {
            String column = engine + ", commands/s";
            assertThat(number(table, "in order, 10 % lost", column))
                    .isPositive()
                    .isLessThan(number(table, "in order, 0 % lost", column) / 2);
        }
    }

    @Tag("long")
    @Test
    void aHangOfTheLeadersDiskIsNotSeenByClients() {
        Table table = measured(new StalledDisk(), 6);
        for (String engine : List.of("Raft", "Paxos")) {
            String column = engine + ", worst ms";
            assertThat(number(table, "the leader's hangs once", column)).isLessThan(50);
            assertThat(number(table, "the leader's and a follower's are slow", engine + ", median ms"))
                    .isGreaterThan(20);
        }
    }

    @Tag("long")
    @Test
    void onlyPaxosElectsTheOneThatReachesAllWhenItIsBehind() {
        Table table = measured(new FailOver(), 8);
        String situation = "only this replica reaches the others; ";
        assertThat(number(table, situation + 0, "Raft, worst ms")).isPositive();
        for (int lacking : List.of(1, 100, 1_000)) {
            assertThat(cell(table, situation + lacking, "Raft, median ms")).isEqualTo("never");
            assertThat(number(table, situation + lacking, "Paxos, worst ms")).isPositive();
        }
    }

    @Tag("long")
    @Test
    void aSmallWriteQuorumDoesNotWaitForSlowFollowers() {
        Table table = measured(new SlowFollowers(), 4);
        assertThat(number(table, "3", "Paxos 4/2, median ms")).isLessThan(number(table, "3", "Paxos, median ms") / 5);
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameFigures() {
        StalledDisk disk = new StalledDisk();
        Figures once = disk.measure(ComparedEngine.PAXOS, StalledDisk.DiskFault.NONE, SHORT);
        Figures again = disk.measure(ComparedEngine.PAXOS, StalledDisk.DiskFault.NONE, SHORT);
        assertThat(again.perSecond()).isEqualTo(once.perSecond()).isPositive();
        assertThat(again.millis(0.99)).isEqualTo(once.millis(0.99));
    }

    @Test
    void aTableIsPrintedAsMarkdown() {
        Table table = new Table(List.of("what", "how much"));
        table.add(List.of("all", "1.0"));
        assertThat(table.markdown()).isEqualTo("| what | how much |\n| --- | ---: |\n| all | 1.0 |\n");
    }

    private static Table measured(Comparison comparison, int rows) {
        Table table = comparison.table(SHORT);
        assertThat(table.rows()).hasSize(rows);
        return table;
    }

    private static double number(Table table, String row, String column) {
        return Double.parseDouble(cell(table, row, column).replace(",", ""));
    }

    private static String cell(Table table, String row, String column) {
        int place = table.head().indexOf(column);
        assertThat(place).as(column).isPositive();
        List<String> cells = table.rows().stream()
                .filter(candidate -> candidate.getFirst().equals(row))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row " + row));
        return cells.get(place);
    }
}
