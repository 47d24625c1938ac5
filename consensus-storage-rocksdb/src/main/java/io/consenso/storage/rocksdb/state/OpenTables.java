// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.Effects;
import io.consenso.MigratingState;
import io.consenso.internal.disk.ErasableState.Step;
import io.consenso.storage.rocksdb.internal.state.batch.IdempotencyKeys;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.FileRewrite;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.proto.StateManifest;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Keeps the rows, indexes, version and migration of an open {@link RocksStateMachine} in step. One thread uses it. */
final class OpenTables {
    private static final byte[] VERSION = {'v'};

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final Manifest manifest;
    private final IdempotencyKeys idempotencyKeys;
    private final Collection<Table<?, ?>> declared;
    private final IndexPlan plan;
    private final Map<Integer, MigrationCheck> checks = new HashMap<>();
    private Indexes indexes;
    private StateManifest description;
    private @Nullable RunningMigration migration;

    /** The version that the database has reached. */
    private int version;

    /** Whether a migration has ended whose version is not raised yet. */
    private boolean hasMigrated;

    /** Fills tables from a stream of the application. */
    interface Import {
        void read(InputStream in, TableLoader tables) throws IOException;
    }

    /** Throws if the declarations do not fit the stored rows. */
    OpenTables(
            StateDatabase database,
            Collection<Table<?, ?>> declared,
            IndexPlan plan,
            StateManifest found,
            boolean convertsWithoutSteps) {
        this.database = database;
        this.declared = declared;
        this.plan = plan;
        batch = new IndexedBatch(database);
        manifest = new Manifest(database, batch, declared, plan, found, convertsWithoutSteps);
        if (!database.resume()) {
            new IndexMarks(batch).revokeAll();
        }
        migration = RunningMigration.load(database, batch);
        idempotencyKeys = new IdempotencyKeys(database, batch);
        byte[] stored = database.get(null, StateDatabase.OWN_FAMILY, VERSION);
        version = stored == null ? 1 : (int) Bytes.wrap(stored).toLong();
        manifest.require(version);
        description = manifest.at(version);
        indexes = new Indexes(plan, version, database, batch);
        indexes.requireUsable(batch);
        if (migration == null) {
            plan.steps().keySet().stream()
                    .filter(to -> to > version)
                    .min(Integer::compare)
                    .ifPresent(to -> MigrationWarmUp.run(database, batch, to, steps(to)));
        }
    }

    private List<MigrationStep> steps(int to) {
        return plan.steps().getOrDefault(to, List.of());
    }

    StateDatabase database() {
        return database;
    }

    IndexedBatch batch() {
        return batch;
    }

    int version() {
        return version;
    }

    IdempotencyKeys idempotencyKeys() {
        return idempotencyKeys;
    }

    /** Returns whether there are rows that the application cannot write to a stream. */
    boolean hasHiddenRows() {
        return migration != null || !idempotencyKeys.isEmpty();
    }

    CommandTables begin(@Nullable Effects digest) {
        return new CommandTables(database, batch, indexes, version, digest);
    }

    /** Keeps the writes of the command. */
    void save() {
        if (migration != null) {
            migration.afterCommand();
        }
        batch.save();
        batch.keepEarlyDeletions(this::onEarlyDeletions);
    }

    private void onEarlyDeletions(String family, List<byte[]> keys) {
        if (migration != null) {
            migration.onEarlyDeletions(family, keys);
            batch.save();
        }
    }

    /** Ends a command, and undoes its writes unless they were saved. Call it after each command. */
    void end() {
        batch.rollBack();
        batch.undoEarlyDeletions();
        database.requireIntact();
        indexes.stale().removeReported();
    }

    void entryApplied() {
        database.requireIntact();
        indexes.stale().sweep();
    }

    SnapshotView view(long index, BiFunction<Bytes, TableView, Bytes> answers) {
        indexes.stale().removeReported();
        batch.write();
        return new SnapshotView(database, indexes, index, version, description, answers);
    }

    void capture(Path target) {
        batch.write();
        database.capture(target, !indexes.isEmpty());
        manifest.write(target, version);
    }

    /** See {@link ErasableState#erasure}. */
    List<Step> erasure(LongSupplier availableBytes) {
        FileRewrite files = database.rewrite();
        String rewriting = "rewriting the state, which waits for older views";
        return List.of(
                new Step(
                        "removing the index entries of deleted rows",
                        true,
                        () -> {
                            if (migration != null) {
                                throw new IOException("a migration is running; wait for its end");
                            }
                            boolean isSwept = indexes.stale().tryFinish();
                            batch.write();
                            files.mark();
                            return isSwept;
                        },
                        () -> indexes.stale().sweptParts()),
                new Step(rewriting, false, () -> files.tryRewriteAll(availableBytes.getAsLong())),
                // Only now, because reads would have to step over all tombstones.
                new Step("forgetting deleted keys", true, () -> {
                    database.forgetTombstoneRanges();
                    files.mark();
                    return true;
                }),
                new Step(rewriting, false, files::tryRewriteRecords),
                new Step("deleting the old files of the state", false, files::areOldFilesGone));
    }

    MigratingState.Part planPart(int to, int rowsMax) {
        try {
            return check(to).plan(migration, rowsMax);
        } finally {
            database.requireIntact();
        }
    }

    boolean checkProgress(int to) {
        return check(to).checkProgress(migration);
    }

    void checkLastPart(int to, Bytes changes) {
        check(to).checkPart(migration, changes);
        check(to)
                .checkKeys(
                        KeyMarks.tablesOf(version, declared, plan.steps()),
                        KeyMarks.tablesOf(to, declared, plan.steps()));
    }

    private MigrationCheck check(int to) {
        return checks.computeIfAbsent(to, _ -> new MigrationCheck(database, batch, to, steps(to)));
    }

    void applyPart(int to, Bytes changes, ShadowRows.Digest digest) {
        check(to).beforePart(migration, changes);
        RunningMigration before = migration;
        migration = RunningMigration.apply(migration, database, batch, changes, digest);
        hasMigrated = migration == null;
        if (hasMigrated) {
            ByteBuffer in = changes.asByteBuffer();
            if (in.hasRemaining() && Fields.readInt(in) == RunningMigration.BEGIN) {
                manifest.afterMigration(MigrationLayout.read(in));
            } else if (before != null) {
                manifest.afterMigration(before.layout());
            }
        }
    }

    /**
     * Changes to a higher version. The log may have the migration of another build, so its result is checked. Without one,
     * the rows stay as they were checked, or a snapshot is about to replace them.
     *
     * @param change runs with the new indexes, but the earlier version
     */
    void raise(int raised, Runnable change) {
        indexes = new Indexes(plan, raised, database, batch);
        if (hasMigrated) {
            hasMigrated = false;
            checks.clear();
            manifest.requireLoggedSteps(raised);
            indexes.requireUsable(batch);
        }
        try {
            change.run();
        } finally {
            // After an exception, the replica either reaches this version, or halts and discards these files.
            storeVersion(raised);
        }
    }

    private void storeVersion(int reached) {
        version = reached;
        description = manifest.at(reached);
        batch.put(StateDatabase.OWN_FAMILY, VERSION, Bytes.ofLong(reached).toArray());
        batch.save();
    }

    /** Replaces all rows by those of a stream with this version. */
    void restore(InputStream in, int ofStream, Import application) throws IOException {
        RunningMigration.discard(database, batch);
        checks.clear();
        InputStream stream = in.markSupported() ? in : new BufferedInputStream(in);
        deleteAllRows();
        indexes = new Indexes(plan, ofStream, database, batch);
        var loader = new StreamImport(batch, indexes);
        try {
            if (RowStream.hasHiddenRows(stream)) {
                RowStream.read(stream, loader);
            } else {
                application.read(stream, loader);
            }
        } finally {
            loader.end();
        }
        familyNames().stream().filter(ColumnFamilies::isTable).forEach(new KeyMarks(database, batch)::forget);
        batch.save();
        manifest.clear();
        manifest.require(ofStream);
        migration = RunningMigration.load(database, batch);
        idempotencyKeys.load();
        storeVersion(ofStream);
        batch.write();
    }

    private List<String> familyNames() {
        SnapshotView view = view(0, (query, _) -> query);
        try {
            return view.familyNames();
        } finally {
            view.release();
        }
    }

    private void deleteAllRows() {
        familyNames().forEach(table -> batch.deleteRange(table, KeyRange.ALL));
        IdempotencyKeys.FAMILIES.forEach(family -> batch.deleteRange(family, KeyRange.ALL));
        new IndexMarks(batch).revokeAll();
        batch.save();
    }
}
