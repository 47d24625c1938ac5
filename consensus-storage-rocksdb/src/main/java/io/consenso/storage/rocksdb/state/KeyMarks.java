// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.OwnRows;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.manifest.Encodings;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records the {@linkplain KeyCodec#layout layout} of the stored keys of each table, because a build with other fields would
 * not find the rows. A table without a mark has keys of a codec. Marks are not part of the digest or of a stream.
 */
final class KeyMarks {
    private final StateDatabase database;
    private final IndexedBatch batch;

    KeyMarks(StateDatabase database, IndexedBatch batch) {
        this.database = database;
        this.batch = batch;
    }

    /** Returns the declarations with which commands use the tables of the constructor in a version. */
    static List<Table<?, ?>> tablesOf(
            int version, Collection<Table<?, ?>> declared, Map<Integer, List<MigrationStep>> steps) {
        List<MigrationStep> all = steps.keySet().stream()
                .sorted()
                .flatMap(to -> steps.getOrDefault(to, List.of()).stream())
                .filter(step -> step.filledIndex() == null)
                .toList();
        return declared.stream()
                .<Table<?, ?>>map(table -> formOf(table, version, all))
                .toList();
    }

    /**
     * The constructor gets any one form of a table. A version has the form that the next step reads or drops. Without such a
     * step, it has the declared form, unless a step has replaced that: then it has the form that was written last.
     */
    private static Table<?, ?> formOf(Table<?, ?> declared, int version, List<MigrationStep> steps) {
        int firstRead = Integer.MAX_VALUE;
        MigrationStep lastWriter = null;
        boolean isReplaced = false;
        for (MigrationStep step : steps) {
            Table<?, ?> source = step.source();
            Table<?, ?> before = source == null ? step.target() : source;
            if (before.name().equals(declared.name())) {
                if (step.version() > version) {
                    return before;
                } else if (before.keyLayout().equals(declared.keyLayout())) {
                    firstRead = Math.min(firstRead, step.version());
                    isReplaced |= Manifest.describe(before).equals(Manifest.describe(declared));
                }
            }
            if (step.version() <= version
                    && source != null
                    && step.target().name().equals(declared.name())) {
                lastWriter = step;
            }
        }
        if (lastWriter == null || lastWriter.version() < firstRead) {
            return declared;
        }
        // The declared rows may have gained fields since the last step wrote them.
        return isReplaced || !lastWriter.target().keyLayout().equals(declared.keyLayout())
                ? lastWriter.target()
                : declared;
    }

    /** Throws {@link IllegalStateException} unless the table finds its rows. Saves the batch. */
    void require(Table<?, ?> table, int version) {
        byte[] mark = batch.get(StateDatabase.OWN_FAMILY, key(table.name()));
        String stored = mark == null ? "" : Bytes.wrap(mark).toUtf8();
        if (stored.equals(table.keyLayout())) {
            return;
        } else if (stored.equals(OwnRows.UNKNOWN_LAYOUT)) {
            requireEnds(table, version);
        } else if (!Encodings.canRead(table.keyLayout(), stored)
                && ends(table).findAny().isPresent()) {
            throw changed(table, describe(stored), version, null);
        }
        set(table.name(), table.keyLayout());
        batch.save();
    }

    /**
     * Marks the layout of a table as unknown, because its rows come from a stream, which has no layouts. The first
     * build that declares the table checks it.
     */
    void forget(String table) {
        set(table, OwnRows.UNKNOWN_LAYOUT);
    }

    private void requireEnds(Table<?, ?> table, int version) {
        try {
            if (!table.keyLayout().isEmpty()) {
                ends(table).forEach(table::decodeKey);
            }
        } catch (IllegalArgumentException e) {
            throw changed(table, "other fields", version, e);
        }
    }

    /** Updates the marks after the last part of a migration. */
    void afterMigration(MigrationLayout layout) {
        layout.passes().stream().filter(pass -> !pass.fillsIndex()).forEach(pass -> set(pass.target(), pass.keys()));
    }

    /** Returns the first and the last key; none if the options of the table allow no such scans. */
    private Stream<byte[]> ends(Table<?, ?> table) {
        return Stream.of(KeyRange.ALL, KeyRange.ALL.descending())
                .filter(end -> database.canScan(table.name(), end))
                .map(end -> batch.scan(table.name(), end).findFirst())
                .flatMap(Optional::stream)
                .map(Map.Entry::getKey);
    }

    private static IllegalStateException changed(
            Table<?, ?> table, String stored, int version, @Nullable Exception cause) {
        return new IllegalStateException(
                "the stored keys of " + table + " have " + stored + ", but this build declares "
                        + describe(table.keyLayout()) + " for version " + version + " and would miss the rows; keep the"
                        + " former Table, and declare MigrationStep.fill from it to the new one for a higher version"
                        + (stored.contains("=") ? ", or keep the name of a renamed constant with @KeyName" : ""),
                cause);
    }

    private static String describe(String layout) {
        return layout.isEmpty() ? "a codec" : "the fields (" + layout + ")";
    }

    private void set(String table, String layout) {
        batch.put(
                StateDatabase.OWN_FAMILY,
                key(table),
                layout.isEmpty() ? null : Bytes.ofUtf8(layout).toArray());
    }

    private static byte[] key(String table) {
        return Bytes.ofUtf8(OwnRows.KEY_MARK + table).toArray();
    }
}
