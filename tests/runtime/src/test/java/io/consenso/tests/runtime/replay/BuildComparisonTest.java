// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static io.consenso.tests.runtime.replay.Stock.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares a build with what another one has recorded. */
@Tag("slow")
class BuildComparisonTest extends ArchivedGroupTest {
    @Test
    void reportsTheFirstCommandWithAnotherRow() throws IOException {
        start(Stock::new);
        send("add a 1", "add b 1", "add b 2");
        try (var replay = archived().start(SCHEMA, new Stock("b"))) {
            var result = replay.compareWithSeals();
            assertThat(result.command()).contains("add b 1");
            assertThat(result.difference().orElseThrow()).contains("the row 'b' of items = 2");
        }
        try (var replay = archived().start(SCHEMA, new Stock("b"));
                var old = archived().start(SCHEMA, new Stock())) {
            var result = replay.compareWith(old);
            assertThat(result.command()).contains("add b 1");
            assertThat(result.difference().orElseThrow())
                    .containsSubsequence("the row 'b' of items = 2", "the row 'b' of items = 1");
        }
        try (var replay = archived().start(SCHEMA, new Stock("b"))) {
            assertThatThrownBy(replay::runToEnd).hasMessageContainingAll("add b 1", "ignoringSeals");
        }
        try (var replay = archived().ignoringSeals().start(SCHEMA, new Stock("b"))) {
            replay.runToEnd();
            assertThat(replay.query("b")).isEqualTo("5");
        }
    }

    @Test
    void twoBuildsAreComparedWithEachOther() throws IOException {
        start(Stock::new);
        send("add a 1");
        try (var replay = archived().start(SCHEMA, new Stock("a"));
                var old = archived().start(SCHEMA, new Stock())) {
            assertThat(replay.compareWith(old).command()).contains("add a 1");
        }
    }

    @Test
    void theLastCommandBeforeTheEndIsCompared() throws IOException {
        start(Stock::new);
        send("add a 1");
        long last = applied() + 1;
        send("add b 1");
        send("add c 1");
        try (var replay = archived().until(last).start(SCHEMA, new Stock("b"))) {
            assertThat(replay.compareWithSeals().command()).contains("add b 1");
        }
        try (var replay = archived().until(last).start(SCHEMA, new Stock("c"))) {
            var result = replay.compareWithSeals();
            assertThat(result.difference()).isEmpty();
            assertThat(result.lastIndex()).isEqualTo(last).isEqualTo(replay.index());
        }
    }

    @Test
    void aSealThatGoesBeyondTheEndIsNoDifference() throws IOException {
        start(Stock::new);
        send("add a 1");
        long first = applied() + 1;
        for (int i = 0; i < 5; i++) {
            var _ = cluster.propose(leader(), Bytes.ofUtf8("add a 1"));
            simulation.run(Duration.ofMillis(1));
        }
        rest();
        for (long last = first; last <= applied(); last++) {
            try (var replay = archived().until(last).start(SCHEMA, new Stock())) {
                assertThat(replay.compareWithSeals().difference()).isEmpty();
            }
        }
    }

    @Test
    void anUnsealedTailIsLeftOut() throws IOException {
        start(Stock::new);
        send("add a 1");
        long sealed = applied();
        cluster.await(cluster.propose(leader(), Bytes.ofUtf8("add b 1")), LIMIT);
        try (var replay = stored().start(SCHEMA, new Stock("b"))) {
            var result = replay.compareWithSeals();
            assertThat(replay.query("b")).isEqualTo("2");
            assertThat(result.difference()).isEmpty();
            assertThat(result.lastIndex()).isEqualTo(sealed - 1);
        }
    }

    @Test
    void theOtherReplayMustNotEndEarlier() throws IOException {
        start(Stock::new);
        send("add a 1");
        long early = applied();
        send("add b 1");
        try (var replay = archived().start(SCHEMA, new Stock("b"));
                var old = archived().until(early).start(SCHEMA, new Stock())) {
            assertThatThrownBy(() -> replay.compareWith(old)).hasMessageContaining("the other replay ends");
        }
    }

    @Test
    void aDigestedChangeIsCompared() throws IOException {
        start(() -> digesting("old"));
        send("add a 1");
        try (var replay = archived().start(SCHEMA, digesting("new"));
                var old = archived().start(SCHEMA, digesting("old"))) {
            assertThat(replay.compareWith(old).difference().orElse("")).containsSubsequence("new", "old");
        }
    }

    private static Stock digesting(String change) {
        return new Stock() {
            @Override
            protected String apply(String command, Tables tables, CommandContext<String, String> context) {
                effects().digest(Bytes.ofUtf8(change));
                return "";
            }
        };
    }

    @Test
    void aDifferenceBeforeTheComparisonCounts() throws IOException {
        start(Stock::new);
        send("add a 1");
        long wrong = applied() + 1;
        send("add b 1");
        send("add a 1");
        try (var replay = archived().from(wrong).start(SCHEMA, new Stock("b"));
                var old = archived().from(wrong).start(SCHEMA, new Stock())) {
            assertThat(replay.compareWith(old).command()).contains("add b 1");
        }
    }

    @Test
    void version2WithAMigrationIsComparedWithVersion1() throws IOException {
        Supplier<Stock> version1 = () -> new Stock(
                Table.of(
                        "items",
                        String.class,
                        Codec.<String>of(
                                text -> Codec.LONG.encode(Long.valueOf(text)).toArray(),
                                bytes -> Codec.LONG.decode(Bytes.wrap(bytes)).toString())),
                "");
        start(version1);
        send("add a 1", "later a");
        long snapshot = snapshot();
        send("add a 1", "add a -999", "add b 1", "lease a");
        try (var warnings = new Warnings()) {
            for (var source : List.of(archived(), archived().from(snapshot))) {
                try (var replay = source.start(SCHEMA, new Stock());
                        var old = source.start(SCHEMA, version1.get())) {
                    assertThat(replay.compareWith(old).difference()).isEmpty();
                    assertThat(replay.compareWithSeals().difference()).isEmpty();
                    assertThat(replay.query("a")).isEqualTo("1102");
                }
            }
            assertThat(warnings.take()).isEmpty();
        }
        try (var replay = archived().from(snapshot).start(SCHEMA, new Stock("b"))) {
            assertThat(replay.compareWithSeals().command()).contains("add b 1");
        }
    }
}
