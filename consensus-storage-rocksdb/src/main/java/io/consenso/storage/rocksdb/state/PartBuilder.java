// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.MigratingState;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Computes one part of a migration on the leader: first the dirty keys, then further rows. Changes no row.
 *
 * <p>A part aims at 4 ms and 256 KiB, and has at most 2,048 rows.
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
    private int rows;

    PartBuilder(StateDatabase database, IndexedBatch batch, int version, List<MigrationStep> steps, int rowsMax) {
        this.database = database;
        this.batch = batch;
        this.rowsMax = rowsMax;
        layout = MigrationLayout.of(version, steps);
        passes = steps.stream().filter(step -> step.source() != null).toList();
    }

    MigratingState.Part build(@Nullable RunningMigration running) {
        MigrationCursor cursor;
        boolean hasRoom = true;
        if (running != null && running.layout().equals(layout)) {
            cursor = running.copyOfCursor();
            hasRoom = addDirty(running.dirtyKeys().iterator(), cursor);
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
            byte[] value = batch.get(layout.passes().get(dirty.pass()).source(), dirty.key());
            Fields record = new Fields().number(RunningMigration.DIRTY_ROW).number(dirty.pass());
            if (!tryAdd(record, dirty.pass(), dirty.key(), value)) {
                return false;
            }
            cursor.dirty--;
        }
        return true;
    }

    /** Returns whether the rest of the cursor's pass has fitted. */
    private boolean addUnread(MigrationCursor cursor) {
        Iterator<Map.Entry<byte[], byte[]>> unread = batch.scan(
                        layout.passes().get(cursor.pass).source(), KeyRange.ALL.from(cursor.next))
                .iterator();
        while (unread.hasNext()) {
            Map.Entry<byte[], byte[]> row = unread.next();
            if (!tryAdd(new Fields().number(RunningMigration.READ_ROW), cursor.pass, row.getKey(), row.getValue())) {
                return false;
            }
            cursor.afterRow(row.getKey());
        }
        out.number(RunningMigration.END_OF_PASS);
        cursor.afterPass();
        return true;
    }

    private boolean tryAdd(Fields record, int pass, byte[] key, byte @Nullable [] value) {
        if (rows == rowsMax) {
            return false;
        }
        List<Row> derived = value == null ? List.of() : passes.get(pass).derive(key, value);
        record.bytes(key).number(derived.size());
        derived.forEach(row -> record.bytes(row.key).bytes(Objects.requireNonNull(row.value)));
        if (rows > 0 && out.size() + record.size() > BYTES_MAX) {
            return false;
        }
        out.raw(record.toArray());
        rows++;
        return true;
    }
}
