// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.internal.disk.RowPrefetch;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.batch.Scan;
import io.consenso.storage.rocksdb.internal.state.database.CacheWarmer;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the rows that a command will read; see {@link RocksStateMachine#prefetch}. Each method returns at once. The reads
 * run in parallel, and bring the rows into the cache. Thread-safe.
 *
 * <pre>{@code
 * protected void prefetch(Pay pay, TablePrefetcher rows) {
 *     rows.get(ACCOUNTS, pay.payer());
 *     rows.get(INVOICES_BY_NUMBER, pay.invoice(), invoice -> rows.get(ACCOUNTS, invoice.payee()));
 * }
 * }</pre>
 *
 * <p>A function {@code then} lets one read follow another. It runs on the thread for hints, only for a row that exists. Its
 * value may be older than the one that the command will see, so use it only to name further rows. It may be skipped for
 * a row above 256 KiB.
 *
 * <p>Reads are dropped once their command has been applied, and after about 4,000 for one command.
 */
public final class TablePrefetcher {
    /** Thousands of functions may wait for their turn. So a larger value does not wait with them, but stays in the cache. */
    private static final int WAITING_VALUE_BYTES_MAX = 8 << 10;

    private final StateDatabase database;
    private final CacheWarmer cache;
    private final int version;
    private final RowPrefetch.Tasks tasks;

    private TablePrefetcher(OpenTables state, RowPrefetch.Tasks tasks) {
        database = state.database();
        cache = database.warmer();
        version = state.version();
        this.tasks = tasks;
    }

    /** Reads the row of a key. */
    public <K, V> void get(Table<K, V> table, K key) {
        row(database.familyOf(table.name()), table.encodeKey(key));
    }

    /** Reads the row of a key, and passes its value to {@code then}. */
    public <K, V> void get(Table<K, V> table, K key, Consumer<? super V> then) {
        database.requireNamed(table.name());
        row(table, table.encodeKey(key), Objects.requireNonNull(then));
    }

    /** Reads the first entry of an index with this key, and then its row. */
    public <I, K, V> void get(TableIndex<I, K, V> index, I key) {
        first(index, key, null);
    }

    /** Reads the first entry of an index with this key, then its row, and passes the value to {@code then}. */
    public <I, K, V> void get(TableIndex<I, K, V> index, I key, Consumer<? super V> then) {
        first(index, key, Objects.requireNonNull(then));
    }

    /** Reads the first rows of a range of a table or of an index, but at most 128. */
    public <K, V> void scan(Range<K, V> range, int rowsMax) {
        rows(range, rowsMax, null);
    }

    /** Reads the first rows of a range, but at most 128, and passes each value to {@code then}. */
    public <K, V> void scan(Range<K, V> range, int rowsMax, Consumer<? super V> then) {
        rows(range, rowsMax, Objects.requireNonNull(then));
    }

    /** Reads the timer with this name, for a command that sets or cancels it. */
    public void timer(String name) {
        row(ColumnFamilies.TIMER_NAMES, name.getBytes(StandardCharsets.UTF_8));
    }

    private void row(String family, byte[] key) {
        tasks.read(() -> cache.get(family, key));
    }

    private <V> void row(Table<?, V> table, byte[] key, @Nullable Consumer<? super V> then) {
        tasks.read(() -> pass(table, key, cache.get(table.name(), key), then));
    }

    private <I, V> void first(TableIndex<I, ?, V> index, I key, @Nullable Consumer<? super V> then) {
        Range<?, V> range = index.where(key);
        if (!index.isUnique()) {
            rows(range, 1, then);
            return;
        }
        // A command finds a unique entry through the Bloom filters of RocksDB, which a scan would not load.
        database.requireNamed(index.table().name());
        tasks.read(() -> {
            byte[] rowKey = cache.get(index.family(), range.keys().lower);
            if (rowKey != null) {
                row(index.table(), rowKey, then);
            }
        });
    }

    private <V> void rows(Range<?, V> range, int rowsMax, @Nullable Consumer<? super V> then) {
        database.requireNamed(range.table().name());
        tasks.read(() -> {
            for (Map.Entry<byte[], byte[]> found : Scan.prefetch(cache, range.family(), range.keys(), rowsMax)) {
                if (range.index() == null) {
                    pass(range.table(), found.getKey(), found.getValue(), then);
                } else {
                    row(range.table(), found.getValue(), then);
                }
            }
        });
    }

    private <K, V> void pass(
            Table<K, V> table, byte[] key, byte @Nullable [] stored, @Nullable Consumer<? super V> then) {
        if (stored != null && then != null) {
            byte[] small = stored.length <= WAITING_VALUE_BYTES_MAX ? stored : null;
            tasks.hint(() -> accept(table, key, small == null ? cache.get(table.name(), key) : small, then));
        }
    }

    private <K, V> void accept(Table<K, V> table, byte[] key, byte @Nullable [] stored, Consumer<? super V> then) {
        if (stored == null) {
            return;
        }
        V value;
        try {
            value = table.decodeValue(version, table.decodeKey(key), stored);
        } catch (RuntimeException _) {
            // A migration may have converted the table meanwhile. Otherwise the command meets the same error.
            return;
        }
        then.accept(value);
    }

    /** Prefetches for the commands and timers of an open state machine. */
    record OfMachine<C>(RocksStateMachine<C, ?, ?, ?> machine, OpenTables state) implements RowPrefetch {
        @Override
        @SuppressWarnings("unchecked") // the codec of a wrapper may give another type, and the calls then throw
        public void command(Object decoded, RowPrefetch.Tasks tasks) {
            C command = (C) decoded;
            var rows = new TablePrefetcher(state, tasks);
            // The key comes first, so that two threads never use the decoded command at once.
            machine.idempotencyKey(command, state.version())
                    .ifPresent(key -> rows.row(IdempotencyKeys.OUTCOMES, key.getBytes(StandardCharsets.UTF_8)));
            tasks.hint(() -> machine.prefetch(command, rows));
        }

        @Override
        public void timer(String name, Bytes command, RowPrefetch.Tasks tasks) {
            var rows = new TablePrefetcher(state, tasks);
            rows.timer(name);
            tasks.hint(() -> {
                C decoded;
                try {
                    decoded = machine.schema().commands().decode(command);
                } catch (RuntimeException _) {
                    // The timer reports that when it fires.
                    return;
                }
                machine.prefetch(decoded, rows);
            });
        }

        @Override
        public void timersFrom(byte[] key, RowPrefetch.Tasks tasks) {
            CacheWarmer cache = state.database().warmer();
            tasks.read(() -> cache.scan(ColumnFamilies.TIMERS, KeyRange.ALL.from(key), Integer.MAX_VALUE));
        }

        @Override
        public int readsMax() {
            return state.database().warmer().readsMax();
        }

        @Override
        public long applyWaitNanos() {
            return state.database().waitNanos();
        }

        @Override
        public long prefetchWaitNanos() {
            return state.database().warmer().waitNanos();
        }
    }
}
