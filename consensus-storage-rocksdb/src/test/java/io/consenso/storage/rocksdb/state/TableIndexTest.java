// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.Builds.advance;
import static io.consenso.storage.rocksdb.state.Builds.read;
import static io.consenso.storage.rocksdb.state.ScriptedMachine.A;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Effects;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

@Tag("process") // waits for the disk
class TableIndexTest {
    private static final TableIndex<String, String, String> BY_VALUE = A.index("i", String.class, value -> value);
    private static final TableIndex<String, String, String> UNIQUE = BY_VALUE.unique();

    private Builds builds;

    @BeforeEach
    void begin(@TempDir Path directory) {
        builds = new Builds(directory);
    }

    @AfterEach
    void close() {
        builds.close();
    }

    private static ScriptedMachine without() {
        return new ScriptedMachine(A);
    }

    private static ScriptedMachine with(TableIndex<?, ?, ?> index, MigrationStep... steps) {
        return Builds.machine(List.of(A), List.of(index), steps);
    }

    private ScriptedMachine filled(ScriptedMachine machine) throws IOException {
        builds.open(machine)
                .run(tables -> Map.of("1", "z", "2", "y", "3", "x").forEach((key, value) -> tables.put(A, key, value)));
        return machine;
    }

    private static List<String> keys(ScriptedMachine machine, TableIndex<?, String, String> index) {
        return read(
                machine, view -> view.scan(index.all()).map(Map.Entry::getKey).toList());
    }

    @Test
    void aNewIndexNeedsAStepAndDoesNotExistBeforeItsVersion() throws IOException {
        ScriptedMachine old = filled(without());
        assertThatThrownBy(() -> builds.restart(old, with(UNIQUE))).hasMessageContaining("declare MigrationStep.index");

        ScriptedMachine next = builds.restart(old, with(UNIQUE, MigrationStep.index(2, UNIQUE)));
        assertThatThrownBy(() -> keys(next, UNIQUE)).hasMessageContaining("[code=NO_INDEX]");
        assertThatThrownBy(() -> keys(next, BY_VALUE)).hasMessageContaining("not passed to the constructor");
        assertThat(advance(next, 2)).isTrue();
        next.run(tables -> tables.put(A, "3", "z"));
        assertThatThrownBy(() -> advance(next, 9))
                .hasMessage("index(2, a#i) derives the same key from the rows 1 and 3; change or delete one of them");
        next.run(tables -> tables.put(A, "1", "y"));
        next.run(tables -> tables.put(A, "2", "a"));

        assertThat(advance(next, 9)).isFalse();
        assertThat(keys(next, UNIQUE)).containsExactly("2", "1", "3");
    }

    @Test
    void aStepThatTheLoggedMigrationLacksStopsTheVersion() throws IOException {
        MigrationStep other = MigrationStep.drop(2, ScriptedMachine.B);
        ScriptedMachine leader = filled(Builds.machine(List.of(A), List.of(), other));
        ScriptedMachine next = builds.restart(leader, with(BY_VALUE, other, MigrationStep.index(2, BY_VALUE)));

        next.migrating().applyPart(2, leader.migrating().planPart(2, 9).changes());

        assertThatThrownBy(() -> next.versionRaised(2))
                .hasMessageEndingWith("declare MigrationStep.index for a version above 2");
    }

    @Test
    void anIndexReturnsAfterABuildThatHasLeftItOut() throws IOException {
        ScriptedMachine first = filled(with(UNIQUE));
        ScriptedMachine withoutTable = builds.restart(first, new ScriptedMachine());
        ScriptedMachine older = builds.restart(builds.restart(first, without()), without());
        older.run(tables -> tables.put(A, "4", "w"));

        assertThat(keys(builds.restart(withoutTable, with(UNIQUE)), UNIQUE)).containsExactly("3", "2", "1");
        assertThat(keys(builds.restart(older, with(UNIQUE)), UNIQUE)).containsExactly("4", "3", "2", "1");
        assertThat(keys(builds.stream(older, with(UNIQUE)), UNIQUE)).containsExactly("4", "3", "2", "1");

        older.run(tables -> tables.put(A, "5", "x"));
        assertThatThrownBy(() -> builds.restart(older, with(UNIQUE))).hasMessageContaining("the rows 3 and 5");
        assertThatThrownBy(() -> builds.stream(older, with(UNIQUE)))
                .hasMessageContaining("the row " + Bytes.ofUtf8("5") + " of a");
    }

    @Test
    void aChangedIndexIsRefused() throws IOException {
        ScriptedMachine first = filled(with(BY_VALUE));

        assertThatThrownBy(() -> builds.restart(first, with(UNIQUE))).hasMessageContaining("lacks rows");
        assertThatThrownBy(() -> builds.restart(first, with(BY_VALUE.onlyIf("x"::equals))))
                .hasMessageContainingAll("do not fit the functions", "JDK");
    }

    @Test
    void writesOfABuildThatKnowsNeitherIndexesNorTombstoneRangesAreNoticed() throws Exception {
        ScriptedMachine first = builds.open(with(BY_VALUE));
        first.run(tables -> IntStream.range(0, 100).forEach(i -> tables.put(A, "k" + i, "")));
        first.run(tables -> tables.deleteRange(A.all()));
        Path capture = builds.capture(first);
        putAsReleasedBuild(capture);
        ScriptedMachine next = builds.open(capture, with(BY_VALUE));

        assertThat(next.rows()).isEqualTo("k=v");
        assertThat(keys(next, BY_VALUE)).containsExactly("k");
    }

    private static void putAsReleasedBuild(Path directory) throws RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        try (var options = new Options();
                var writes = new WriteOptions();
                var flush = new FlushOptions();
                RocksDB db = RocksDB.open(
                        directory.toString(),
                        RocksDB.listColumnFamilies(options, directory.toString()).stream()
                                .map(ColumnFamilyDescriptor::new)
                                .toList(),
                        handles)) {
            for (ColumnFamilyHandle family : handles) {
                if (Bytes.wrap(family.getName()).toUtf8().equals(A.name())) {
                    db.put(family, writes.setDisableWAL(true), A.encodeKey("k"), A.encodeValue("v"));
                    db.flush(flush, family);
                }
            }
        }
    }

    @Test
    void aStepReplacesOrDropsAnIndexThatEarlierVersionsKeep() throws IOException {
        ScriptedMachine first = filled(with(BY_VALUE));
        TableIndex<String, String, String> byKey = A.index("i", String.class, (key, _) -> key);
        ScriptedMachine replacing = builds.restart(
                first, Builds.machine(List.of(A), List.of(BY_VALUE, byKey), MigrationStep.index(2, byKey)));
        ScriptedMachine dropping = builds.restart(first, with(BY_VALUE, MigrationStep.drop(2, BY_VALUE)));

        for (ScriptedMachine machine : List.of(replacing, dropping)) {
            assertThat(keys(machine, BY_VALUE)).containsExactly("3", "2", "1");
            assertThat(advance(machine, 9)).isFalse();
            assertThatThrownBy(() -> keys(machine, BY_VALUE)).hasMessageContaining("[code=NO_INDEX]");
        }
        assertThat(keys(replacing, byKey)).containsExactly("1", "2", "3");
        assertThatThrownBy(() -> builds.restart(dropping, with(BY_VALUE))).hasMessageContaining("lacks rows");
    }

    @Test
    void aDroppedIndexMustStayInTheConstructor() {
        assertThatThrownBy(() -> builds.open(Builds.machine(List.of(A), List.of(), MigrationStep.drop(2, UNIQUE))))
                .hasMessage("drop(2, a#i) uses an index that was not passed to the constructor");
    }

    @Test
    void anIndexHasTheRowsThatACorrectedBuildDoesNotConvertAgain() throws IOException {
        TableIndex<Integer, String, String> byNumber = A.index("i", int.class, value -> Integer.parseInt(value, 36));
        ScriptedMachine wrong = filled(
                with(byNumber, MigrationStep.convert(2, A, A, (key, value) -> key.equals("3") ? "?" : value + "1")));
        assertThatThrownBy(() -> IntStream.range(0, 9).forEach(_ -> advance(wrong, 1)))
                .hasRootCauseInstanceOf(NumberFormatException.class);

        ScriptedMachine corrected =
                builds.restart(wrong, with(byNumber, MigrationStep.convert(2, A, A, (_, value) -> value + "2")));

        assertThat(advance(corrected, 9)).isFalse();
        assertThat(keys(corrected, byNumber)).containsExactly("3", "2", "1");
        assertThat(corrected.rows()).isEqualTo("1=z1 2=y1 3=x2");
    }

    /** Only the leader runs the function, so one that invents an id works for a table without indexes. */
    @Test
    void anIndexHasTheRowsOfAFunctionThatNeverRepeatsItsResult() throws IOException {
        var ids = new AtomicLong();
        MigrationStep convert = MigrationStep.convert(2, A, A, (_, _) -> "id" + ids.incrementAndGet());
        MigrationStep fill = MigrationStep.fill(2, A, A, (key, _) -> Map.of(key, "id" + ids.incrementAndGet()));
        for (MigrationStep step : List.of(convert, fill)) {
            for (boolean isChangedAgain : List.of(false, true)) {
                ScriptedMachine machine = filled(with(UNIQUE, step));
                // The table is converted, and the index has begun.
                assertThat(advance(machine, 4)).isTrue();
                machine.run(tables -> tables.deleteRange(A.all()));
                machine.run(tables -> Map.of("0", "u", "9", "v").forEach((key, value) -> tables.put(A, key, value)));
                assertThat(advance(machine, 1)).isTrue();
                if (isChangedAgain) {
                    machine.run(tables -> tables.put(A, "0", "w"));
                }

                assertThat(advance(machine, 99)).isFalse();
                assertThat(keys(machine, UNIQUE)).containsExactlyInAnyOrder("0", "9");
            }
        }
    }

    @Test
    void theIndexOfADroppedTableIsEmptyAndARowOfItMustNotReplaceAnother() throws IOException {
        ScriptedMachine dropping = filled(with(UNIQUE, MigrationStep.drop(2, A)));
        ScriptedMachine merging = filled(with(BY_VALUE, MigrationStep.fill(2, A, A, (_, value) -> Map.of("", value))));

        assertThat(advance(dropping, 9)).isFalse();
        dropping.run(tables -> tables.put(A, "9", "x"));
        assertThat(keys(dropping, UNIQUE)).containsExactly("9");
        assertThatThrownBy(() -> advance(merging, 9)).hasMessageContaining("the same key from the rows 1 and 2");
    }

    @Test
    void aLargeTableIsDeletedWithItsIndex() throws IOException {
        ScriptedMachine machine = builds.open(with(BY_VALUE));
        machine.run(tables -> IntStream.rangeClosed(0, 10_000).forEach(i -> tables.put(A, "k" + i, "")));

        machine.run(tables -> {
            assertThat(tables.getAll(A, List.of("k1", "none", "k0")).keySet()).containsExactly("k1", "k0");
            tables.deleteRange(A.all());
        });
        assertThat(keys(machine, BY_VALUE)).isEmpty();
    }

    @Test
    void onlyTheTokenOfTheSameRangeIsAccepted() throws IOException {
        filled(with(BY_VALUE)).run(tables -> {
            String token = tables.page(BY_VALUE.all(), 2, null).next().orElseThrow();
            assertThat(token).matches("[A-Za-z0-9_-]+");
            assertThat(tables.page(BY_VALUE.all(), 1, token).values()).containsExactly("z");
            assertThat(tables.page(BY_VALUE.all(), 1, token).next()).isEmpty();
            for (Range<String, String> other : List.of(A.all(), BY_VALUE.all().descending(), BY_VALUE.where("y"))) {
                assertThatThrownBy(() -> tables.page(other, 1, token)).hasMessageContaining("[code=BAD_TOKEN]");
            }
            for (String bad : List.of("A", "AA", "%", token + "A", token.substring(0, token.length() - 2))) {
                assertThatThrownBy(() -> tables.page(BY_VALUE.all(), 1, bad)).hasMessageContaining("[code=BAD_TOKEN]");
            }
        });
    }

    @Test
    void theDigestHasEntriesAndRangesAndTellsTheirOrderFromThatOfAPut() throws IOException {
        Consumer<Tables> put = tables -> tables.put(A, "k", "v");
        Consumer<Tables> erase = tables -> tables.deleteRange(A.all());

        assertThat(digested(put, with(BY_VALUE))).isNotEqualTo(digested(put, without()));
        assertThat(digested(erase, without()))
                .isNotEqualTo(digested(tables -> tables.deleteRange(A.prefix("k")), without()));
        assertThat(digested(put.andThen(erase), without())).isNotEqualTo(digested(erase.andThen(put), without()));
    }

    /** Returns the last write to each row, like the digest. */
    private Map<String, String> digested(Consumer<Tables> command, ScriptedMachine machine) throws IOException {
        Map<String, String> rows = new HashMap<>();
        machine.attach(new Effects() {
            @Override
            public void emit(Bytes event) {}

            @Override
            public void schedule(String name, long atMillis, Bytes timed) {}

            @Override
            public void scheduleLease(String name, long leaseMillis, Bytes timed) {}

            @Override
            public boolean cancel(String name) {
                return false;
            }

            @Override
            public void digest(Bytes change) {}

            @Override
            public void digestRow(String table, Bytes key, @Nullable Bytes value) {
                rows.put(table + key, String.valueOf(value));
            }
        });
        builds.open(machine).run(command);
        return rows;
    }
}
