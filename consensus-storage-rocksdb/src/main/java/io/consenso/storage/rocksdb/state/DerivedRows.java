// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The rows that a migration has derived, with those of a part that is not applied yet, as the steps of this build see them. */
final class DerivedRows {
    private final List<MigrationStep> passes;
    private final @Nullable RunningMigration stored;
    private final Map<PassKey, List<Row>> added = new HashMap<>();

    record PassKey(int pass, Bytes key) {
        PassKey(int pass, byte[] key) {
            this(pass, Bytes.wrap(key));
        }
    }

    /** Says that the work so far does not fit the functions of this build. */
    static final class MismatchException extends IllegalStateException {
        private static final long serialVersionUID = 1;

        MismatchException(String message, @Nullable Throwable cause) {
            super(message, cause);
        }

        @Override
        @SuppressWarnings("OverrideThrowableToString") // operators read this text, and the class tells them nothing
        public String toString() {
            return String.valueOf(getMessage());
        }
    }

    DerivedRows(List<MigrationStep> steps, @Nullable RunningMigration stored) {
        passes = steps.stream().filter(step -> step.source() != null).toList();
        this.stored = stored;
    }

    void add(int pass, byte[] key, List<Row> rows) {
        added.put(new PassKey(pass, key), rows);
    }

    @Nullable
    List<Row> inPart(int pass, byte[] key) {
        return added.get(new PassKey(pass, key));
    }

    /** Returns the rows that a source key has after the records so far. */
    List<Row> of(int pass, byte[] key) {
        List<Row> rows = inPart(pass, key);
        return rows != null ? rows : Objects.requireNonNull(stored).shadow(pass).rowsOf(key);
    }

    /**
     * Runs a pass on a source row. An index of a replaced table takes the rows that the migration has for that table, because
     * running the conversion again could give other rows, for example in a corrected build.
     */
    List<Row> derive(int pass, byte[] key, byte @Nullable [] value) {
        if (value == null) {
            return List.of();
        }
        int writer = writerOf(pass);
        return writer == pass ? passes.get(pass).derive(key, value) : entries(pass, of(writer, key));
    }

    private List<Row> entries(int pass, List<Row> rows) {
        return rows.stream()
                .flatMap(row -> passes.get(pass).derive(row.key, Objects.requireNonNull(row.value)).stream())
                .toList();
    }

    /** Returns the pass that replaces the table of an index, or else the given pass. */
    private int writerOf(int pass) {
        TableIndex<?, ?, ?> index = passes.get(pass).filledIndex();
        for (int writer = 0; index != null && writer < pass; writer++) {
            if (passes.get(writer).target().name().equals(index.table().name())) {
                return writer;
            }
        }
        return pass;
    }

    /** Returns whether this build would convert the source row differently. */
    boolean isOutdated(int pass, byte[] key, byte @Nullable [] value) {
        int writer = writerOf(pass);
        return stored != null
                && inPart(writer, key) == null
                && stored.shadow(writer).has(key)
                && !stored.isDirty(writer, key)
                && !areEqual(of(writer, key), derive(writer, key, value));
    }

    /**
     * Throws {@link MismatchException} unless this build can use what a pass has derived from a source row. It must be able to
     * read the rows, and to index them. If commands repeat the step, it must also compute the same rows.
     */
    void requireUsable(int pass, byte[] key, Supplier<byte @Nullable []> value) {
        MigrationStep step = passes.get(pass);
        List<Row> rows = of(pass, key);
        try {
            rows.forEach(row -> step.target().valueCodec().decode(Bytes.wrap(Objects.requireNonNull(row.value))));
            IntStream.range(pass + 1, passes.size())
                    .filter(index -> writerOf(index) == pass)
                    .forEach(index -> entries(index, rows));
            boolean isUsable = step.isRepeatedByCommands()
                    ? areEqual(rows, derive(pass, key, value.get()))
                    : rows.stream().allMatch(row -> keepsBytes(step.target(), row.key))
                            || derive(pass, key, value.get()).containsAll(rows);
            if (isUsable) {
                return;
            }
        } catch (Exception e) {
            throw UserData.summarize(
                    new MismatchException(
                            "the result of " + step + " for the row " + step.describe(key) + " is unusable: " + e, e),
                    "the result of " + step + " for a row is unusable: "
                            + e.getClass().getName());
        }
        throw UserData.summarize(
                new MismatchException(step + " computes another result for the row " + step.describe(key), null),
                step + " computes another result for a row");
    }

    /** A row is found by the bytes of its key. */
    private static <K> boolean keepsBytes(Table<K, ?> table, byte[] key) {
        try {
            return Arrays.equals(table.encodeKey(table.decodeKey(key)), key);
        } catch (Throwable _) {
            // A codec for keys that are never scanned may have a stub, which can also throw an Error.
            return false;
        }
    }

    /** {@link Row#equals} compares only the keys. */
    private static boolean areEqual(List<Row> some, List<Row> others) {
        List<Row> left = some.stream().sorted().toList();
        List<Row> right = others.stream().sorted().toList();
        return left.equals(right)
                && IntStream.range(0, left.size()).allMatch(i -> Arrays.equals(left.get(i).value, right.get(i).value));
    }
}
