// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import static io.consenso.storage.rocksdb.state.Builds.read;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ConsensusException;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.DBOptions;
import org.rocksdb.Statistics;
import org.rocksdb.TickerType;

/** Deletes a large part of a table with indexes. In place of the time, the tests count the steps of RocksDB's iterators. */
@Tag("process") // waits for the disk
class StaleEntriesTest {
    private static final long DELETED = 12_000;
    private static final Table<Long, Long> ROWS = Table.of("rows", long.class, Codec.LONG);
    private static final TableIndex<Long, Long, Long> UNIQUE =
            ROWS.index("unique", long.class, value -> value).unique();
    private static final TableIndex<Long, Long, Long> PARITY = ROWS.index("parity", long.class, value -> value % 2);

    private Builds builds;
    private Statistics statistics;
    private ScriptedMachine machine;

    /** Leaves the rows {@link #DELETED} and the one after it. */
    @BeforeEach
    void begin(@TempDir Path directory) throws IOException {
        NativeLibrary.require(directory);
        statistics = new Statistics();
        builds = new Builds(directory);
        machine = builds.open(counting());
        machine.run(tables -> LongStream.range(0, DELETED + 2).forEach(key -> tables.put(ROWS, key, key)));
        assertThat(steps(() ->
                        machine.run(tables -> tables.deleteRange(ROWS.all().below(DELETED)))))
                .isLessThan(DELETED / 3);
    }

    @AfterEach
    void close() {
        builds.close();
        statistics.close();
    }

    private ScriptedMachine counting() {
        return new ScriptedMachine(List.of(ROWS), List.of(UNIQUE, PARITY)) {
            @Override
            protected void tuneDatabase(DBOptions options) {
                options.setStatistics(statistics);
            }
        };
    }

    private long steps(Runnable work) {
        long before = steps();
        work.run();
        return steps() - before;
    }

    private long steps() {
        return LongStream.of(
                        statistics.getTickerCount(TickerType.NUMBER_DB_NEXT),
                        statistics.getTickerCount(TickerType.NUMBER_DB_PREV),
                        statistics.getTickerCount(TickerType.NUMBER_ITER_SKIP))
                .sum();
    }

    private static List<Long> keys(TableReader tables, Range<Long, Long> range) {
        return tables.scan(range).map(Map.Entry::getKey).toList();
    }

    private long storedEntries(TableIndex<?, ?, ?> index) {
        return read(
                machine,
                view -> ((SnapshotView) view).rows(index.family(), KeyRange.ALL).count());
    }

    @Test
    void staleEntriesHideNoRowAndTakeNoUniqueKey() throws IOException {
        machine = builds.restart(machine, counting());
        machine.run(tables -> {
            assertThat(tables.get(UNIQUE, 5L)).isEmpty();
            tables.put(ROWS, 5L, 6L);
            tables.put(ROWS, 7L, 5L);
            tables.put(ROWS, 9L, 9L);
            assertThatThrownBy(() -> tables.put(ROWS, 6L, 6L)).hasMessageContaining("DUPLICATE_KEY");

            assertThat(keys(tables, UNIQUE.all())).containsExactly(7L, 5L, 9L, DELETED, DELETED + 1);
            tables.deleteRange(PARITY.where(0));
            assertThat(keys(tables, PARITY.all().descending())).containsExactly(DELETED + 1, 9L, 7L);
        });
    }

    @Test
    void aScanJumpsOverEntriesWithEqualKeys() {
        assertThat(steps(() -> machine.run(tables -> {
                    assertThat(keys(tables, PARITY.where(0))).containsExactly(DELETED);
                    assertThat(keys(tables, PARITY.where(1).descending())).containsExactly(DELETED + 1);
                })))
                .isLessThan(1_000);
    }

    @Test
    void aCommandPassesOtherEntriesOnce() {
        machine.run(tables -> {
            tables.delete(ROWS, DELETED);
            assertThat(keys(tables, UNIQUE.all())).containsExactly(DELETED + 1);
            assertThat(steps(() -> keys(tables, UNIQUE.all()))).isLessThan(200);
        });
        assertThat(storedEntries(UNIQUE)).isEqualTo(1);
    }

    @Test
    void aRejectedCommandRemovesOnlyEntriesThatWereStaleBeforeIt() {
        for (boolean writes : List.of(true, false)) {
            assertThatThrownBy(() -> machine.run(tables -> {
                        if (writes) {
                            tables.delete(ROWS, DELETED);
                        }
                        throw new ConsensusException.Rejected("found " + keys(tables, UNIQUE.all()));
                    }))
                    .hasMessageContaining("found");
        }
        assertThat(storedEntries(UNIQUE)).isEqualTo(2);
    }

    @Test
    void aViewRemovesTheRunThatItHasPassedButNoLaterEntry() {
        TableView view = machine.view(1);
        machine.run(tables -> tables.put(ROWS, 1L, 100L));
        assertThat(keys(view, UNIQUE.all())).containsExactly(DELETED, DELETED + 1);
        view.release();

        List<Long> found = read(machine, later -> keys(later, UNIQUE.all()));
        assertThat(found).containsExactly(1L, DELETED, DELETED + 1);
        assertThat(storedEntries(UNIQUE)).isEqualTo(3);
    }

    @Test
    void aRunIsKeptIfThePutsSinceItsViewAreNotKnownAnyMore() {
        TableView view = machine.view(1);
        machine.run(tables -> tables.put(ROWS, 1L, 100L));
        machine.run(tables -> LongStream.range(1, 5_000).forEach(i -> tables.put(ROWS, -i, 2 * DELETED + i)));
        assertThat(keys(view, UNIQUE.all())).containsExactly(DELETED, DELETED + 1);
        view.release();
        machine.run(_ -> {});

        machine.run(tables -> assertThat(tables.get(UNIQUE, 100L)).contains(100L));
    }

    @Test
    void aScanThatBeginsBehindTheStaleEntriesPassesNone() {
        assertThat(steps(() -> machine.run(tables ->
                        assertThat(keys(tables, UNIQUE.all().atLeast(DELETED))).containsExactly(DELETED, DELETED + 1))))
                .isLessThan(20);
    }

    /** The method of the guide. */
    private static boolean dropSome(Tables tables, Range<Long, Long> range) {
        var rows = tables.scan(range).limit(1_000).toList();
        rows.forEach(row -> tables.delete(ROWS, row.getKey()));
        return rows.size() == 1_000;
    }

    @Test
    void aLargeRangeOfAnIndexGoesInCommandsWhoseCostDoesNotGrow() throws IOException {
        long rows = 30_500;
        machine = builds.open(counting());
        machine.run(tables -> LongStream.rangeClosed(0, rows).forEach(key -> tables.put(ROWS, key, key)));
        Range<Long, Long> range = UNIQUE.all().below(rows);

        for (var repeats = new AtomicBoolean(true); repeats.get(); ) {
            assertThat(steps(() -> machine.run(tables -> repeats.set(dropSome(tables, range)))))
                    .isLessThan(6_000);
        }

        assertThat(steps(() -> machine.run(
                        tables -> assertThat(keys(tables, UNIQUE.all())).containsExactly(rows))))
                .isLessThan(6_000);
    }

    private long storedNotes() {
        KeyRange notes = KeyRange.prefix(Bytes.ofUtf8("s" + UNIQUE + "\0").toArray());
        return read(
                machine,
                view -> ((SnapshotView) view)
                        .rows(StateDatabase.OWN_FAMILY, notes)
                        .count());
    }

    @Test
    void aNoteGoesWithItsRowOrWithTheSweep() {
        machine.run(tables -> LongStream.range(-10, 1_200).forEach(key -> tables.put(ROWS, key, key)));
        machine.run(tables -> tables.put(ROWS, 2 * DELETED, -99L));
        assertThat(storedNotes()).isEqualTo(1_210);
        machine.run(tables -> tables.deleteRange(ROWS.all().atLeast(0).below(DELETED)));
        machine.run(tables -> tables.delete(ROWS, -1L));
        assertThat(storedNotes()).isEqualTo(9);

        for (int entry = 0; entry < 3_000; entry++) {
            machine.entryApplied();
        }
        assertThat(storedNotes()).isZero();
    }

    @Test
    void aNoteHidesNoEntryOfAnIndexThatWasFilledAgain() throws IOException {
        machine.run(tables -> tables.put(ROWS, 1L, 7L));
        ScriptedMachine converting = builds.restart(
                machine,
                Builds.machine(
                        List.of(ROWS),
                        List.of(UNIQUE, PARITY),
                        MigrationStep.convert(2, ROWS, ROWS, (_, value) -> value + 1)));
        assertThat(Builds.advance(converting, 99)).isFalse();
        ScriptedMachine without = builds.restart(machine, new ScriptedMachine(ROWS));
        without.run(tables -> tables.put(ROWS, 1L, 8L));
        machine.restore(new ByteArrayInputStream(without.canonical()));

        for (ScriptedMachine filled : List.of(converting, builds.restart(without, counting()), machine)) {
            filled.run(tables -> assertThat(tables.get(UNIQUE, 8L)).contains(8L));
        }
    }

    @Test
    void theSweepGoesOnAfterARestartAndReturnsForALaterDeletion() throws IOException {
        // These puts pay for the first part of a sweep, which passes their entries.
        machine.run(tables -> LongStream.range(1, 2_000).forEach(i -> tables.put(ROWS, DELETED + 1 + i, -i)));
        machine.run(tables -> tables.deleteRange(ROWS.all().above(DELETED + 1)));
        machine = builds.restart(machine, counting());

        for (int entry = 0; entry < 3_000; entry++) {
            machine.entryApplied();
        }

        assertThat(List.of(storedEntries(UNIQUE), storedEntries(PARITY))).containsOnly(2L);
        machine.run(tables -> assertThat(
                        StaleEntries.deletedKeys((Indexes.Rows) tables, UNIQUE).isEmpty())
                .isTrue());
    }
}
