// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.internal.codec.DescribedCodec;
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
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.proto.StateManifest;
import io.consenso.storage.rocksdb.proto.StateManifest.Encoding;
import io.consenso.storage.rocksdb.proto.StateManifest.Step;
import io.consenso.storage.rocksdb.proto.StateManifest.Steps;
import io.consenso.storage.rocksdb.proto.StateManifest.StoredTable;
import java.io.IOError;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.slf4j.Logger;

/**
 * Keeps the manifest of an open state, and refuses a build that would misread or ignore rows. {@link
 * ManifestComparison} says what differs, and the stored rows decide whether that does harm. The manifest is not part of
 * the digest or of a stream.
 */
final class Manifest {
    private static final Logger LOG = ForeignText.logger(RocksStateMachine.class);
    private static final int SAMPLE_ROWS = 8;

    /** Keeps a rollback quick. A later row with an unknown name is not misread, because decoding it fails. */
    private static final long UNUSED_ROWS_MAX = 100_000;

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

    /** Throws unless this build can use the rows of a snapshot with this version. Writes the batch. */
    void require(int version) {
        List<Table<?, ?>> tables = KeyMarks.tablesOf(version, declared, plan.steps());
        StateManifest own = requireKeysAndSteps(tables, version, (to, table) -> isPending(to, table, version));
        for (Difference difference : ManifestComparison.compare(stored.build(), own)) {
            harm(difference, tables, version)
                    .ifPresent(text -> refuse(text, isCertain(difference.subject(), difference.name())));
        }
        for (Table<?, ?> table : tables) {
            requireSample(table, Subject.KEYS, version);
            requireSample(table, Subject.VALUES, version);
        }
        database.familyNames(null).stream()
                .filter(name -> ColumnFamilies.isTable(name) && !own.containsTables(name))
                .forEach(name -> requireNoRename(name, tables, own, version));
        adopt(own, version);
    }

    /**
     * Throws if the migration that has just ended had other steps than this build. It judges no row, so it cannot halt a
     * member that has confirmed the last part. Writes the batch.
     */
    void requireLoggedSteps(int version) {
        List<Table<?, ?>> tables = KeyMarks.tablesOf(version, declared, plan.steps());
        // A build must keep the steps of a log that it reads, so a missing one was not deleted on purpose.
        adopt(requireKeysAndSteps(tables, version, (to, _) -> to == version), version);
    }

    /** Returns the description of this build. */
    private StateManifest requireKeysAndSteps(
            List<Table<?, ?>> tables, int version, BiPredicate<Integer, String> isSameFunction) {
        tables.forEach(table -> new KeyMarks(database, batch).require(table, version));
        batch.write();
        StateManifest own = describe(tables, version);
        ManifestComparison.compareSteps(stored.build(), own, version, isSameFunction).stream()
                .flatMap(difference -> harm(difference, tables, version).stream())
                .forEach(text -> refuse(text, true));
        return own;
    }

    /** Returns whether a step above the version has the function with which an earlier migration has replaced a table. */
    private boolean isPending(int earlier, String table, int version) {
        int recorded = stored.getMigrationsOrThrow(earlier).getFingerprintsOrDefault(table, 0);
        return recorded != 0
                && plan.steps().keySet().stream()
                        .anyMatch(to -> to > version && fingerprints(to).getOrDefault(table, 0) == recorded);
    }

    private Map<String, Integer> fingerprints(int version) {
        Map<String, Integer> byTable = new TreeMap<>();
        for (MigrationStep step : plan.steps().getOrDefault(version, List.of())) {
            Table<?, ?> source = step.source();
            if (source != null
                    && source.name().equals(step.target().name())
                    && Encodings.isSafeToTry(
                            source.keyCodec().codec(),
                            source.keyLayout(),
                            step.target().keyCodec().codec())
                    && Encodings.isSafeToTry(
                            source.valueCodec().codec(),
                            "",
                            step.target().valueCodec().codec())) {
                var checksum = new CRC32C();
                sample(source.name()).forEach(row -> failure(() -> addChanges(step, row, checksum)));
                byTable.put(source.name(), (int) checksum.getValue());
            }
        }
        return byTable;
    }

    private static void addChanges(MigrationStep step, Map.Entry<byte[], byte[]> row, CRC32C checksum) {
        for (Row derived : step.derive(row.getKey(), row.getValue())) {
            if (!Arrays.equals(derived.key, row.getKey()) || !Arrays.equals(derived.value, row.getValue())) {
                checksum.update(derived.key);
                checksum.update(Objects.requireNonNull(derived.value));
            }
        }
    }

    private void requireNoRename(String missing, List<Table<?, ?>> tables, StateManifest own, int version) {
        var sample = sample(missing);
        for (Table<?, ?> table : tables) {
            if (ManifestComparison.mayRename(stored.build(), own, version, missing, table.name())
                    && failures(table, Subject.KEYS, sample).isEmpty()
                    && failures(table, Subject.VALUES, sample).isEmpty()
                    && rows(missing).findFirst().isPresent()) {
                String text = "the table " + missing + " has rows, but this build declares " + table + " in its place";
                refuse(new Difference(Subject.TABLE, missing, Condition.EMPTY, text).explain(version), true);
            }
        }
        if (!sample.isEmpty()) {
            LOG.warn(
                    "This build does not declare the table {}. Its rows stay until MigrationStep.drop removes them",
                    missing);
        }
    }

    private static void refuse(String text, boolean isCertain) {
        if (isCertain) {
            throw new IllegalArgumentException(text);
        }
        LOG.warn("This build may misread rows: {}", text);
    }

    /** Commands can use other codecs than those of the constructor. Returns false if there is a sign of that. */
    private boolean isCertain(Subject subject, String name) {
        StoredTable table = stored.getTablesOrDefault(name, StoredTable.getDefaultInstance());
        return switch (subject) {
            case KEYS -> !table.getKeys().getHasUnreadableRows();
            case VALUES -> !table.getValues().getHasUnreadableRows() && !convertsWithoutSteps;
            default -> true;
        };
    }

    /** Returns the cause and the remedy, unless the stored rows show that the difference is harmless. */
    private Optional<String> harm(Difference difference, List<Table<?, ?>> tables, int version) {
        String name = difference.name();
        if (difference.condition() == Condition.EMPTY) {
            return rows(name).findFirst().map(_ -> difference.explain(version));
        }
        LOG.info("The declaration of {} has changed, so its rows are checked", name);
        if (difference.condition() == Condition.HAS_FIELDS) {
            LOG.warn(
                    "Only the rows of the snapshot are checked: {}. If the former build has written zero or null there since,"
                            + " or still does, go back to it and declare a migration",
                    difference.text());
        }
        long rowsMax = difference.condition() == Condition.UNUSED ? UNUSED_ROWS_MAX : Long.MAX_VALUE;
        if (difference.subject() == Subject.INDEX) {
            return plan.indexesOf(version).stream()
                    .filter(index -> index.family().equals(name))
                    .filter(index -> !new IndexMarks(batch)
                            .hasEntries(index, rows(index.table().name()).limit(rowsMax)))
                    .findFirst()
                    .map(_ -> difference.explain(version));
        }
        return tables.stream()
                .filter(table -> table.name().equals(name))
                .flatMap(table ->
                        rows(name).limit(rowsMax).flatMap(row -> harm(difference, table, row, version).stream()))
                .findFirst();
    }

    private static Optional<String> harm(
            Difference difference, Table<?, ?> table, Map.Entry<byte[], byte[]> row, int version) {
        Optional<Throwable> failure = failure(table, difference.subject(), difference.condition(), row);
        if (failure.isPresent() || difference.condition() != Condition.HAS_FIELDS) {
            return failure.map(thrown -> difference.explain(version, thrown));
        }
        boolean isKey = difference.subject() == Subject.KEYS;
        var codec = (DescribedCodec) (isKey ? table.keyCodec() : table.valueCodec()).codec();
        return codec.hasFields(Bytes.wrap(isKey ? row.getKey() : row.getValue()), difference.fields())
                ? Optional.empty()
                : Optional.of(difference.explain(version));
    }

    private Stream<Map.Entry<byte[], byte[]>> rows(String table) {
        return database.canScan(table, KeyRange.ALL) ? batch.scan(table, KeyRange.ALL) : Stream.empty();
    }

    private List<Map.Entry<byte[], byte[]>> sample(String table) {
        return database.sample(table, SAMPLE_ROWS);
    }

    /** Tries a codec on the rows that the former build could read. Without a manifest, that build may have failed too. */
    private void requireSample(Table<?, ?> table, Subject subject, int version) {
        String name = table.name();
        boolean isKnown = stored.containsTables(name);
        StoredTable described = stored.getTablesOrDefault(name, StoredTable.getDefaultInstance());
        Encoding encoding = subject == Subject.KEYS ? described.getKeys() : described.getValues();
        List<Throwable> failures =
                failures(table, subject, database.sample(name, isKnown ? encoding.getSampledRows() : SAMPLE_ROWS));
        if (!failures.isEmpty() && !encoding.getHasUnreadableRows()) {
            UserData.log("This build cannot read a row of {}", name, failures.getFirst());
            String text = "this build cannot read the stored " + (subject == Subject.KEYS ? "keys" : "values") + " of "
                    + name + " (" + ForeignText.quoted(UserData.describe(failures.getFirst())) + ")";
            refuse(
                    new Difference(subject, name, Condition.DECODES, text).explain(version, failures.getFirst()),
                    isKnown && isCertain(subject, name));
        }
    }

    private static List<Throwable> failures(Table<?, ?> table, Subject subject, List<Map.Entry<byte[], byte[]>> rows) {
        return rows.stream()
                .flatMap(row -> failure(table, subject, Condition.DECODES, row).stream())
                .toList();
    }

    /** A row is found by the bytes of its key, so a key must always keep them. */
    private static Optional<Throwable> failure(
            Table<?, ?> table, Subject subject, Condition condition, Map.Entry<byte[], byte[]> row) {
        return subject == Subject.KEYS
                ? failure(table.keyCodec(), Bytes.wrap(row.getKey()), true)
                : failure(table.valueCodec(), Bytes.wrap(row.getValue()), condition == Condition.SAME_BYTES);
    }

    private static <T> Optional<Throwable> failure(Codec<T> codec, Bytes bytes, boolean needsSameBytes) {
        return failure(() -> {
            T value = codec.decode(bytes);
            if (needsSameBytes && !codec.encode(value).equals(bytes)) {
                throw new IllegalArgumentException("the codec now writes other bytes");
            }
        });
    }

    private static Optional<Throwable> failure(Runnable ofApplication) {
        try {
            ofApplication.run();
            return Optional.empty();
        } catch (Throwable t) {
            // A codec may be a stub that throws an Error, or run out of memory because it misreads a length.
            return Optional.of(t);
        }
    }

    private void adopt(StateManifest own, int version) {
        stored.build()
                .getTablesMap()
                .forEach((name, table) -> stored.putTables(
                        name, table.toBuilder().setIsUndeclared(true).build()));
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
        Steps steps = stepsOf(layout, _ -> true);
        stored.putMigrations(layout.version(), steps);
        steps.getStepsList().forEach(step -> stored.removeTables(step.getTarget()));
    }

    /** Forgets everything, because a stream has replaced the rows. */
    void clear() {
        stored.clear();
    }

    /** Describes the tables and indexes of a version. Reads no rows. */
    StateManifest at(int version) {
        return stored.build().toBuilder()
                .mergeFrom(describe(KeyMarks.tablesOf(version, declared, plan.steps()), version))
                .clearMigrations()
                .build();
    }

    /** Adds the manifest to a capture. The batch must be written. */
    void write(Path capture, int version) {
        StateManifest.Builder manifest = stored.build().toBuilder();
        for (Table<?, ?> table : KeyMarks.tablesOf(version, declared, plan.steps())) {
            var sample = sample(table.name());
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
        stored.getMigrationsMap()
                .forEach((to, steps) -> manifest.putMigrations(
                        to,
                        steps.toBuilder()
                                .clearFingerprints()
                                .putAllFingerprints(fingerprints(to))
                                .build()));
        try {
            ManifestFile.write(capture, manifest.build());
        } catch (IOException e) {
            throw new IOError(e);
        }
    }

    private StateManifest describe(List<Table<?, ?>> tables, int version) {
        StateManifest.Builder own = StateManifest.newBuilder();
        tables.forEach(table -> own.putTables(table.name(), describe(table)));
        plan.indexesOf(version)
                .forEach(index -> own.putIndexes(index.family(), index.fields().layout()));
        // Whether a table was dropped makes no difference to a build that does not declare it.
        plan.steps()
                .forEach((to, steps) -> own.putMigrations(
                        to,
                        stepsOf(MigrationLayout.of(to, steps), table -> to > version || own.containsTables(table))));
        return own.build();
    }

    static StoredTable describe(Table<?, ?> table) {
        return StoredTable.newBuilder()
                .setKeys(Encodings.of(table.keyCodec().codec(), table.keyLayout()))
                .setValues(Encodings.of(table.valueCodec().codec(), ""))
                .build();
    }

    /** Leaves out the steps for indexes, because {@link IndexMarks} knows which of those are complete. */
    private static Steps stepsOf(MigrationLayout layout, Predicate<String> includesDrop) {
        Steps.Builder steps = Steps.newBuilder();
        layout.passes().stream()
                .filter(pass -> !pass.fillsIndex())
                .forEach(pass -> steps.addSteps(
                        Step.newBuilder().setSource(pass.source()).setTarget(pass.target())));
        layout.drops().stream()
                .filter(includesDrop.and(ColumnFamilies::isTable))
                .forEach(table -> steps.addSteps(Step.newBuilder().setTarget(table)));
        return steps.build();
    }
}
