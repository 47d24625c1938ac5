// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.migration;

import static io.consenso.storage.rocksdb.state.MigrationStep.convert;
import static io.consenso.storage.rocksdb.state.MigrationStep.drop;
import static io.consenso.storage.rocksdb.state.MigrationStep.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.CommandContext;
import io.consenso.MigratingState;
import io.consenso.Schema;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the manifest tells a mistake from a correct build that looks like it. */
@Tag("slow")
class ManifestRulesTest {
    private static final String FILE = "consenso.manifest";
    private static final Table<Long, Long> A = Table.of("a", Codec.LONG, Codec.LONG);
    private static final Table<Long, Long> B = Table.of("b", Codec.LONG, Codec.LONG);
    private static final Table<Long, Euros> EUROS = json("prices", Euros.class);
    private static final Table<Long, Cents> CENTS = json("prices", Cents.class);
    private static final MigrationStep UNRELATED = drop(2, Table.of("gone", Codec.LONG, Codec.LONG));
    private static final AtomicInteger DECODED = new AtomicInteger();

    /** Snapshots contain these bytes, so every later release must understand them. */
    private static final String PINNED = """
            ChwKBWJsb2JzEhMKBgoEdXRmOBIHCgVieXRlcxgBCskBCgVpdGVtcxK/AQodCgZmaWVsZHMSEUVu
            dW0ga2V5PVJFRD1CTFVFIAISnQEKBGpzb24aEQoGc2VhbGVkEgcKA0JveBABGh8KBm9iamVjdBIK
            CgZjb2xvcnMQAhIJCgVzaXplcxAEGhMKBGxpc3QSCwoHZWxlbWVudBADGhkKBGVudW0SCAoEQkxV
            RRADEgcKA1JFRBADGhsKA21hcBILCgdlbGVtZW50EAYSBwoDa2V5EAUaCAoGU3RyaW5nGgYKBExv
            bmcgAigBChkKAWESFAoICgRsb25nIAESCAoEbG9uZyABEhgKA2EjaRIRRW51bSBrZXk9UkVEPUJM
            VUUaHggCEhoKBgoBYRIBYQoGEgRnb25lEggKAWEViqH2ow==
            """;

    private final List<Machine> machines = new ArrayList<>();

    @TempDir
    Path directory;

    record Euros(int euros) {}

    record Cents(int cents) {}

    record Boxed(Integer euros) {}

    record BoxedLong(Long euros) {}

    record Text(String euros) {}

    record Basket(List<Euros> prices, int euros) {}

    record BoxedBasket(List<Boxed> prices, int euros) {}

    record Noted(long euros, String note) {}

    record Counted(long euros) {
        Counted {
            DECODED.incrementAndGet();
        }
    }

    enum Color {
        RED,
        BLUE
    }

    sealed interface Item {}

    record Box(List<Color> colors, Map<String, Long> sizes) implements Item {}

    private final class Machine extends RocksStateMachine<Bytes, Bytes, Long, Bytes> {
        private final List<MigrationStep> steps;
        private Consumer<Tables> script = _ -> {};

        Machine(Table<?, ?> table, MigrationStep... steps) {
            this(List.of(table), List.of(), steps);
        }

        Machine(List<Table<?, ?>> tables, List<TableIndex<?, ?, ?>> indexes, MigrationStep... steps) {
            super(Schema.of(Codec.BYTES, Codec.LONG), tables, indexes);
            this.steps = List.of(steps);
            machines.add(this);
        }

        @Override
        protected List<MigrationStep> migrationSteps() {
            return steps;
        }

        @Override
        protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            script.accept(tables);
            return 0L;
        }

        void run(Consumer<Tables> command) {
            script = command;
            apply(new Command(1, 0, 0, 0, Bytes.EMPTY));
        }

        <V> Machine startWith(Table<Long, V> table, V value) throws IOException {
            open(newPath());
            run(tables -> tables.put(table, 1L, value));
            return this;
        }

        Machine after(Machine former) throws IOException {
            open(former.captured());
            return this;
        }

        Path captured() throws IOException {
            Path target = newPath();
            capture(target);
            return target;
        }

        Machine migrate(int version) {
            return follow(this, version);
        }

        Machine follow(Machine leader, int version) {
            var part = leader.feature(MigratingState.class).orElseThrow().planPart(version, 99);
            feature(MigratingState.class).orElseThrow().applyPart(version, part.changes());
            versionRaised(version);
            return this;
        }

        <V> void assertHas(Table<Long, V> table, V value) {
            run(tables -> assertThat(tables.get(table, 1L)).contains(value));
        }
    }

    @AfterEach
    void close() {
        machines.forEach(Machine::close);
    }

    private Path newPath() throws IOException {
        return Files.createTempDirectory(directory, "state").resolve("files");
    }

    private static <V> Table<Long, V> json(String name, Class<V> type) {
        return Table.of(name, Codec.LONG, Jackson2Codec.of(type));
    }

    private static MigrationStep multiply(int version, long factor) {
        return convert(version, A, A, (_, value) -> value * factor);
    }

    private static Table<Long, Cents> inCents(int version) {
        return EUROS.convertedIn(
                version,
                Jackson2Codec.of(Cents.class),
                (_, old) -> new Cents(old.euros() * 100),
                (_, row) -> new Euros(row.cents() / 100));
    }

    private Machine both(MigrationStep... steps) {
        return new Machine(List.of(A, B), List.of(), steps);
    }

    @Test
    void aStepMayBeDeletedOrRepeatedButNotRenumbered() throws IOException {
        Machine first = new Machine(A, multiply(2, 100)).startWith(A, 1L).migrate(2);

        new Machine(A).after(first).assertHas(A, 100L);
        new Machine(A, multiply(3, 2)).after(first).migrate(3).assertHas(A, 200L);
        new Machine(A, multiply(2, 100), multiply(3, 100))
                .after(first)
                .migrate(3)
                .assertHas(A, 10_000L);
        assertThatThrownBy(() -> new Machine(A, multiply(3, 100)).after(first)).hasMessageContaining("would run again");
    }

    @Test
    void aRenumberedStepIsAlsoFoundInTheLog() throws IOException {
        Machine first = new Machine(A, UNRELATED, multiply(2, 100)).startWith(A, 1L);
        Machine next = new Machine(A, UNRELATED, multiply(3, 100)).after(first);

        assertThatThrownBy(() -> next.follow(first, 2)).hasMessageContaining("would run again");
    }

    @Test
    void aFormerCodecIsNotTriedOnConvertedRows() throws IOException {
        Codec<Integer> counting = Codec.of(_ -> new byte[1], _ -> DECODED.incrementAndGet());
        Table<Long, Integer> old = Table.of("a", Codec.LONG, counting);
        Machine machine = new Machine(A, convert(2, old, A, (_, _) -> 7L))
                .startWith(old, 0)
                .migrate(2);
        DECODED.set(0);

        machine.after(machine).assertHas(A, 7L);

        assertThat(DECODED).hasValue(0);
    }

    @Test
    void aTableIsFilledAgainOnlyAfterADrop() throws IOException {
        Machine first = both(fill(2, A, B, Map::of)).startWith(A, 1L).migrate(2);

        both(drop(3, B), fill(3, A, B, Map::of)).after(first).migrate(3).assertHas(B, 1L);
        assertThatThrownBy(() -> both(fill(3, A, B, Map::of)).after(first)).hasMessageContaining("would run again");
    }

    @Test
    void aConversionCanBeRolledBackBeforeItsVersionAndDeletedAfterwards() throws IOException {
        Table<Long, Cents> converted = inCents(2);
        var oldIndex = EUROS.index("i", int.class, Euros::euros);
        Machine first = new Machine(List.of(EUROS), List.of(oldIndex)).startWith(EUROS, new Euros(1));
        var index = converted.index("i", int.class, row -> row.cents() / 100);
        Machine next = new Machine(List.of(converted), List.of(index)).after(first);
        first.after(next).assertHas(EUROS, new Euros(1));
        assertThatThrownBy(() -> new Machine(CENTS).after(next)).hasMessageContaining("convertedIn");

        next.after(next.migrate(2)).assertHas(converted, new Cents(100));

        var lastIndex = CENTS.index("i", int.class, row -> row.cents() / 100);
        new Machine(List.of(CENTS), List.of(lastIndex)).after(next).assertHas(CENTS, new Cents(100));
        Table<Long, Long> third =
                CENTS.convertedIn(3, Codec.LONG, (_, old) -> (long) old.cents(), (_, n) -> new Cents(n.intValue()));
        new Machine(third).after(next).migrate(3).assertHas(third, 100L);
        assertThatThrownBy(() -> new Machine(inCents(3)).after(next)).hasMessageContaining("'cents'");
    }

    @Test
    void aLateDropIsRefusedOnlyIfTheBuildCanSeeTheRows() throws IOException {
        Machine first = both(UNRELATED).startWith(A, 1L).migrate(2);

        assertThatThrownBy(() -> both(UNRELATED, drop(2, A)).after(first)).hasMessageContaining("would never run");
        Machine without = new Machine(B, UNRELATED, drop(2, A)).after(first);
        assertThatThrownBy(() -> both(UNRELATED, drop(2, A)).after(without)).hasMessageContaining("would never run");
    }

    @Test
    void aTableThatWasDroppedAndUsedAgainCannotBeRenamed() throws IOException {
        Machine first = new Machine(A, drop(2, A)).startWith(A, 1L).migrate(2);
        first.run(tables -> tables.put(A, 1L, 2L));

        new Machine(B, drop(2, A), drop(3, A)).after(first);
        assertThatThrownBy(() -> new Machine(B, drop(2, A)).after(first)).hasMessageContaining("in its place");
    }

    @Test
    void aRenamedTableIsFoundAlthoughItsRowTypeHasChanged() throws IOException {
        Machine first = new Machine(EUROS).startWith(EUROS, new Euros(1));

        assertThatThrownBy(() -> new Machine(json("costs", Noted.class)).after(first))
                .hasMessageContaining("in its place");
    }

    @Test
    void aNewTableThatCannotReadAMissingOneIsNoRename() throws IOException {
        Table<Long, Long> small = Table.of("a", Codec.LONG, Codec.<Long>of(_ -> new byte[1], _ -> 0L));
        Codec<Long> wide = Codec.of(_ -> new byte[8], bytes -> Bytes.wrap(bytes).toLong());
        Machine first = new Machine(small).startWith(small, 0L);

        first.after(new Machine(Table.of("b", Codec.LONG, wide)).after(first)).assertHas(small, 0L);
    }

    @Test
    void commandsMayUseAnotherCodecThanTheConstructor() throws IOException {
        Machine machine = new Machine(EUROS).startWith(CENTS, new Cents(1));
        Path old = machine.captured();
        Files.delete(old.resolve(FILE));

        machine.open(old);

        machine.after(machine).assertHas(CENTS, new Cents(1));
    }

    @Test
    void theEndOfAMigrationDoesNotJudgeRows() throws IOException {
        MigrationStep step = fill(2, CENTS, B, (id, _) -> Map.of(id, 0L));
        Machine machine = new Machine(List.of(EUROS, B), List.of(), step).startWith(CENTS, new Cents(1));

        machine.migrate(2).assertHas(CENTS, new Cents(1));
    }

    /** Stores a value, and returns how a build with another type reads it. */
    private <V, W> W reread(Class<V> before, V value, Class<W> now) throws IOException {
        Table<Long, V> stored = json("prices", before);
        Table<Long, W> declared = json("prices", now);
        List<W> found = new ArrayList<>();
        new Machine(declared)
                .after(new Machine(stored).startWith(stored, value))
                .run(tables -> found.add(tables.get(declared, 1L).orElseThrow()));
        return found.getFirst();
    }

    @Test
    void aFieldMayBeBoxedOrUnboxedIfEachRowKeepsItsMeaning() throws IOException {
        assertThat(reread(Euros.class, new Euros(1), Boxed.class)).isEqualTo(new Boxed(1));
        assertThat(reread(Euros.class, new Euros(1), BoxedLong.class)).isEqualTo(new BoxedLong(1L));
        assertThat(reread(Boxed.class, new Boxed(1), Euros.class)).isEqualTo(new Euros(1));
        assertThat(reread(Boxed.class, new Boxed(0), Euros.class)).isEqualTo(new Euros(0));
        assertThat(reread(Basket.class, new Basket(List.of(new Euros(1)), 0), BoxedBasket.class))
                .isEqualTo(new BoxedBasket(List.of(new Boxed(1)), 0));
    }

    @Test
    void aFieldMayNotBeBoxedOrUnboxedIfARowWouldChangeItsMeaning() {
        List<ThrowingCallable> changes = List.of(
                () -> reread(Euros.class, new Euros(0), Boxed.class),
                () -> reread(Boxed.class, new Boxed(null), Euros.class),
                () -> reread(Euros.class, new Euros(0), Text.class),
                () -> reread(Euros.class, new Euros(1), Text.class),
                () -> reread(BoxedLong.class, new BoxedLong(1L << 40), Euros.class),
                () -> reread(Basket.class, new Basket(List.of(new Euros(1), new Euros(0)), 1), BoxedBasket.class));

        changes.forEach(change -> assertThatThrownBy(change).hasMessageContaining("zero and null"));
    }

    @Test
    void aKeyInJsonMustAlsoKeepItsBytes() throws IOException {
        Table<Boxed, Long> boxed = Table.of("a", Jackson2Codec.of(Boxed.class), Codec.LONG);
        Table<Euros, Long> plain = Table.of("a", Jackson2Codec.of(Euros.class), Codec.LONG);
        Machine first = new Machine(boxed);
        first.open(newPath());
        first.run(tables -> LongStream.range(1, 20).forEach(n -> tables.put(boxed, new Boxed((int) -n), n)));
        new Machine(plain)
                .after(first)
                .run(tables -> assertThat(tables.get(plain, new Euros(-1))).contains(1L));

        first.run(tables -> tables.put(boxed, new Boxed(0), 0L));

        assertThatThrownBy(() -> new Machine(plain).after(first)).hasMessageContaining("zero and null");
    }

    @Test
    void theFieldsOfAKeyClassOrAnIndexMayAlwaysBeBoxed() throws IOException {
        Table<Euros, Long> plain = Table.of("a", Euros.class, Codec.LONG);
        Table<Boxed, Long> boxed = Table.of("a", Boxed.class, Codec.LONG);
        Machine first = new Machine(List.of(plain), List.of(plain.index("i", int.class, Long::intValue)));
        first.open(newPath());
        first.run(tables -> tables.put(plain, new Euros(0), 0L));

        new Machine(List.of(boxed), List.of(boxed.index("i", Integer.class, Long::intValue)))
                .after(first)
                .run(tables -> assertThat(tables.get(boxed, new Boxed(0))).contains(0L));
    }

    @Test
    void aWiderNumberNeedsNoScan() throws IOException {
        assertThat(rowsDecodedAtStart(EUROS, new Euros(1), 100)).isLessThan(20);
    }

    @Test
    void theRollbackOfANewFieldDoesNotReadAllOfALargeTable() throws IOException {
        assertThat(rowsDecodedAtStart(json("prices", Noted.class), new Noted(1, null), 101_000))
                .isLessThan(100_100);
    }

    private <V> int rowsDecodedAtStart(Table<Long, V> table, V value, int rows) throws IOException {
        Machine first = new Machine(table).startWith(table, value);
        Table<Long, Bytes> raw = Table.of(table.name(), Codec.LONG, Codec.BYTES);
        first.run(tables -> {
            Bytes encoded = tables.get(raw, 1L).orElseThrow();
            LongStream.range(0, rows).forEach(id -> tables.put(raw, id, encoded));
        });
        DECODED.set(0);
        new Machine(json(table.name(), Counted.class)).after(first);
        return DECODED.get();
    }

    @Test
    void theFormatIsPinned() throws IOException {
        Table<Color, Item> items = Table.of("items", Color.class, Jackson2Codec.of(Item.class));
        Table<String, Bytes> blobs = Table.of("blobs", Codec.UTF8, Codec.BYTES);
        var index = A.index("i", Color.class, _ -> Color.RED);
        Machine first = new Machine(List.of(A, blobs), List.of(index)).startWith(A, 1L);
        Machine next = new Machine(List.of(A, items), List.of(index), multiply(2, 100), UNRELATED).after(first);
        next.run(tables -> {
            tables.put(items, Color.RED, new Box(List.of(), Map.of()));
            tables.put(Table.of("items", Color.class, Codec.UTF8), Color.BLUE, "unreadable");
        });

        byte[] written = Files.readAllBytes(next.migrate(2).captured().resolve(FILE));

        assertThat(StateManifest.parseFrom(written))
                .isEqualTo(StateManifest.parseFrom(Base64.getMimeDecoder().decode(PINNED)));
    }
}
