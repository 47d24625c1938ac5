// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static io.consenso.tests.runtime.replay.Stock.ITEMS;
import static io.consenso.tests.runtime.replay.Stock.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.DiskState;
import io.consenso.PeerId;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.internal.disk.RowOffers;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.ArchiveStore;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.replay.LogReplay;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Restores;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays restored groups and groups with consumers, and leaves the source as it is. */
@Tag("slow")
class ReplaySourceTest extends ArchivedGroupTest {
    @Test
    void keepsTheHistoriesOfARestoredGroupApart() throws IOException {
        options = options.sessionTtl(Duration.ofMinutes(1));
        start(Notified::new);
        send("add a 1");
        long good = applied();
        Instant bad =
                Instant.ofEpochMilli(Long.parseLong(send("add a 10").getFirst().split("/", -1)[0]));
        String original =
                cluster.replica(leader()).orElseThrow().identity().orElseThrow().toString();
        simulation.close();
        simulation = new Simulation(2);
        options = ReplicaOptions.builder();
        simulation.run(Duration.ofMinutes(10));
        try (var store = ArchiveStore.open(archive.toString())) {
            cluster =
                    SimulatedCluster.of(simulation, engine(), 1, Notified::new).options(_ -> options.build());
            Restores.prepare(cluster, store, good);
            cluster.start();
            rest();
        }
        try (var replay = stored().start(SCHEMA, new Notified())) {
            var step = replay.step().orElseThrow();
            assertThat(step.method()).isEqualTo("historyBegan");
            assertThat(step.index()).isEqualTo(replay.index());
            assertThat(step.rows(ITEMS)).containsOnlyKeys("began");
        }
        options = options.archive(archive.toString());
        cluster.crash(cluster.peer(1));
        cluster.restart(cluster.peer(1));
        rest();
        send("add a 100");
        try (var warnings = new Warnings();
                var replay = archived().start(SCHEMA, new Notified())) {
            assertThat(replay.steps())
                    .map(step -> step.method() + step.rows(ITEMS).keySet())
                    .containsExactly("sessionExpired[expired]", "apply[a]");
            assertThat(replay.query("a")).isEqualTo("101");
            assertThat(warnings.take()).singleElement().asString().contains("after a restore", "history(id)");
        }
        try (var replay = archived().start(SCHEMA, new Stock())) {
            assertThat(replay.compareWithSeals().difference()).isPresent();
        }
        for (var source :
                List.of(archived().history(original), archived().from(good).until(bad))) {
            try (var replay = source.start(SCHEMA, new Notified())) {
                assertThat(replay.compareWithSeals().difference()).isEmpty();
                assertThat(replay.query("a")).isEqualTo("11");
            }
        }
        assertThatThrownBy(() -> archived().history("abc").start(SCHEMA, new Stock()))
                .hasMessageContaining(original);
    }

    private static final class Notified extends Stock {
        @Override
        protected void historyBegan(long timeMillis, Tables tables) {
            tables.put(ITEMS, "began", Long.toString(timeMillis));
        }

        @Override
        protected void sessionExpired(long session, long timeMillis, Tables tables) {
            tables.put(ITEMS, "expired", Long.toString(timeMillis));
        }
    }

    @Test
    void keepsNoEventsForAConsumerThatWasStuck() throws IOException {
        start(Talkative::new);
        PeerId leader = leader();
        cluster.batch(leader, List.of(replica -> {
            replica.consume("stuck", _ -> {
                throw new IOException("down");
            });
            return replica.propose(Bytes.ofUtf8("talk"));
        }));
        rest();
        for (int i = 0; i < 24; i++) {
            cluster.await(cluster.propose(leader, Bytes.ofUtf8("talk")), LIMIT);
        }
        rest();
        var machine = new Talkative();
        try (var warnings = new Warnings();
                var replay = archived().start(SCHEMA, machine)) {
            assertThat(replay.steps()).hasSize(25);
            var kept = machine.reserved.readAppended(ReservedRows.Family.EVENTS, new byte[0], Integer.MAX_VALUE);
            assertThat(kept.stream().mapToInt(row -> row.getValue().length).sum())
                    .isBetween(1, 4 << 20);
            assertThat(warnings.take()).isEmpty();
        }
    }

    /** Emits 512 KiB for each command, and shows the rows that keep them. */
    private static final class Talkative extends Stock {
        private ReservedRows reserved;

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            for (int i = 0; i < 16; i++) {
                context.emit("x".repeat(32 << 10));
            }
            return "";
        }

        @Override
        public <T> Optional<T> feature(Class<T> type) {
            if (type != DiskState.class) {
                return super.feature(type);
            }
            return Optional.of(type.cast(Proxy.newProxyInstance(
                    type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                        if (!method.getName().equals("open")) {
                            return method.invoke(this, arguments);
                        }
                        Path live = (Path) arguments[0];
                        reserved = RowOffers.during(live, () -> open(live)).orElseThrow();
                        return null;
                    })));
        }
    }

    @Test
    void changesNoArchiveAndCreatesNone() throws IOException {
        start(Stock::new);
        send("add a 1");
        long snapshot = snapshot();
        send("add a 1");
        var before = contents(archive);
        try (var replay = archived().from(snapshot).start(SCHEMA, new Stock())) {
            replay.runToEnd();
        }
        assertThatThrownBy(() -> LogReplay.ofArchive(archive.resolve("typo").toString(), cluster.name())
                        .start(SCHEMA, new Stock()))
                .isInstanceOf(IOException.class);
        assertThat(contents(archive)).isEqualTo(before);
    }

    private static Map<Path, Bytes> contents(Path directory) throws IOException {
        Map<Path, Bytes> all = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.toList()) {
                all.put(path, Files.isDirectory(path) ? Bytes.EMPTY : Bytes.wrap(Files.readAllBytes(path)));
            }
        }
        return all;
    }
}
