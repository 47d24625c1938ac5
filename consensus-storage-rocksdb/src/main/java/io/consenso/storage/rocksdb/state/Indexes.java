// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The indexes of one version of the group. Computes their changes, and finds rows through them. */
final class Indexes {
    private final IndexPlan plan;
    private final int version;
    private final List<TableIndex<?, ?, ?>> all;
    private final Map<String, List<TableIndex<?, ?, ?>>> byTable = new HashMap<>();
    private final Set<TableIndex<?, ?, ?>> incomplete;
    private final StaleEntries stale;

    /** Reads single stored rows. */
    interface Lookup {
        byte @Nullable [] get(String family, byte[] key);
    }

    /** The stored rows that a command or a view sees. */
    interface Rows extends Lookup {
        Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range);

        /** See {@link StaleEntries#mayExist}. */
        boolean mayHaveStaleEntries();

        /** Receives a range of an index in which a scan has just passed many stale entries, and found no other. */
        void passed(TableIndex<?, ?, ?> index, KeyRange entries);

        /** Receives each row of a table before the application gets it. Throws if that may read no further row. */
        default void count(byte[] key, byte[] value) {}
    }

    /** A write to an index, or to a note of {@link StaleEntries}. */
    record Change(String family, Row entry) {
        /** Notes differ between replicas, so neither a limit nor the digest may count them. */
        boolean isNote() {
            return family.equals(StateDatabase.OWN_FAMILY);
        }
    }

    /** Prepares the database for the indexes of a version. Saves the batch. */
    Indexes(IndexPlan plan, int version, StateDatabase database, IndexedBatch batch) {
        this.plan = plan;
        this.version = version;
        all = plan.indexesOf(version);
        incomplete = new IndexMarks(batch).keepOnly(all);
        stale = new StaleEntries(batch, all);
        for (TableIndex<?, ?, ?> index : all) {
            byTable.computeIfAbsent(index.table().name(), _ -> new ArrayList<>())
                    .add(index);
            // Otherwise a command would wait for the new column family.
            database.write(index.family(), List.of());
        }
    }

    StaleEntries stale() {
        return stale;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    /** Throws {@link IllegalStateException} unless each index is complete, and its stored entries fit its declaration. */
    void requireUsable(IndexedBatch batch) {
        for (TableIndex<?, ?, ?> index : all) {
            requireComplete(index);
            if (!new IndexMarks(batch).matchesSample(index, stale.deletedKeys(index))) {
                // A scan throws the shorter message. That one must not change, because logged outcomes contain it.
                throw new IllegalStateException(changed(index).getMessage() + ". If only the JDK has changed, go back"
                        + " to the former one, because a function depends on its time zones or locales");
            }
        }
    }

    private void requireComplete(TableIndex<?, ?, ?> index) {
        if (incomplete.contains(index)) {
            throw new IllegalStateException("the index " + index + " lacks rows of its table, because it is new or has"
                    + " other fields, and no migration in the log has filled it; declare MigrationStep.index for a"
                    + " version above " + version);
        }
    }

    static IllegalStateException changed(TableIndex<?, ?, ?> index) {
        return new IllegalStateException("the entries of the index " + index + " do not fit the functions of this"
                + " build; keep the former ones, and fill a new index with MigrationStep.index"
                + (index.fields().layout().contains("=")
                        ? ", or keep the name of a renamed constant with @KeyName"
                        : ""));
    }

    /** Returns the indexes that a write to this table must change. */
    List<TableIndex<?, ?, ?>> of(String table) {
        return all.isEmpty() ? List.of() : byTable.getOrDefault(table, List.of());
    }

    /** Returns what a write to a table changes in its indexes. Rejects a duplicate, and writes nothing. */
    List<Change> changes(IndexedBatch batch, String table, byte[] key, byte @Nullable [] value) {
        return of(table).isEmpty() ? List.of() : changes(batch, table, key, batch.get(table, key), value);
    }

    /** Returns the changes for a row whose current value the caller has read. */
    List<Change> changes(
            IndexedBatch batch, String table, byte[] key, byte @Nullable [] current, byte @Nullable [] value) {
        // The new row is decoded, too. A codec may round a field, and a later write sees only what it has stored.
        var before = new StoredRow(key, current);
        var after = new StoredRow(key, value);
        List<Change> changes = new ArrayList<>();
        for (TableIndex<?, ?, ?> index : of(table)) {
            requireComplete(index);
            byte[] gone = before.entryIn(index);
            byte[] added = after.entryIn(index);
            boolean keepsEntry = Arrays.equals(gone, added);
            if ((!keepsEntry || before.exists() != after.exists()) && stale.needsNote(index, key)) {
                changes.add(StaleEntries.note(index, key, after.exists(), added));
            }
            if (keepsEntry) {
                continue;
            }
            if (gone != null) {
                changes.add(new Change(index.family(), new Row(gone, null)));
            }
            if (added != null) {
                if (index.isUnique() && isTaken(batch, index, added)) {
                    throw new ConsensusException.Rejected(
                            "DUPLICATE_KEY", "another row has the same key in the unique index " + index);
                }
                changes.add(new Change(index.family(), new Row(added, key)));
            }
        }
        return changes;
    }

    private boolean isTaken(IndexedBatch batch, TableIndex<?, ?, ?> index, byte[] entry) {
        byte[] owner = batch.get(index.family(), entry);
        return owner != null && !stale.isStale(index, entry, owner);
    }

    /** Decodes a row once for all indexes of its table. */
    private static final class StoredRow {
        private final byte[] key;
        private final byte @Nullable [] value;
        private final Map<Table<?, ?>, Map.Entry<?, ?>> decoded = new HashMap<>(2);

        StoredRow(byte[] key, byte @Nullable [] value) {
            this.key = key;
            this.value = value;
        }

        boolean exists() {
            return value != null;
        }

        @SuppressWarnings("unchecked") // the table of the index has decoded it
        <K, V> byte @Nullable [] entryIn(TableIndex<?, K, V> index) {
            byte[] stored = value;
            return stored == null
                    ? null
                    : index.entryOf(key, (Map.Entry<K, V>)
                            decoded.computeIfAbsent(index.table(), table -> table.decode(Map.entry(key, stored))));
        }
    }

    /** Returns the bytes that this version stores for a value. */
    <K, V> byte[] encode(Table<K, V> table, K key, V value) {
        plan.requireRowType(table, version);
        return table.encodeValue(version, key, value);
    }

    /** Decodes a value that this version has stored. */
    <K, V> Optional<V> decode(Table<K, V> table, K key, byte @Nullable [] value) {
        plan.requireRowType(table, version);
        return value == null ? Optional.empty() : Optional.of(table.decodeValue(version, key, value));
    }

    /** Returns the rows of a range of a table or of an index. */
    <K, V> Stream<Map.Entry<K, V>> scan(Rows stored, Range<K, V> range) {
        return scan(stored, range, _ -> true);
    }

    /** Returns those rows of a range whose keys in the table pass a filter. */
    <K, V> Stream<Map.Entry<K, V>> scan(Rows stored, Range<K, V> range, Predicate<byte[]> filter) {
        Table<K, V> table = range.table();
        TableIndex<?, K, V> index = range.index();
        if (index == null) {
            plan.requireRowType(table, version);
            return stored.rows(range.family(), range.keys())
                    .filter(row -> filter.test(row.getKey()))
                    .map(row -> {
                        stored.count(row.getKey(), row.getValue());
                        return table.decode(version, row.getKey(), row.getValue());
                    });
        }
        return IndexScan.of(stored, requireReadable(index), range.keys())
                .filter(found -> filter.test(found.key()))
                .map(found -> rowOf(stored, table, found));
    }

    @SuppressWarnings("unchecked") // from its first version on, this table has decoded the row
    private <K, V> Map.Entry<K, V> rowOf(Rows stored, Table<K, V> table, IndexScan.Found<K, ?> found) {
        stored.count(found.key(), found.value());
        return version >= table.firstVersion()
                ? (Map.Entry<K, V>) found.row()
                : table.decode(version, found.key(), found.value());
    }

    /** Returns the value of the first row with a key in an index. */
    <I, K, V> Optional<V> get(Rows stored, TableIndex<I, K, V> index, I key) {
        Range<K, V> range = index.where(key);
        if (!index.isUnique()) {
            return scan(stored, range).findFirst().map(Map.Entry::getValue);
        }
        return IndexScan.get(stored, requireReadable(index), range.keys().lower)
                .map(found -> rowOf(stored, index.table(), found).getValue());
    }

    /** Returns a declared index in the form that this version stores. */
    <K> TableIndex<?, K, ?> requireReadable(TableIndex<?, K, ?> index) {
        TableIndex<?, K, ?> form = index.storedIn(version);
        if (!plan.declares(index)) {
            throw new IllegalArgumentException("the index " + index + " was not passed to the constructor");
        } else if (!all.contains(form)) {
            throw new ConsensusException.Rejected(
                    "NO_INDEX", "version " + version + " of the group does not have the index " + index);
        }
        requireComplete(form);
        plan.requireRowType(index.table(), version);
        return form;
    }
}
