// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.KeyName;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.Range;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the build over rows at rest. Only the row in the middle is special, so that a sample cannot find it. */
@Tag("slow")
class ManifestTest {
    private static final Duration SOON = Duration.ofSeconds(60);
    private static final long MIDDLE = 20;
    private static final Table<Long, Long> PRICES = Table.of("prices", Codec.LONG, Codec.LONG);

    @TempDir
    Path directory;

    enum State {
        NEW,
        HELD,
        SENT
    }

    enum Renamed {
        NEW,
        @JsonProperty("HELD")
        BLOCKED,
        SENT
    }

    enum Kept {
        NEW,
        @KeyName("HELD")
        @JsonProperty("HELD")
        BLOCKED,
        SENT
    }

    record Plain(long id) {}

    record Flagged(long id, boolean flag) {}

    record Other(long number) {}

    record Annotated(@JsonProperty("id") long number) {}

    /** Its command writes the rows, and its query counts those of a range. */
    private static final class Machine<K, V> extends RocksStateMachine<Bytes, Bytes, Long, Bytes> {
        private final Table<K, V> table;
        private final LongFunction<Map.Entry<K, V>> rows;
        private final Range<K, V> counted;
        private final List<MigrationStep> steps;

        Machine(
                Table<K, V> table,
                LongFunction<Map.Entry<K, V>> rows,
                Range<K, V> counted,
                List<TableIndex<?, ?, ?>> indexes,
                MigrationStep... steps) {
            super(Schema.of(Codec.BYTES, Codec.LONG), List.of(table), indexes);
            this.table = table;
            this.rows = rows;
            this.counted = counted;
            this.steps = List.of(steps);
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return steps;
        }

        @Override
        protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            for (long id = 1; id < 2 * MIDDLE; id++) {
                tables.put(table, rows.apply(id).getKey(), rows.apply(id).getValue());
            }
            return 0L;
        }

        @Override
        protected Long answer(Bytes query, TableView view) {
            return (long) view.scan(counted).toList().size();
        }
    }

    private static <S> Machine<?, ?> indexed(Class<S> type) {
        S[] states = type.getEnumConstants();
        Table<Long, S> table = Table.of("t", Codec.LONG, Jackson2Codec.of(type));
        TableIndex<S, Long, S> index = table.index("i", type, state -> state);
        return new Machine<>(
                table,
                id -> Map.entry(id, states[1 + Long.signum(id - MIDDLE)]),
                index.where(states[1]),
                List.of(index));
    }

    private static <K> Machine<?, ?> keyed(String name, Class<K> type, LongFunction<K> keys) {
        Table<K, Long> table = Table.of(name, Jackson2Codec.of(type), Codec.LONG);
        return new Machine<>(table, id -> Map.entry(keys.apply(id), id), table.prefix(keys.apply(MIDDLE)), List.of());
    }

    private static <V> Machine<?, ?> valued(Codec<V> codec, LongFunction<V> values) {
        Table<Long, V> table = Table.of("t", Codec.LONG, codec);
        return new Machine<>(table, id -> Map.entry(id, values.apply(id)), table.prefix(MIDDLE), List.of());
    }

    private static Machine<?, ?> priced(MigrationStep... steps) {
        return new Machine<>(PRICES, id -> Map.entry(id, id), PRICES.prefix(MIDDLE), List.of(), steps);
    }

    @Test
    void aRenamedConstantNeedsItsKeyName() {
        followAdvice(() -> indexed(State.class), () -> indexed(Renamed.class), "@KeyName", () -> indexed(Kept.class));
    }

    @Test
    void aRenamedFieldOfAKeyNeedsItsStoredName() {
        followAdvice(
                () -> keyed("t", Plain.class, Plain::new),
                () -> keyed("t", Other.class, Other::new),
                "@JsonProperty",
                () -> keyed("t", Annotated.class, Annotated::new));
    }

    @Test
    void aRenamedTableNeedsItsFormerName() {
        Supplier<Machine<?, ?>> first = () -> keyed("t", Plain.class, Plain::new);
        followAdvice(first, () -> keyed("u", Plain.class, Plain::new), "keep the former name", first);
    }

    @Test
    void aLateStepNeedsTheNextVersion() {
        MigrationStep early = MigrationStep.drop(2, Table.of("gone", Codec.LONG, Codec.LONG));
        followAdvice(
                () -> priced(early),
                () -> priced(early, MigrationStep.convert(2, PRICES, PRICES, (_, euros) -> 100 * euros)),
                "declare the step for a version above 2",
                () -> priced(early, MigrationStep.convert(3, PRICES, PRICES, (_, euros) -> 100 * euros)));
    }

    @Test
    void aRenumberedStepNeedsItsFormerVersion() {
        Supplier<Machine<?, ?>> first = () -> priced(MigrationStep.convert(2, PRICES, PRICES, (_, n) -> 100 * n));
        followAdvice(
                first,
                () -> priced(MigrationStep.convert(3, PRICES, PRICES, (_, n) -> 100 * n)),
                "keep the step in its former version",
                first);
    }

    @Test
    void aNewRowTypeNeedsAConversion() {
        Codec<Plain> plain = Jackson2Codec.of(Plain.class);
        Codec<Other> other = Jackson2Codec.of(Other.class);
        Table<Long, Other> table = Table.of("t", Codec.LONG, plain)
                .convertedIn(3, other, (_, old) -> new Other(old.id()), (_, row) -> new Plain(row.number()));
        followAdvice(
                () -> valued(plain, Plain::new),
                () -> valued(other, Other::new),
                "convertedIn",
                () -> new Machine<>(table, id -> Map.entry(id, new Other(id)), table.prefix(MIDDLE), List.of()));
    }

    @Test
    void aFieldCanBeRemovedUnlessARowHasIt() throws IOException {
        Codec<Flagged> flagged = Jackson2Codec.of(Flagged.class);
        Machine<?, ?> former = valued(Jackson2Codec.of(Plain.class), Plain::new);
        Path used = captured(valued(flagged, id -> new Flagged(id, id == MIDDLE)));

        assertReads(former, captured(valued(flagged, id -> new Flagged(id, false))));
        assertThatThrownBy(() -> former.open(used)).hasMessageContainingAll("'flag'", "MigrationStep.convert");
    }

    @Test
    void aCustomCodecMustReadWhatTheFormerOneCouldRead() throws IOException {
        Codec<Long> oneWay =
                Codec.of(_ -> new byte[1], bytes -> Bytes.wrap(bytes).toLong());
        Machine<?, ?> machine = valued(oneWay, id -> id);
        Path readable = captured(valued(Codec.<Long>of(_ -> new byte[1], _ -> 0L), id -> id));

        machine.open(captured(machine));
        assertThatThrownBy(() -> machine.open(readable)).hasMessageContaining("cannot read the stored values");
    }

    @Test
    void aCodecThatLacksAResourceGetsNoAdviceToMigrate() throws IOException {
        Path rows = captured(valued(failing(() -> {}), id -> id));
        Map<Error, String> advice = Map.of(
                new OutOfMemoryError("Metaspace"), "more memory",
                new StackOverflowError(), "-Xss",
                new NoClassDefFoundError("java/sql/Date"), "class path");

        advice.forEach((error, remedy) -> {
            Runnable direct = () -> {
                throw error;
            };
            Runnable wrapped = () -> {
                throw new IllegalStateException(error);
            };
            for (Runnable failure : List.of(direct, wrapped)) {
                assertThatThrownBy(() -> valued(failing(failure), id -> id).open(rows))
                        .hasMessageContainingAll(error.toString(), remedy)
                        .hasMessageNotContaining("Migration");
            }
        });
        assertReads(valued(failing(() -> {}), id -> id), rows);
    }

    private static Codec<Long> failing(Runnable beforeDecoding) {
        return Codec.of(_ -> new byte[1], _ -> {
            beforeDecoding.run();
            return 0L;
        });
    }

    /** Lacks a field of {@link Flagged}, so all rows are checked. */
    record Unlinked(long id) {
        Unlinked {
            if (id == MIDDLE) {
                throw new NoClassDefFoundError("java/sql/Date");
            }
        }
    }

    @Test
    void aMissingClassIsNamedWhenAllRowsAreChecked() throws IOException {
        Path rows = captured(valued(Jackson2Codec.of(Flagged.class), id -> new Flagged(id, false)));

        assertThatThrownBy(() ->
                        valued(Jackson2Codec.of(Unlinked.class), Unlinked::new).open(rows))
                .hasMessageContainingAll("java/sql/Date", "class path")
                .hasMessageNotContaining("Migration");
    }

    @Test
    void dataWithoutAManifestIsCheckedByItsRows() throws IOException {
        Path orders = captured(indexed(State.class));
        Path accounts = captured(keyed("t", Plain.class, Plain::new));
        Files.delete(orders.resolve("consenso.manifest"));
        Files.delete(accounts.resolve("consenso.manifest"));

        assertThatThrownBy(() -> indexed(Renamed.class).open(orders)).hasMessageContaining("@KeyName");
        assertReads(indexed(Kept.class), orders);
        assertReads(keyed("t", Annotated.class, Annotated::new), accounts);
    }

    private Path captured(Machine<?, ?> machine) throws IOException {
        Path parent = Files.createTempDirectory(directory, "state");
        machine.open(parent.resolve("live"));
        machine.apply(new Command(1, 0, 0, 0, Bytes.EMPTY));
        machine.capture(parent.resolve("capture"));
        machine.close();
        return parent.resolve("capture");
    }

    private static void assertReads(Machine<?, ?> machine, Path capture) throws IOException {
        machine.open(capture);
        assertThat(machine.query(Bytes.EMPTY).toLong()).isEqualTo(1);
        machine.close();
    }

    /** Makes the mistake, goes back, rolls out the correction as version 3, and replaces a disk. */
    private static void followAdvice(
            Supplier<Machine<?, ?>> first,
            Supplier<Machine<?, ?>> wrong,
            String advice,
            Supplier<Machine<?, ?>> corrected) {
        for (var engine : List.of(Raft.engine(), Paxos.engine())) {
            var build = new AtomicReference<>(first);
            var options = ReplicaOptions.builder().version(2);
            var simulation = new Simulation(1);
            SimulatedCluster<Machine<?, ?>> cluster =
                    SimulatedCluster.of(simulation, engine, 3, () -> build.get().get());
            Consumer<PeerId> restart = peer -> {
                cluster.node(peer).kill();
                cluster.restart(peer);
                simulation.run(Duration.ofSeconds(5));
            };
            try {
                PeerId member = cluster.options(_ -> options.build()).start().awaitLeader(SOON);
                simulation.run(Duration.ofSeconds(5));
                cluster.await(cluster.propose(member, Bytes.EMPTY), SOON);
                cluster.await(cluster.checkpoint(member), SOON);

                build.set(wrong);
                restart.accept(member);
                assertThat(cluster.halted().get(member)).hasStackTraceContaining(advice);
                build.set(first);
                restart.accept(member);
                assertThat(cluster.isHalted(member)).isFalse();

                build.set(corrected);
                options.version(3);
                cluster.peers().forEach(restart);
                cluster.replaceDisk(member);
                simulation.run(Duration.ofSeconds(20));
                for (PeerId peer : cluster.peers()) {
                    assertThat(cluster.isHalted(peer)).isFalse();
                    assertThat(cluster.status(peer).version().application()).isEqualTo(3);
                    assertThat(cluster.machine(peer).query(Bytes.EMPTY).toLong())
                            .isEqualTo(1);
                }
            } finally {
                cluster.peers().forEach(cluster::crash);
            }
        }
    }
}
