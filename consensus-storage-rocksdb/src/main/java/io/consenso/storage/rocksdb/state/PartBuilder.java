// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.MigratingState;
import io.consenso.UserData;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import io.consenso.storage.rocksdb.state.DerivedRows.PassKey;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Computes one part of a migration on the leader: first the dirty keys, then the deleted ranges, then further rows. Changes no row.
 *
 * <p>A part aims at 12 ms and 256 KiB, and has at most 2,048 rows.
 */
final class PartBuilder {
    /** Only a part with a single row is longer. */
    private static final int BYTES_MAX = 256 << 10;

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final MigrationLayout layout;
    private final List<MigrationStep> passes;
    private final int rowsMax;
    private final Fields out = new Fields();

    private DerivedRows result;

    /** The source of each key that a pass without duplicates has derived in this part. */
    private final Map<PassKey, byte[]> claimed = new HashMap<>();

    /** Null if this part begins the migration. */
    private @Nullable RunningMigration continued;

    private int rows;

    PartBuilder(StateDatabase database, IndexedBatch batch, int version, List<MigrationStep> steps, int rowsMax) {
        this.database = database;
        this.batch = batch;
        this.rowsMax = rowsMax;
        layout = MigrationLayout.of(version, steps);
        passes = steps.stream().filter(step -> step.source() != null).toList();
        result = new DerivedRows(passes, null);
    }

    MigratingState.Part build(@Nullable RunningMigration running) {
        MigrationCursor cursor;
        boolean hasRoom = true;
        if (running != null && running.layout().equals(layout)) {
            cursor = running.copyOfCursor();
            continued = running;
            result = new DerivedRows(passes, running);
            hasRoom = addDirty(running.dirtyKeys().iterator(), cursor) && addSweeps(running, cursor);
        } else {
            cursor = begin();
        }
        while (hasRoom && cursor.pass < passes.size()) {
            hasRoom = addUnread(cursor);
        }
        if (hasRoom) {
            requireNoRowsLost();
            out.number(RunningMigration.FINISH);
        }
        long rowsLeft = hasRoom ? 0 : cursor.dirty + Math.max(1, cursor.unread);
        return new MigratingState.Part(Bytes.wrap(out.toArray()), rows, rowsLeft);
    }

    /** Returns a part that only discards the work so far. */
    MigratingState.Part buildEmptyStart() {
        long rowsLeft = Math.max(1, begin().unread);
        return new MigratingState.Part(Bytes.wrap(out.toArray()), 0, rowsLeft);
    }

    private MigrationCursor begin() {
        requireNoRowsLost();
        batch.write();
        var cursor = new MigrationCursor();
        cursor.unread = layout.passes().stream()
                .mapToLong(pass -> database.estimateRows(pass.source()))
                .sum();
        layout.writeTo(out.number(RunningMigration.BEGIN)).number(cursor.unread);
        return cursor;
    }

    private void requireNoRowsLost() {
        for (MigrationLayout.Pass pass : layout.passes()) {
            String target = pass.target();
            if (!target.equals(pass.source())
                    && !pass.fillsIndex()
                    && !layout.drops().contains(target)
                    && batch.scan(target, KeyRange.ALL).findFirst().isPresent()) {
                throw new IllegalStateException(
                        "a step of version " + layout.version() + " would replace the rows that " + target
                                + " already has; if that is intended, also drop the table in this version");
            }
        }
    }

    /** Returns whether all keys have fitted. */
    private boolean addDirty(Iterator<RunningMigration.DirtyKey> keys, MigrationCursor cursor) {
        while (keys.hasNext()) {
            RunningMigration.DirtyKey dirty = keys.next();
            byte[] value = sourceValue(dirty.pass(), dirty.key());
            Fields record = new Fields().number(RunningMigration.DIRTY_ROW).number(dirty.pass());
            if (!tryAdd(record, dirty.pass(), dirty.key(), () -> result.derive(dirty.pass(), dirty.key(), value))) {
                return false;
            }
            cursor.dirty--;
        }
        return true;
    }

    /** Returns whether all deleted ranges have fitted. */
    private boolean addSweeps(RunningMigration running, MigrationCursor cursor) {
        for (Iterator<RunningMigration.Sweep> sweeps = running.sweeps().iterator(); sweeps.hasNext(); ) {
            RunningMigration.Sweep sweep = sweeps.next();
            Iterator<byte[]> keys =
                    running.shadow(sweep.pass()).sourcesIn(sweep.keys()).iterator();
            while (keys.hasNext()) {
                byte[] key = keys.next();
                Fields record = new Fields().number(RunningMigration.SWEPT_ROW).number(sweep.number());
                // If a later command has written the key again, it was dirty, and has its new rows by now.
                List<Row> kept = sourceValue(sweep.pass(), key) == null ? List.of() : result.of(sweep.pass(), key);
                if (!tryAdd(record, sweep.pass(), key, () -> kept)) {
                    return false;
                }
            }
            if (rows == rowsMax) {
                return false;
            }
            out.number(RunningMigration.END_OF_SWEEP).number(sweep.number());
            rows++;
            cursor.dirty--;
        }
        return true;
    }

    private byte @Nullable [] sourceValue(int pass, byte[] key) {
        return batch.get(layout.passes().get(pass).source(), key);
    }

    /** Returns whether the rest of the cursor's pass has fitted. */
    private boolean addUnread(MigrationCursor cursor) {
        Iterator<Map.Entry<byte[], byte[]>> unread = batch.scan(
                        layout.passes().get(cursor.pass).source(), KeyRange.ALL.from(cursor.next))
                .iterator();
        while (unread.hasNext()) {
            Map.Entry<byte[], byte[]> row = unread.next();
            Fields record = new Fields().number(RunningMigration.READ_ROW);
            if (!tryAdd(
                    record,
                    cursor.pass,
                    row.getKey(),
                    () -> result.derive(cursor.pass, row.getKey(), row.getValue()))) {
                return false;
            }
            cursor.afterRow(row.getKey());
        }
        out.number(RunningMigration.END_OF_PASS);
        cursor.afterPass();
        return true;
    }

    private boolean tryAdd(Fields record, int pass, byte[] key, Supplier<List<Row>> derivation) {
        if (rows == rowsMax) {
            return false;
        }
        List<Row> derived = derivation.get();
        if (passes.get(pass).refusesDuplicates()) {
            requireNoDuplicates(pass, key, derived);
        }
        record.bytes(key).number(derived.size());
        derived.forEach(row -> record.bytes(row.key).bytes(Objects.requireNonNull(row.value)));
        if (rows > 0 && out.size() + record.size() > BYTES_MAX) {
            return false;
        }
        out.raw(record.toArray());
        result.add(pass, key, derived);
        rows++;
        return true;
    }

    private void requireNoDuplicates(int pass, byte[] key, List<Row> derived) {
        MigrationStep step = passes.get(pass);
        if (new HashSet<>(derived).size() < derived.size()) {
            throw UserData.summarize(
                    new IllegalStateException(step + " derives the same key twice from the row " + step.describe(key)),
                    step + " derives the same key twice from a row");
        }
        derived.forEach(row -> requireOnlySource(pass, key, row));
    }

    private void requireOnlySource(int pass, byte[] key, Row row) {
        MigrationStep step = passes.get(pass);
        byte[] inThisPart = claimed.put(new PassKey(pass, row.key), key);
        Stream<byte[]> earlier =
                continued == null ? Stream.empty() : continued.shadow(pass).claimants(row.key);
        for (byte[] other :
                Stream.concat(Stream.ofNullable(inThisPart), earlier).toList()) {
            if (!Arrays.equals(other, key) && stillClaims(pass, other, row)) {
                String problem = step + " derives the same key from the rows " + step.describe(other) + " and "
                        + step.describe(key) + "; change or delete one of them";
                boolean isOutdated = Stream.of(other, key)
                        .anyMatch(source -> result.isOutdated(pass, source, sourceValue(pass, source)));
                throw UserData.summarize(
                        isOutdated
                                ? new DerivedRows.MismatchException(problem, null)
                                : new IllegalStateException(problem),
                        step + " derives the same key from two rows; change or delete one of them");
            }
        }
    }

    /** An earlier claim does not count if a command has changed its row since. That row is checked when its turn comes. */
    private boolean stillClaims(int pass, byte[] source, Row row) {
        List<Row> inThisPart = result.inPart(pass, source);
        if (inThisPart != null) {
            return inThisPart.contains(row);
        }
        return sourceValue(pass, source) != null
                && !Objects.requireNonNull(continued).isDirty(pass, source);
    }
}
