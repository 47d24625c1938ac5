// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Changes one table or index of a {@link RocksStateMachine} for a new version of the application. Immutable.
 *
 * <pre>{@code
 * protected List<MigrationStep> migrationSteps() {
 *     return List.of(
 *             MigrationStep.convert(2, OLD_JOBS, JOBS, (id, old) -> new Job(old.queue(), old.text(), 0)),
 *             MigrationStep.index(2, BY_QUEUE),
 *             MigrationStep.drop(2, STATISTICS));
 * }
 * }</pre>
 *
 * <p>All steps of a version read the tables of the earlier version, which commands and queries go on using. Their results
 * appear together, just before the version takes effect. A row that a command changes meanwhile is converted again.
 * If a step replaces a table, the indexes of that table are filled anew from its result.
 *
 * <p>The functions must depend only on their arguments. They run on the leader, and each replica tries them on a few
 * rows when it opens its state or takes a snapshot.
 *
 * <p>If a function throws on the leader, the migration stops until a corrected build leads. Rows
 * that are already converted stay, unless that build has other steps, cannot read those rows, or computes other index
 * entries for them. In these cases, the migration starts over.
 *
 * <p>After a function has thrown, the leader tries again, with pauses that grow from 1 s to 30 s.
 */
public final class MigrationStep {
    private final int version;
    private final @Nullable Table<?, ?> source;
    private final Table<?, ?> target;
    private final boolean keepsKeys;
    private final BiFunction<byte[], byte[], List<Row>> function;
    private final @Nullable TableIndex<?, ?, ?> index;
    private final boolean refusesDuplicates;

    private MigrationStep(
            int version,
            @Nullable Table<?, ?> source,
            Table<?, ?> target,
            boolean keepsKeys,
            BiFunction<byte[], byte[], List<Row>> function) {
        this(version, source, target, keepsKeys, function, null, false);
    }

    private MigrationStep(
            int version,
            @Nullable Table<?, ?> source,
            Table<?, ?> target,
            boolean keepsKeys,
            BiFunction<byte[], byte[], List<Row>> function,
            @Nullable TableIndex<?, ?, ?> index,
            boolean refusesDuplicates) {
        if (version < 2) {
            throw new IllegalArgumentException("a step leads to version 2 or higher, not to " + version);
        }
        this.version = version;
        this.source = source;
        this.target = Objects.requireNonNull(target);
        this.keepsKeys = keepsKeys;
        this.function = function;
        this.index = index;
        this.refusesDuplicates = refusesDuplicates;
    }

    /**
     * Returns a step that gives each row a new value under the same key. {@link Table#convertedIn} declares this step
     * for you, and also lets your code use the new type before the version rises.
     *
     * @param to usually a table with the same name and another codec. Pass only one of the two to the constructor of the
     *     state machine. A table with another name must be empty, or be dropped in the same version
     */
    public static <K, A, B> MigrationStep convert(
            int version, Table<K, A> from, Table<K, B> to, BiFunction<? super K, ? super A, ? extends B> conversion) {
        Objects.requireNonNull(conversion);
        return new MigrationStep(version, from.storedIn(version - 1), to.storedIn(version), true, (key, value) -> {
            Map.Entry<K, A> row = from.decode(version - 1, key, value);
            if (!Arrays.equals(to.encodeKey(row.getKey()), key)) {
                throw new IllegalArgumentException("the two tables encode the key differently; use fill for new keys");
            }
            return List.of(new Row(
                    key, to.encodeValue(version, row.getKey(), conversion.apply(row.getKey(), row.getValue()))));
        });
    }

    /**
     * Returns a step that derives any number of rows from each row. If several rows derive the same key, the value of the
     * last one in the order of {@code from} counts. But if {@code to} has an index, the migration stops at such rows.
     *
     * @param to a table that is empty, or is dropped in the same version. With the name of {@code from}, the derived rows
     *     replace that table, for example to change keys or to leave rows out
     */
    public static <K, V, L, W> MigrationStep fill(
            int version, Table<K, V> from, Table<L, W> to, BiFunction<? super K, ? super V, Map<L, W>> derivation) {
        Objects.requireNonNull(derivation);
        return new MigrationStep(version, from.storedIn(version - 1), to.storedIn(version), false, (key, value) -> {
            Map.Entry<K, V> row = from.decode(version - 1, key, value);
            List<Row> rows = new ArrayList<>();
            derivation
                    .apply(row.getKey(), row.getValue())
                    .forEach((newKey, newValue) ->
                            rows.add(new Row(to.encodeKey(newKey), to.encodeValue(version, newKey, newValue))));
            rows.sort(null);
            return rows;
        });
    }

    /**
     * Returns a step that removes all rows of a table, and frees their files. Other steps of the version may read it.
     *
     * @param table the form before this version. If commands then use its name with other keys, pass that form to the
     *     constructor of the state machine
     */
    public static MigrationStep drop(int version, Table<?, ?> table) {
        return new MigrationStep(version, null, table.storedIn(version - 1), false, (_, _) -> List.of());
    }

    /**
     * Returns a step that fills an index, which then exists from this version on. It replaces an earlier index with the same
     * name. Pass both to the constructor of the state machine.
     *
     * <p>If two rows have the same key in a unique index, the migration stops until a command changes one of them.
     */
    public static MigrationStep index(int version, TableIndex<?, ?, ?> index) {
        return index(version, index, index.table());
    }

    /** @param source the table of the index, or the source of the step that replaces it */
    static MigrationStep index(int version, TableIndex<?, ?, ?> index, Table<?, ?> source) {
        BiFunction<byte[], byte[], List<Row>> entries = (key, value) -> {
            byte[] entry = index.entryOf(key, value);
            return entry == null ? List.of() : List.of(new Row(entry, key));
        };
        return new MigrationStep(version, source, Table.raw(index.family()), false, entries, index, index.isUnique());
    }

    /** Returns a step that removes an index. Earlier versions still keep it, so pass it to the constructor. */
    public static MigrationStep drop(int version, TableIndex<?, ?, ?> index) {
        return drop(version, Table.raw(index.family()));
    }

    /**
     * Returns a copy for a target with this index. It stops at a row that the index cannot take, while a corrected function
     * can still convert that row. No row may replace another, whose entries would stay in the index.
     */
    MigrationStep checkedFor(TableIndex<?, ?, ?> ofTarget) {
        BiFunction<byte[], byte[], List<Row>> checked = function.andThen(rows -> {
            rows.forEach(row -> ofTarget.entryOf(row.key, Objects.requireNonNull(row.value)));
            return rows;
        });
        return new MigrationStep(version, source, target, keepsKeys, checked, index, !keepsKeys);
    }

    /** Checks the steps of a state machine with these tables, and groups them. */
    static Map<Integer, List<MigrationStep>> byVersion(List<MigrationStep> steps, Set<String> tables) {
        Set<String> written = new HashSet<>();
        for (MigrationStep step : steps) {
            if (step.source == null) {
                continue;
            }
            if (!tables.contains(step.source.name()) || (step.index == null && !tables.contains(step.target.name()))) {
                throw new IllegalArgumentException(step + " uses a table that was not passed to the constructor");
            } else if (!written.add(step.version + " " + step.target)) {
                throw new IllegalArgumentException(step + " writes the same table as another step of its version");
            }
        }
        return steps.stream().collect(Collectors.groupingBy(step -> step.version));
    }

    int version() {
        return version;
    }

    /** Null if the step drops its target. */
    @Nullable
    Table<?, ?> source() {
        return source;
    }

    Table<?, ?> target() {
        return target;
    }

    boolean keepsKeys() {
        return keepsKeys;
    }

    /** Null unless the step fills an index. */
    @Nullable
    TableIndex<?, ?, ?> filledIndex() {
        return index;
    }

    /** Returns whether commands also run the function, as they do for an index and for {@link Table#convertedIn}. */
    boolean isRepeatedByCommands() {
        return index != null || target.firstVersion() == version;
    }

    /** Returns whether the migration must stop if two rows derive the same key. */
    boolean refusesDuplicates() {
        return refusesDuplicates;
    }

    /** Returns a key of the source as text. */
    String describe(byte[] key) {
        return String.valueOf(Objects.requireNonNull(source).decodeKey(key));
    }

    /** Runs the application's function on a stored row. */
    List<Row> derive(byte[] key, byte[] value) {
        try {
            return function.apply(key, value);
        } catch (Exception e) {
            throw UserData.summarize(
                    new IllegalStateException(
                            this + " threw for the key " + Bytes.wrap(key) + decoded(key) + ": " + e, e),
                    this + " threw for a row: " + e.getClass().getName());
        }
    }

    private String decoded(byte[] key) {
        try {
            return " (" + ForeignText.quoted(describe(key)) + ")";
        } catch (RuntimeException _) {
            // The function may have thrown because the key cannot be decoded.
            return "";
        }
    }

    @Override
    public String toString() {
        if (index != null) {
            return "index(" + version + ", " + index + ")";
        }
        String tables =
                source == null ? "drop(" + version : (keepsKeys ? "convert(" : "fill(") + version + ", " + source;
        return tables + ", " + target + ")";
    }
}
