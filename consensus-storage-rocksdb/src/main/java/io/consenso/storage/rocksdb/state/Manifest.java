// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Condition;
import io.consenso.storage.rocksdb.internal.state.manifest.Difference.Subject;
import io.consenso.storage.rocksdb.internal.state.manifest.Encodings;
import io.consenso.storage.rocksdb.internal.state.manifest.ManifestComparison;
import io.consenso.storage.rocksdb.internal.state.manifest.ManifestFile;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.proto.StateManifest.Encoding;
import io.consenso.storage.rocksdb.proto.StateManifest.Step;
import io.consenso.storage.rocksdb.proto.StateManifest.Steps;
import io.consenso.storage.rocksdb.proto.StateManifest.StoredIndex;
import io.consenso.storage.rocksdb.proto.StateManifest.StoredTable;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * Keeps the manifest of an open state, and refuses a build that would misread or ignore rows. {@link
 * ManifestComparison} says what differs, and the stored rows decide whether that does harm. The manifest is not part of
 * the digest or of a stream.
 */
final class Manifest {
    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);
    private static final int SAMPLE_ROWS = 8;

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final Collection<Table<?, ?>> declared;
    private final IndexPlan plan;
    private final StateManifest.Builder stored;

    /** If so, the constructor of the state machine may have the values of another version than the stored one. */
    private final boolean convertsWithoutSteps;

    Manifest(
            StateDatabase database,
            IndexedBatch batch,
            Collection<Table<?, ?>> declared,
            IndexPlan plan,
            StateManifest found,
            boolean convertsWithoutSteps) {
        this.database = database;
        this.batch = batch;
        this.declared = declared;
        this.plan = plan;
        this.convertsWithoutSteps = convertsWithoutSteps;
        stored = found.toBuilder();
    }

    /** Throws unless this build can use the rows of a version. Writes the batch. */
    void require(int version) {
        List<Table<?, ?>> tables = KeyMarks.tablesOf(version, declared, plan.steps());
        tables.forEach(table -> new KeyMarks(database, batch).require(table, version));
        batch.write();
        StateManifest own = describe(tables, version);
        for (Difference difference : ManifestComparison.compare(stored.build(), own)) {
            if (!isHarmless(difference, tables, version)) {
                refuse(difference, version, isCertain(difference.subject(), difference.name()));
            }
        }
        for (Table<?, ?> table : tables) {
            requireSample(table, Subject.KEYS, version);
            requireSample(table, Subject.VALUES, version);
        }
        adopt(own, version);
    }

    private static void refuse(Difference difference, int version, boolean isCertain) {
        if (isCertain) {
            throw new IllegalArgumentException(difference.explain(version));
        }
        LOG.warn("This build may misread rows: {}", difference.explain(version));
    }

    /** Commands can use other codecs than those of the constructor. Returns false if there is a sign of that. */
    private boolean isCertain(Subject subject, String name) {
        StoredTable table = stored.getTablesOrDefault(name, StoredTable.getDefaultInstance());
        return switch (subject) {
            case KEYS -> !table.getKeys().getHasUnreadableRows();
            case VALUES -> !table.getValues().getHasUnreadableRows() && !convertsWithoutSteps;
            case TABLE, INDEX, STEP -> true;
        };
    }

    private boolean isHarmless(Difference difference, List<Table<?, ?>> tables, int version) {
        String name = difference.name();
        if (difference.condition() == Condition.EMPTY) {
            return rows(name).findFirst().isEmpty();
        }
        LOG.info("The declaration of {} has changed, so all of its rows are checked", name);
        if (difference.subject() == Subject.INDEX) {
            return plan.indexesOf(version).stream()
                    .filter(index -> index.family().equals(name))
                    .allMatch(index -> new IndexMarks(batch)
                            .hasEntries(index, rows(index.table().name())));
        }
        return tables.stream()
                .filter(table -> table.name().equals(name))
                .allMatch(table -> rows(name)
                        .allMatch(row -> failure(table, difference.subject(), difference.condition(), row)
                                .isEmpty()));
    }

    private Stream<Map.Entry<byte[], byte[]>> rows(String table) {
        return database.canScan(table, KeyRange.ALL) ? batch.scan(table, KeyRange.ALL) : Stream.empty();
    }

    /**
     * Tries a codec on the rows that the former build could read. Without a manifest, that build may have failed as well,
     * so only JSON that fits no row at either end of the table is refused.
     */
    private void requireSample(Table<?, ?> table, Subject subject, int version) {
        String name = table.name();
        boolean isKnown = stored.containsTables(name);
        StoredTable described = stored.getTablesOrDefault(name, describe(table));
        Encoding encoding = subject == Subject.KEYS ? described.getKeys() : described.getValues();
        if (encoding.getHasUnreadableRows()) {
            return;
        }
        var sample = new ArrayList<>(database.sample(name, false, isKnown ? encoding.getSampledRows() : SAMPLE_ROWS));
        if (!isKnown) {
            sample.addAll(database.sample(name, true, SAMPLE_ROWS));
        }
        List<String> failures = failures(table, subject, sample);
        if (!failures.isEmpty()) {
            String text = "this build cannot read the stored " + (subject == Subject.KEYS ? "keys" : "values") + " of "
                    + name + " (" + failures.get(0) + ")";
            boolean hasChanged = isKnown || (encoding.getTypesCount() > 0 && failures.size() == sample.size());
            refuse(
                    new Difference(subject, name, Condition.DECODES, text),
                    version,
                    hasChanged && isCertain(subject, name));
        }
    }

    private static List<String> failures(Table<?, ?> table, Subject subject, List<Map.Entry<byte[], byte[]>> rows) {
        return rows.stream()
                .flatMap(row -> failure(table, subject, Condition.DECODES, row).stream())
                .toList();
    }

    /** A row is found by the bytes of its key, so a key must always keep them. */
    private static Optional<String> failure(
            Table<?, ?> table, Subject subject, Condition condition, Map.Entry<byte[], byte[]> row) {
        return subject == Subject.KEYS
                ? failure(table.keyCodec(), Bytes.wrap(row.getKey()), true)
                : failure(table.valueCodec(), Bytes.wrap(row.getValue()), condition == Condition.SAME_BYTES);
    }

    private static <T> Optional<String> failure(Codec<T> codec, Bytes bytes, boolean needsSameBytes) {
        try {
            T value = codec.decode(bytes);
            return needsSameBytes && !codec.encode(value).equals(bytes)
                    ? Optional.of("it encodes them as other bytes")
                    : Optional.empty();
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Throwable t) {
            // A codec for keys that are never scanned may have a stub that throws an Error.
            return Optional.of(ForeignText.quoted(t.toString()));
        }
    }

    private void adopt(StateManifest own, int version) {
        stored.build().getTablesMap().forEach((name, table) -> {
            if (!own.containsTables(name) && !table.getIsUndeclared()) {
                stored.putTables(name, table.toBuilder().setIsUndeclared(true).build());
                if (!database.sample(name, false, 1).isEmpty()) {
                    LOG.warn(
                            "This build does not declare the table {}. Its rows stay until MigrationStep.drop removes them",
                            name);
                }
            }
        });
        stored.putAllTables(own.getTablesMap()).clearIndexes().putAllIndexes(own.getIndexesMap());
        own.getMigrationsMap().forEach((to, steps) -> {
            if (to <= version) {
                // A step without a record had no rows to change, or is assumed to have run before there was a manifest.
                List<Step> all = Stream.of(stored.getMigrationsOrDefault(to, steps), steps)
                        .flatMap(some -> some.getStepsList().stream())
                        .distinct()
                        .toList();
                stored.putMigrations(to, Steps.newBuilder().addAllSteps(all).build());
            }
        });
    }

    /** Records the steps of a migration in the log, which does not say with which codecs they have written. */
    void afterMigration(MigrationLayout layout) {
        Steps steps = stepsOf(layout);
        stored.putMigrations(layout.version(), steps).clearIndexes();
        steps.getStepsList()
                .forEach(step -> stored.removeTables(step.getSource()).removeTables(step.getTarget()));
    }

    /** Forgets everything, because a stream has replaced the rows. */
    void clear() {
        stored.clear();
    }

    /** Adds the manifest to a capture. The batch must be written. */
    void write(Path capture, int version) {
        StateManifest.Builder manifest = stored.build().toBuilder();
        for (Table<?, ?> table : KeyMarks.tablesOf(version, declared, plan.steps())) {
            var sample = database.sample(table.name(), false, SAMPLE_ROWS);
            StoredTable.Builder entry = describe(table).toBuilder();
            entry.getKeysBuilder()
                    .setSampledRows(sample.size())
                    .setHasUnreadableRows(!failures(table, Subject.KEYS, sample).isEmpty());
            entry.getValuesBuilder()
                    .setSampledRows(sample.size())
                    .setHasUnreadableRows(
                            !failures(table, Subject.VALUES, sample).isEmpty());
            manifest.putTables(table.name(), entry.build());
        }
        try {
            ManifestFile.write(capture, manifest.build());
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    private StateManifest describe(List<Table<?, ?>> tables, int version) {
        StateManifest.Builder own = StateManifest.newBuilder();
        tables.forEach(table -> own.putTables(table.name(), describe(table)));
        for (TableIndex<?, ?, ?> index : plan.indexesOf(version)) {
            own.putIndexes(
                    index.family(),
                    StoredIndex.newBuilder()
                            .setLayout(index.fields().layout())
                            .setIsUnique(index.isUnique())
                            .build());
        }
        plan.steps().forEach((to, steps) -> own.putMigrations(to, stepsOf(MigrationLayout.of(to, steps))));
        return own.build();
    }

    static StoredTable describe(Table<?, ?> table) {
        return StoredTable.newBuilder()
                .setKeys(Encodings.of(table.keyCodec().codec(), table.keyLayout()))
                .setValues(Encodings.of(table.valueCodec().codec(), ""))
                .build();
    }

    /** Leaves out the steps for indexes, because {@link IndexMarks} knows which of those are complete. */
    private static Steps stepsOf(MigrationLayout layout) {
        Steps.Builder steps = Steps.newBuilder();
        layout.passes().stream()
                .filter(pass -> !pass.fillsIndex())
                .forEach(pass -> steps.addSteps(
                        Step.newBuilder().setSource(pass.source()).setTarget(pass.target())));
        layout.drops().stream()
                .filter(ColumnFamilies::isTable)
                .forEach(table -> steps.addSteps(Step.newBuilder().setTarget(table)));
        return steps.build();
    }
}
