// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class GroupStatusTest {
    /** Returns the row of a member that has these problems, and advises to start d. */
    private static GroupStatus.Row row(String id, String role, @Nullable Integer tolerated, String... problems) {
        List<String> findings =
                Stream.concat(Stream.of(problems), Stream.of("start d")).toList();
        String health = problems.length == 0 ? "ready" : String.join("; ", problems);
        return row(id, role, health, "start d", tolerated, null, findings);
    }

    private static GroupStatus.Row row(
            String id,
            String role,
            String health,
            @Nullable String advice,
            @Nullable Integer tolerated,
            @Nullable String migration,
            List<String> findings) {
        return new GroupStatus.Row(
                id, role, 1L, 2L, 2L, 0L, health, List.of(), List.of(), advice, tolerated, migration, List.of(), null,
                null, findings, false, false, null);
    }

    @Test
    void findingsStayWhole() {
        List<String> ofA = List.of("start d", "it is full; enlarge it");
        List<String> ofB = List.of("halted: x; y", "it is full", "start d");
        GroupStatus status = new GroupStatus(
                "kv",
                List.of(
                        row("a", "leader", "ready", String.join("; ", ofA), null, null, ofA),
                        row("b", "follower", String.join("; ", ofB), "start d", null, null, ofB),
                        row("c", "follower", null, "no leader", "it is full")));
        assertThat(status.lines().get(2)).endsWith("halted: x; y");
        assertThat(status.lines())
                .hasSize(7)
                .endsWith(
                        "Advice of a, b, c: start d",
                        "Advice of a: it is full; enlarge it",
                        "Advice of b, c: it is full");
    }

    @Test
    void listsOverruledRepliesWithoutDegradingTheGroup() {
        GroupStatus status = new GroupStatus(
                "kv",
                List.of(new GroupStatus.Row(
                        "a",
                        "leader",
                        1L,
                        2L,
                        2L,
                        0L,
                        "ready",
                        List.of(),
                        List.of("entry 2"),
                        null,
                        1,
                        null,
                        List.of(),
                        null,
                        null,
                        List.of(),
                        false,
                        false,
                        null)));

        assertThat(status.lines()).contains("Overruled on a: entry 2");
        assertThat(status.exitCode()).isZero();
    }

    @Test
    void adviceFollowsTheTableOnce() {
        GroupStatus status = new GroupStatus(
                "kv",
                List.of(
                        row("a", "leader", 0),
                        row("b", "follower", null),
                        row("c", "follower", null, "the disk hangs"),
                        GroupStatus.Row.silent(PeerId.of("d"), null)));

        assertThat(status.lines())
                .hasSize(7)
                .endsWith("Further failures that the group tolerates: 0", "Advice of a, b, c: start d");
        assertThat(status.lines().get(3)).endsWith("the disk hangs");
        assertThat(status.exitCode()).isEqualTo(Consenso.DEGRADED);
    }

    @Test
    void theLeaderReportsTheMigration() {
        String stopped = "migration to version 2: 5 rows done; stopped: no";
        GroupStatus status = new GroupStatus(
                "kv",
                List.of(
                        row("a", "follower", "ready", null, null, "other", List.of()),
                        row("b", "leader", "ready", null, null, stopped, List.of())));

        assertThat(status.lines()).hasSize(4).endsWith("b reports the " + stopped);
    }

    @Test
    void aGroupWithoutAnswersHasFailed() {
        GroupStatus status = new GroupStatus("kv", List.of());

        assertThat(status.lines()).containsExactly("no member answers");
        assertThat(status.exitCode()).isEqualTo(Consenso.FAILED);
    }
}
