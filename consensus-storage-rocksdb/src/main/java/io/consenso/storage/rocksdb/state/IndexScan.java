// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/** Finds the rows of a range of an index. Passes {@linkplain StaleEntries stale entries}, and reports long runs of them. */
final class IndexScan<K, V> implements Spliterator<IndexScan.Found<K, V>> {
    /** From this length on, it pays to jump over a run, and to remove it. */
    private static final int LONG_RUN = 64;

    private final Indexes.Rows stored;
    private final TableIndex<?, K, V> index;
    private final KeyRange range;
    private Iterator<Map.Entry<byte[], byte[]>> entries;
    private byte @Nullable [] lastFound;

    /** The keys of the table that may have stale entries. Read when one is met. */
    private KeyRange deleted = KeyRange.NONE;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Found<K, V>(byte[] entry, byte[] key, byte[] value, Map.Entry<K, V> row) {}

    private IndexScan(Indexes.Rows stored, TableIndex<?, K, V> index, KeyRange range) {
        this.stored = stored;
        this.index = index;
        this.range = range;
        entries = stored.rows(index.family(), range).iterator();
    }

    static <K, V> Stream<Found<K, V>> of(Indexes.Rows stored, TableIndex<?, K, V> index, KeyRange range) {
        return StreamSupport.stream(new IndexScan<>(stored, index, range), false);
    }

    /** Returns the row of one entry. */
    static <K, V> Optional<Found<K, V>> get(Indexes.Rows stored, TableIndex<?, K, V> index, byte[] entry) {
        byte[] key = stored.get(index.family(), entry);
        if (key == null) {
            return Optional.empty();
        }
        Found<K, V> found = find(stored, index, entry, key);
        if (found == null) {
            requireDeleted(stored, index, key);
        }
        return Optional.ofNullable(found);
    }

    private static <K, V> @Nullable Found<K, V> find(
            Indexes.Rows stored, TableIndex<?, K, V> index, byte[] entry, byte[] key) {
        byte[] value = StaleEntries.valueOf(stored, stored.mayHaveStaleEntries(), index, entry, key);
        if (value == null) {
            return null;
        }
        Map.Entry<K, V> row = index.table().decode(Map.entry(key, value));
        if (!Arrays.equals(index.entryOf(key, row), entry)) {
            throw Indexes.changed(index);
        }
        return new Found<>(entry, key, value, row);
    }

    /** Only the deletion of a range explains an entry without its row. Returns the keys that it covers. */
    private static KeyRange requireDeleted(Indexes.Rows stored, TableIndex<?, ?, ?> index, byte[] key) {
        KeyRange keys = StaleEntries.deletedKeys(stored, index);
        if (!keys.contains(key)) {
            throw Indexes.changed(index);
        }
        return keys;
    }

    @Override
    public boolean tryAdvance(Consumer<? super Found<K, V>> action) {
        // Valid only during this call, because a command may write between two rows.
        KeyRange vacant = KeyRange.NONE;
        long passed = 0;
        for (byte[] previous = null; entries.hasNext(); ) {
            Map.Entry<byte[], byte[]> next = entries.next();
            byte[] entry = next.getKey();
            byte[] key = next.getValue();
            Found<K, V> found = vacant.contains(key) ? null : find(stored, index, entry, key);
            if (found != null) {
                report(passed, entry);
                lastFound = entry;
                action.accept(found);
                return true;
            }
            if (!deleted.contains(key)) {
                deleted = requireDeleted(stored, index, key);
            }
            if (++passed % LONG_RUN == 0 && previous != null) {
                vacant = vacant.contains(key) ? vacant : vacantAround(key);
                jump(previous, next, vacant);
            }
            previous = entry;
        }
        report(passed, null);
        return false;
    }

    /**
     * Returns the keys around this key that have no row in the table, within the deleted range. If the key itself has a
     * row, the result ends before it.
     */
    private KeyRange vacantAround(byte[] key) {
        KeyRange below =
                firstRow(deleted.until(key).descending()).map(deleted::after).orElse(deleted);
        return firstRow(deleted.from(key)).map(below::until).orElse(below);
    }

    private Optional<byte[]> firstRow(KeyRange keys) {
        return stored.rows(index.table().name(), keys).findFirst().map(Map.Entry::getKey);
    }

    /**
     * Skips a run of stale entries with one seek. In an index that is not unique, an entry consists of the index key
     * and the key of its row. So for one index key, the entries of a range without rows are adjacent, and all stale.
     */
    private void jump(byte[] previous, Map.Entry<byte[], byte[]> stale, KeyRange vacant) {
        if (!index.isUnique() && vacant.contains(stale.getValue())) {
            byte[] shared = Arrays.copyOf(stale.getKey(), stale.getKey().length - stale.getValue().length);
            KeyRange neighbors = vacant.behind(shared);
            if (neighbors.contains(previous)) {
                entries = stored.rows(index.family(), range.past(neighbors)).iterator();
            }
        }
    }

    /** @param end the entry behind the run, or null if the range ends there */
    private void report(long passed, byte @Nullable [] end) {
        if (passed >= LONG_RUN) {
            KeyRange rest = lastFound == null ? range : range.after(lastFound);
            stored.passed(index, end == null ? rest : rest.before(KeyRange.only(end)));
        }
    }

    @Override
    public @Nullable Spliterator<Found<K, V>> trySplit() {
        return null;
    }

    @Override
    public long estimateSize() {
        return Long.MAX_VALUE;
    }

    @Override
    public int characteristics() {
        return ORDERED | NONNULL;
    }
}
