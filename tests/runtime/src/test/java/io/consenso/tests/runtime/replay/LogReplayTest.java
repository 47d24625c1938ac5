// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static io.consenso.tests.runtime.replay.Stock.ITEMS;
import static io.consenso.tests.runtime.replay.Stock.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.machine.DecidingRegisterMachine;
import io.consenso.testkit.machine.PrimaryRegisterMachine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.replay.LogReplay;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replays what simulated groups have archived. */
@Tag("slow")
class LogReplayTest extends ArchivedGroupTest {
    @Test
    void stepsHaveWhatTheGroupDid() throws IOException {
        start(Stock::new);
        List<String> replies = send("add a 1", "add a -2", "later a", "lease a");
        try (var replay = archived().start(SCHEMA, new Stock())) {
            var steps = replay.steps().toList();
            assertThat(steps)
                    .map(step -> step.command().orElseThrow())
                    .containsExactly("add a 1", "add a -2", "later a", "lease a", "add a 100", "add a 1000");
            assertThat(steps.subList(0, 4))
                    .map(step -> step.reply().orElse("rejected"))
                    .isEqualTo(replies);
            assertThat(replies.getFirst()).startsWith(steps.get(0).time().toEpochMilli() + "/");
            assertThat(steps.get(0).rows(ITEMS)).isEqualTo(Map.of("a", Optional.of("1")));
            assertThat(steps.get(1).rejection()).contains("too few");
            assertThat(steps.get(1).encodedRows()).isEmpty();
            assertThat(steps.get(2).timers()).containsOnlyKeys("refill");
            assertThat(steps)
                    .map(step -> step.firedTimer().orElse(""))
                    .containsExactly("", "", "", "", "refill", "lease");
            assertThat(steps).flatMap(LogReplay.Step::events).containsExactly("a=1", "a=101", "a=1101");
            assertThat(replay.query("a")).isEqualTo("1101");
        }
    }

    @Test
    void findsEachWriteWithinAnEntryAndAcrossAMigration() throws IOException {
        start(Stock::new);
        send("add a 1", "add b 1", "add a 0", "add a -9", "add a 2");
        options = options.version(2);
        for (PeerId peer : cluster.peers()) {
            cluster.crash(peer);
            cluster.restart(peer);
            rest();
        }
        send("add a 4", "clear", "clear");
        try (var replay = archived().start(SCHEMA, new Stock())) {
            var writes = replay.writesTo(ITEMS, "a").toList();
            assertThat(writes)
                    .map(write -> write.step().command().orElse(write.step().method()) + ": "
                            + write.before().orElse("-") + " " + write.after().orElse("-"))
                    .containsExactly(
                            "add a 1: - 1",
                            "add a 0: 1 1",
                            "add a 2: 1 3",
                            "versionRaised: 3 3",
                            "add a 4: 3 7",
                            "clear: 7 -");
            assertThat(writes.getFirst().step().index())
                    .isEqualTo(writes.get(2).step().index());
            assertThat(writes.get(3).step().toString()).endsWith(": versionRaised(2)");
            assertThat(writes.get(4)
                            .step()
                            .encodedCommand()
                            .orElseThrow()
                            .payload()
                            .toUtf8())
                    .isEqualTo("add a 4");
            assertThat(writes.get(4).step().rows(ITEMS)).containsValue(Optional.of("7"));
            assertThat(replay.compareWithSeals().difference()).isEmpty();
            assertThatThrownBy(() -> replay.writesTo(Table.of("other", Codec.LONG, Codec.LONG), 1L))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void runsToMoments() throws IOException {
        start(Stock::new);
        send("add a 1");
        long first = applied();
        snapshot();
        Instant second =
                Instant.ofEpochMilli(Long.parseLong(send("add a 1").getFirst().split("/", -1)[0]));
        send("add a 1");
        try (var replay = archived().from(first).start(SCHEMA, new Stock())) {
            assertThat(replay.index()).isEqualTo(first);
            replay.runTo(second.minusMillis(1));
            assertThat(replay.query("a")).isEqualTo("1");
            replay.runTo(second);
            assertThat(replay.query("a")).isEqualTo("2");
            assertThatThrownBy(() -> replay.runTo(first)).hasMessageContaining("cannot go back");
            assertThatThrownBy(() -> replay.runTo(1_000)).hasMessageContaining("before entry 1000");
        }
        try (var replay = archived().from(second.minusMillis(1)).until(second).start(SCHEMA, new Stock())) {
            assertThat(replay.steps().flatMap(step -> step.events().stream())).containsExactly("a=2");
        }
        assertThatThrownBy(() -> archived().from(1_000).start(SCHEMA, new Stock()))
                .hasMessageContaining("ends with");
    }

    @Test
    void continuesTheSnapshotOfAStorageWithItsTimers() throws IOException {
        options = options.trailingEntries(0);
        start(Stock::new);
        send("add a 1");
        cluster.await(cluster.propose(leader(), Bytes.ofUtf8("lease a")), LIMIT);
        long snapshot = snapshot();
        send("add b 1");
        try (var replay = stored().start(SCHEMA, new Stock())) {
            assertThat(replay.index()).isEqualTo(snapshot);
            assertThat(replay.step().orElseThrow().events()).containsExactly("a=1001");
            assertThat(replay.compareWithSeals().difference()).isEmpty();
        }
        snapshot();
        try (var replay = stored().start(SCHEMA, new Stock())) {
            assertThat(replay.query("b")).isEqualTo("1");
            assertThatThrownBy(replay::compareWithSeals).hasMessageContaining("little to replay");
        }
        assertThatThrownBy(() -> stored().from(1).start(SCHEMA, new Stock())).hasMessageContaining("oldest recorded");
        assertThatThrownBy(() -> stored().start(SCHEMA, new RegisterMachine())).hasMessageContaining("no DiskState");
    }

    @Test
    void beginsAtTheOldestSnapshotThatTheRetentionHasLeft() throws IOException {
        options = options.archiveRetention(Duration.ofMinutes(1));
        start(Stock::new);
        for (int i = 0; i < 20; i++) {
            send("add a 1");
            snapshot();
        }
        try (var replay = archived().start(SCHEMA, new Stock())) {
            assertThat(replay.index()).isPositive();
            int before = Integer.parseInt(replay.query("a"));
            assertThat(replay.writesTo(ITEMS, "a")).hasSize(20 - before).hasSizeGreaterThan(4);
            assertThat(replay.compareWithSeals().difference()).isEmpty();
        }
    }

    @Test
    void replaysAnActiveStateInTheHeap() throws IOException {
        replaysRegisters(RegisterMachine::new);
    }

    @Test
    void replaysDecisions() throws IOException {
        replaysRegisters(DecidingRegisterMachine::new);
    }

    @Test
    void replaysUpdates() throws IOException {
        replaysRegisters(PrimaryRegisterMachine::new);
        try (var replay = archived().start(SCHEMA, new RegisterMachine())) {
            assertThatThrownBy(replay::runToEnd).hasMessageContainingAll("halts at entry", "passive");
        }
    }

    /** The log has a fail-over with commands in flight, and a change of the members. */
    private void replaysRegisters(Supplier<ReplicatedState> machines) throws IOException {
        options = options.compressSnapshots(true);
        start(machines);
        send("add a 1", "add b 1", "add a 1");
        PeerId old = leader();
        PeerId other = cluster.peers().stream()
                .filter(peer -> !peer.equals(old))
                .findFirst()
                .orElseThrow();
        long before = applied();
        var inFlight = cluster.propose(other, RegisterMachine.add("a", 1));
        simulation.runUntil(() -> cluster.status(old).appliedIndex() > before + 1, LIMIT);
        cluster.crash(old);
        cluster.await(inFlight, LIMIT);
        rest();
        cluster.await(cluster.changeMembership(leader(), members -> members.without(old)), LIMIT);
        long snapshot = snapshot();
        send("add a 1");
        Thread caller = Thread.currentThread();
        try (var replay = archived().start(SCHEMA, machines.get())) {
            var changes = replay.changesOf(ReplicatedState.class, state -> {
                assertThat(Thread.currentThread()).isSameAs(caller);
                return state.query(RegisterMachine.get("a")).toUtf8();
            });
            assertThat(changes.map(LogReplay.Change::after)).containsExactly("1", "2", "3", "4");
            assertThat(replay.compareWithSeals().difference()).isEmpty();
        }
        try (var replay = stored().from(snapshot).start(SCHEMA, machines.get());
                var same = archived().from(snapshot).start(SCHEMA, machines.get())) {
            assertThat(replay.compareWith(same).difference()).isEmpty();
            assertThat(replay.query("get a")).isEqualTo("4");
        }
    }

    @Test
    void aWrongUseFailsAndLeavesTheStateIntact() throws IOException {
        start(Stock::new);
        send("add a 1", "add a 1");
        var replay = archived().start(SCHEMA, new Stock());
        try (replay) {
            var unread = replay.writesTo(ITEMS, "a");
            var moving = replay.changesOf(
                    TableView.class, view -> view.get(ITEMS, "a").flatMap(_ -> replay.step()));
            assertThatThrownBy(moving::toList).hasMessageContaining("cannot move it");
            assertThatThrownBy(unread::toList).hasMessageContaining("one stream at a time");
            assertThat(replay.query("a")).isEqualTo("2");
        }
        assertThatThrownBy(replay::step).hasMessageContaining("closed");
        assertThatThrownBy(
                        () -> LogReplay.ofArchive(archive.toString(), "other").start(SCHEMA, new Stock()))
                .hasMessageContaining(cluster.name());
    }

    @Test
    void damageAndGapsEndTheReplay() throws IOException {
        start(RegisterMachine::new);
        send("add a 1");
        List<Path> earlier = files();
        send("add a 1");
        List<Path> middle =
                files().stream().filter(file -> !earlier.contains(file)).toList();
        send("add a 1");
        for (Path file : middle) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length / 2] ^= 1;
            Files.write(file, bytes);
        }
        endsAfterOneCommand();
        for (Path file : middle) {
            Files.delete(file);
        }
        endsAfterOneCommand();
    }

    private void endsAfterOneCommand() throws IOException {
        try (var replay = archived().start(SCHEMA, new RegisterMachine())) {
            assertThatThrownBy(replay::compareWithSeals).isInstanceOf(UncheckedIOException.class);
            assertThat(replay.query("get a")).isEqualTo("1");
        }
    }

    private List<Path> files() throws IOException {
        try (Stream<Path> paths = Files.walk(archive)) {
            return paths.filter(Files::isRegularFile).toList();
        }
    }
}
