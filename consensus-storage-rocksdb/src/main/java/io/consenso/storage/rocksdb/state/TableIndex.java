// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Orders the rows of a {@link Table} by a second key. Each write to the table also changes the index. Immutable; declare it
 * as a constant, and pass it to the constructor of the {@link RocksStateMachine}.
 *
 * <pre>{@code
 * static final TableIndex<String, Long, Job> READY =
 *         JOBS.index("ready", String.class, Job::queue).onlyIf(job -> job.state() == State.READY);
 *
 * tables.scan(READY.where("mail")).findFirst()
 * }</pre>
 *
 * <p>Rows with equal keys in the index have the order of the table. The functions of an index must depend only on the row,
 * and must give the same results in every build. To change one, declare a new index and drop this one.
 *
 * <p>An index of a table that already has rows needs {@link MigrationStep#index}, or the replica does not start. Until the
 * version of that step, reading the index throws {@link ConsensusException.Rejected} with the code {@code NO_INDEX}.
 *
 * @param <I> the keys of the index
 * @param <K> the keys of the table
 * @param <V> the values of the table
 */
public final class TableIndex<I, K, V> {
    private static final char SEPARATOR = '#';

    private final Table<K, V> table;
    private final String family;
    private final KeyCodec<I> keys;
    private final BiFunction<? super K, ? super V, ? extends I> keyOfRow;
    private final BiPredicate<K, V> condition;
    private final boolean isUnique;
    private final @Nullable TableIndex<I, K, ?> former;

    private TableIndex(
            Table<K, V> table,
            String family,
            KeyCodec<I> keys,
            BiFunction<? super K, ? super V, ? extends I> keyOfRow,
            BiPredicate<K, V> condition,
            boolean isUnique) {
        this.table = table;
        this.family = family;
        this.keys = keys;
        this.keyOfRow = Objects.requireNonNull(keyOfRow);
        this.condition = condition;
        this.isUnique = isUnique;
        RowConversion<K, ?, V> conversion = table.conversion();
        former = conversion == null ? null : before(conversion);
    }

    private <A> TableIndex<I, K, A> before(RowConversion<K, A, V> conversion) {
        return new TableIndex<I, K, A>(
                conversion.former(),
                family,
                keys,
                (key, old) -> keyOfRow.apply(key, conversion.upgraded(key, old)),
                (key, old) -> condition.test(key, conversion.upgraded(key, old)),
                isUnique);
    }

    /** Returns this index for the row type that a version stores. */
    TableIndex<I, K, ?> storedIn(int version) {
        return former == null || version >= table.firstVersion() ? this : former.storedIn(version);
    }

    static <I, K, V> TableIndex<I, K, V> of(
            Table<K, V> table, String name, Class<I> type, BiFunction<? super K, ? super V, ? extends I> keyOfRow) {
        if (!ColumnFamilies.isTable(name)) {
            throw new IllegalArgumentException("the name of an index has the form of that of a table: " + name);
        }
        return new TableIndex<>(
                table, familyPrefix(table.name()) + name, KeyCodec.of(type), keyOfRow, (_, _) -> true, false);
    }

    /** Returns how the names of the column families of a table's indexes begin. */
    static String familyPrefix(String table) {
        return table + SEPARATOR;
    }

    static boolean isFamily(String name) {
        int at = name.indexOf(SEPARATOR);
        return at >= 0
                && ColumnFamilies.isTable(name.substring(0, at))
                && ColumnFamilies.isTable(name.substring(at + 1));
    }

    /**
     * Returns a copy in which no two rows have the same key. A put that would break this changes nothing, and throws {@link
     * ConsensusException.Rejected} with the code {@code DUPLICATE_KEY}.
     */
    public TableIndex<I, K, V> unique() {
        return new TableIndex<>(table, family, keys, keyOfRow, condition, true);
    }

    /** Returns a copy that has only the rows with such a value. The key of other rows is not computed. */
    public TableIndex<I, K, V> onlyIf(Predicate<? super V> included) {
        Objects.requireNonNull(included);
        return new TableIndex<>(
                table, family, keys, keyOfRow, condition.and((_, value) -> included.test(value)), isUnique);
    }

    /** Returns the range of all rows in this index. Its methods narrow it. */
    public Range<K, V> all() {
        return new Range<>(table, this, KeyRange.ALL);
    }

    /** Returns the range of the rows whose keys in this index begin with these fields, like {@link Table#where}. */
    public Range<K, V> where(Object first, Object... more) {
        return all().where(first, more);
    }

    /** Returns the key of the entry for a row, or null if it has none. The value of an entry is the key of its row. */
    byte @Nullable [] entryOf(byte[] key, Map.Entry<K, V> row) {
        if (!condition.test(row.getKey(), row.getValue())) {
            return null;
        }
        I own = keyOfRow.apply(row.getKey(), row.getValue());
        if (own == null) {
            throw new IllegalArgumentException("a row has the key null in " + this + "; leave it out with onlyIf");
        }
        byte[] encoded = keys.encode(own).toArray();
        return isUnique ? encoded : new Fields().raw(encoded).raw(key).toArray();
    }

    /** Like the other method, for a stored row. */
    byte @Nullable [] entryOf(byte[] key, byte[] value) {
        return entryOf(key, table.decode(Map.entry(key, value)));
    }

    /** Returns whether a stored row exists, and has this entry. */
    boolean gives(byte[] entry, byte[] key, byte @Nullable [] value) {
        return value != null && Arrays.equals(entryOf(key, value), entry);
    }

    /** Returns what can be compared of two declarations. */
    String definition() {
        return (isUnique ? "unique " : "by ") + keys.shape();
    }

    Table<K, V> table() {
        return table;
    }

    String family() {
        return family;
    }

    KeyCodec<I> fields() {
        return keys;
    }

    boolean isUnique() {
        return isUnique;
    }

    /** Returns the names of the table and of the index, such as {@code jobs#ready}. */
    @Override
    public String toString() {
        return family;
    }
}
