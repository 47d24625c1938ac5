// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Tests that a prefetched row reaches its command without a second search, and never after a change. */
class CacheWarmerTest {
    private static final String TABLE = "table";
    private static final byte[] KEY = {7};

    @TempDir
    Path directory;

    private StateDatabase database;

    @BeforeEach
    void open() throws IOException {
        database = StateDatabase.open(directory.resolve("live"), new Untuned(Set.of(TABLE, "other")));
        put(database, TABLE, 1);
    }

    @AfterEach
    void close() {
        database.close();
    }

    private static void put(StateDatabase target, String family, int value) {
        target.write(family, List.of(new Row(KEY, new byte[] {(byte) value})));
    }

    private byte[] get() {
        return database.get(null, TABLE, KEY);
    }

    private void prefetch() {
        database.warmer().get(TABLE, KEY);
    }

    @Test
    void aCommandGetsItsOwnCopyWithoutASearch() throws IOException, RocksDBException {
        database.capture(directory.resolve("capture"), false);
        database.close();
        database = StateDatabase.open(directory.resolve("capture"), new Untuned(Set.of(TABLE, "other")));
        database.write(TABLE, List.of(new Row(new byte[] {9}, KEY)));
        database.warmer().get(TABLE, KEY)[0] = 99;

        // The counters belong to the thread, so any database shows them.
        try (RocksDB any = RocksDB.open(directory.resolve("any").toString())) {
            long searches = any.getPerfContext().getFromMemtableCount();
            assertThat(get()).containsExactly(1);
            assertThat(any.getPerfContext().getFromMemtableCount()).isEqualTo(searches);
            assertThat(database.get(null, TABLE, new byte[] {8})).isNull();
            assertThat(any.getPerfContext().getFromMemtableCount()).isEqualTo(searches + 1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1 << 10, 1 + (1 << 10), 256 << 10, 1 + (256 << 10)})
    void onlyTheCommandGetsAVeryLargeValue(int length) {
        database.write(TABLE, List.of(new Row(KEY, new byte[length])));

        assertThat(database.warmer().get(TABLE, KEY)).isEqualTo(length > 256 << 10 ? null : new byte[length]);
        assertThat(get()).hasSize(length);
    }

    @Test
    void aPutADeletionAndAnInsertOutdateARow() {
        prefetch();
        put(database, TABLE, 2);
        assertThat(get()).containsExactly(2);

        prefetch();
        database.write(TABLE, List.of(new Row(KEY, null)));
        assertThat(get()).isNull();

        prefetch();
        put(database, TABLE, 3);
        assertThat(get()).containsExactly(3);
    }

    @Test
    void aDeletedRangeOutdatesARow() {
        database.write(
                TABLE,
                IntStream.range(0, 100)
                        .mapToObj(key -> new Row(new byte[] {(byte) key}, KEY))
                        .toList());
        prefetch();

        database.deleteRange(TABLE, KeyRange.ALL);

        assertThat(get()).isNull();
    }

    @Test
    void aMigrationOutdatesARow() {
        put(database, ColumnFamilies.shadowOf(TABLE), 2);
        prefetch();

        database.replaceTables(List.of(TABLE), List.of());

        assertThat(get()).containsExactly(2);
    }

    @Test
    void noViewNoOtherTableAndNoOtherDatabaseGetsARow() throws IOException {
        ReadOptions view = database.takeSnapshot();
        put(database, TABLE, 2);
        StateDatabase other = StateDatabase.open(directory.resolve("other"), new Untuned(Set.of(TABLE, "other")));
        try {
            // Both databases then have the same sequence number.
            put(other, TABLE, 3);
            put(other, TABLE, 4);
            prefetch();

            assertThat(database.get(view, TABLE, KEY)).containsExactly(1);
            assertThat(database.get(null, "other", KEY)).isNull();
            assertThat(other.get(null, TABLE, KEY)).containsExactly(4);
        } finally {
            other.close();
        }
    }

    /** With unordered writes, RocksDB would raise its sequence number before a row can be read. */
    @Tag("process")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadThatOverlapsAWriteIsNotUsed(boolean asksForUnorderedWrites) throws IOException, InterruptedException {
        database.close();
        database = StateDatabase.open(
                directory.resolve("tuned"),
                new Untuned(Set.of(TABLE), options -> options.setUnorderedWrite(asksForUnorderedWrites)));
        var reader = new Thread(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                prefetch();
            }
        });
        reader.start();
        try {
            for (int value = 0; value < 200_000; value++) {
                put(database, TABLE, value);
                assertThat(get()[0]).isEqualTo((byte) value);
            }
        } finally {
            reader.interrupt();
            reader.join();
        }
    }

    /** A deleted range empties the cache, so the readers often add the row while it is being written. */
    @Tag("process")
    @Test
    void viewsAndPrefetchesThatOverlapChangesSeeTheirOwnRows() throws Exception {
        List<Row> range = IntStream.range(0, 100)
                .mapToObj(key -> new Row(new byte[] {(byte) key}, new byte[] {0}))
                .toList();
        ExecutorService readers = Executors.newSingleThreadExecutor();
        try {
            for (int round = 0; round < 5_000; round++) {
                byte[] before = get();
                ReadOptions view = database.takeSnapshot();
                Future<?> reading = readers.submit(() -> {
                    for (int i = 0; i < 20; i++) {
                        prefetch();
                        assertThat(database.get(view, TABLE, KEY)).isEqualTo(before);
                    }
                });
                database.write(TABLE, range);
                database.deleteRange(TABLE, KeyRange.ALL);
                if (round % 2 == 0) {
                    put(database, TABLE, round);
                }
                reading.get();
                database.release(view);
                assertThat(get()).isEqualTo(round % 2 == 0 ? new byte[] {(byte) round} : null);
            }
        } finally {
            readers.shutdownNow();
        }
    }

    @Test
    void aClosedDatabaseHasNoRows() {
        database.close();

        assertThat(database.warmer().get(TABLE, KEY)).isNull();
        assertThat(database.warmer().scan(TABLE, KeyRange.ALL, 1)).isEmpty();
    }
}
