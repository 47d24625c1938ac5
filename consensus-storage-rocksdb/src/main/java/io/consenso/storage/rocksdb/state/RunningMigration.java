// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.batch.IndexedBatch;
import io.consenso.storage.rocksdb.internal.state.database.ColumnFamilies;
import io.consenso.storage.rocksdb.internal.state.database.StateDatabase;
import io.consenso.storage.rocksdb.internal.state.rows.Fields;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A migration between its first and its last part. Applies parts, and queues the keys that commands write and the
 * ranges that they delete behind the cursor. It calls no code of the application, and keeps everything in the database.
 */
final class RunningMigration {
    // The records of a part; see docs/internals/wire-format.md.
    static final int BEGIN = 1;
    static final int READ_ROW = 2;
    static final int DIRTY_ROW = 3;
    static final int END_OF_PASS = 4;
    static final int FINISH = 5;
    static final int SWEPT_ROW = 6;
    static final int END_OF_SWEEP = 7;

    // The keys in the family of the work, beside those of ShadowRows.
    private static final byte[] LAYOUT = {'l'};
    private static final byte[] CURSOR = {'p'};
    private static final int MARK = 'm';
    private static final byte QUEUE = 'q';
    private static final byte SWEEPS = 's';

    private final StateDatabase database;
    private final IndexedBatch batch;
    private final MigrationLayout layout;
    private final MigrationCursor cursor;
    private final List<ShadowRows> shadows = new ArrayList<>();

    /** A key of the source of a pass. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record DirtyKey(int pass, byte[] key) {}

    /** A deleted range of the source of a pass. Parts remove the rows that were derived from it. */
    record Sweep(long number, int pass, KeyRange keys) {
        static Sweep read(byte[] stored) {
            ByteBuffer in = ByteBuffer.wrap(stored);
            return new Sweep(Fields.readNumber(in), Fields.readInt(in), KeyRange.read(in));
        }
    }

    private RunningMigration(
            StateDatabase database, IndexedBatch batch, MigrationLayout layout, MigrationCursor cursor) {
        this.database = database;
        this.batch = batch;
        this.layout = layout;
        this.cursor = cursor;
        layout.passes().forEach(pass -> shadows.add(new ShadowRows(batch, shadows.size(), pass)));
    }

    /** Returns the migration that the database contains. */
    static @Nullable RunningMigration load(StateDatabase database, IndexedBatch batch) {
        byte[] layout = batch.get(ColumnFamilies.WORK, LAYOUT);
        if (layout == null) {
            return null;
        }
        MigrationCursor cursor = MigrationCursor.decode(Objects.requireNonNull(batch.get(ColumnFamilies.WORK, CURSOR)));
        return new RunningMigration(database, batch, MigrationLayout.read(ByteBuffer.wrap(layout)), cursor);
    }

    /** Removes what a migration has built. The tables stay as they are. */
    static void discard(StateDatabase database, IndexedBatch batch) {
        batch.write();
        database.replaceTables(List.of(), List.of());
    }

    /** Applies a part, and returns the migration that runs afterwards. */
    static @Nullable RunningMigration apply(
            @Nullable RunningMigration before,
            StateDatabase database,
            IndexedBatch batch,
            Bytes part,
            ShadowRows.Digest digest) {
        RunningMigration running = before;
        for (ByteBuffer in = part.asByteBuffer(); in.hasRemaining(); ) {
            int kind = Fields.readInt(in);
            if (kind == BEGIN) {
                // Without an earlier attempt, any shadows are the empty ones of the warm-up.
                if (running != null) {
                    discard(database, batch);
                }
                running = begin(database, batch, MigrationLayout.read(in), Fields.readNumber(in));
            } else if (running == null) {
                throw new IllegalArgumentException("the part belongs to no migration of this state");
            } else if (kind == FINISH) {
                running.finish();
                running = null;
            } else {
                running.applyRecord(kind, in, digest);
            }
        }
        if (running != null) {
            running.storeCursor();
        }
        batch.save();
        // A full buffer would delay one of the next commands by the time of several parts.
        batch.write();
        return running;
    }

    private static RunningMigration begin(
            StateDatabase database, IndexedBatch batch, MigrationLayout layout, long rows) {
        batch.put(ColumnFamilies.WORK, LAYOUT, layout.writeTo(new Fields()).toArray());
        var cursor = new MigrationCursor();
        cursor.unread = rows;
        return new RunningMigration(database, batch, layout, cursor);
    }

    private void applyRecord(int kind, ByteBuffer in, ShadowRows.Digest digest) {
        switch (kind) {
            case READ_ROW -> {
                byte[] key = Fields.readBytes(in);
                shadow(cursor.pass).add(key, readRows(in), digest);
                cursor.afterRow(key);
            }
            case DIRTY_ROW -> {
                int pass = Fields.readInt(in);
                byte[] key = Fields.readBytes(in);
                shadow(pass).replace(key, readRows(in), digest);
                cursor.head = unmark(mark(pass, key)) + 1;
            }
            case SWEPT_ROW -> {
                Sweep sweep = findSweep(Fields.readNumber(in));
                byte[] key = Fields.readBytes(in);
                shadow(sweep.pass()).replace(key, readRows(in), digest);
                store(new Sweep(sweep.number(), sweep.pass(), sweep.keys().after(key)));
            }
            case END_OF_SWEEP -> {
                batch.put(
                        ColumnFamilies.WORK,
                        numbered(SWEEPS, findSweep(Fields.readNumber(in)).number()),
                        null);
                cursor.dirty--;
            }
            case END_OF_PASS -> cursor.afterPass();
            default -> throw new IllegalArgumentException("the part has a record of the unknown kind " + kind);
        }
    }

    ShadowRows shadow(int pass) {
        if (pass >= shadows.size()) {
            throw new IllegalArgumentException("the part has a row of step " + pass + ", which its migration lacks");
        }
        return shadows.get(pass);
    }

    static List<Row> readRows(ByteBuffer in) {
        List<Row> rows = new ArrayList<>();
        for (int left = Fields.readInt(in); left > 0; left--) {
            rows.add(new Row(Fields.readBytes(in), Fields.readBytes(in)));
        }
        return rows;
    }

    private void finish() {
        new IndexMarks(batch).afterMigration(layout);
        new KeyMarks(database, batch).afterMigration(layout);
        batch.save();
        batch.setExpectsMigration(false);
        batch.discard(ColumnFamilies.WORK);
        batch.write();
        database.replaceTables(
                layout.passes().stream().map(MigrationLayout.Pass::target).toList(), layout.drops());
    }

    /** Notes the writes of a command that has returned, before they are saved. They do not count as its writes. */
    void afterCommand() {
        boolean hasChanged = false;
        for (int pass = 0; pass < shadows.size(); pass++) {
            String source = layout.passes().get(pass).source();
            for (KeyRange range : batch.deletedRanges(source)) {
                onRangeDeletion(pass, range);
                hasChanged = true;
            }
            for (Map.Entry<byte[], byte[]> write : batch.unsaved(source).entrySet()) {
                byte[] key = write.getKey();
                boolean exists = !IndexedBatch.isDeletion(write.getValue());
                if (cursor.hasRead(pass, key)) {
                    // Otherwise rows that come and go would fill the disk while the migration is stopped.
                    setDirty(pass, key, exists || shadows.get(pass).has(key));
                } else {
                    cursor.addUnread((exists ? 1 : 0) - (batch.getSaved(source, key) == null ? 0 : 1));
                }
                hasChanged = true;
            }
        }
        if (hasChanged) {
            storeCursor();
        }
    }

    /** Handles a part of {@link IndexedBatch#deleteEarly}. Its command is saved, and may have put these keys again. */
    void onEarlyDeletions(String family, List<byte[]> keys) {
        for (int pass = 0; pass < shadows.size(); pass++) {
            if (layout.passes().get(pass).source().equals(family)) {
                for (byte[] key : keys) {
                    if (!cursor.hasRead(pass, key)) {
                        cursor.addUnread(-1);
                    } else if (batch.get(family, key) == null) {
                        setDirty(pass, key, shadows.get(pass).has(key));
                    }
                }
                storeCursor();
            }
        }
    }

    private void onRangeDeletion(int pass, KeyRange range) {
        MigrationLayout.Pass step = layout.passes().get(pass);
        if (step.keepsKeys()) {
            batch.deleteRange(step.shadow(), range);
        } else if (shadows.get(pass).sourcesIn(range).findFirst().isPresent()) {
            store(new Sweep(cursor.tail++, pass, range));
            cursor.dirty++;
        }
    }

    private void store(Sweep sweep) {
        Fields fields = new Fields().number(sweep.number()).number(sweep.pass());
        batch.put(
                ColumnFamilies.WORK,
                numbered(SWEEPS, sweep.number()),
                sweep.keys().writeTo(fields).toArray());
    }

    Sweep findSweep(long number) {
        byte[] stored = batch.get(ColumnFamilies.WORK, numbered(SWEEPS, number));
        if (stored == null) {
            throw new IllegalArgumentException("the part sweeps a range that no command has deleted");
        }
        return Sweep.read(stored);
    }

    Stream<Sweep> sweeps() {
        return cursor.dirty == 0
                ? Stream.empty()
                : batch.scan(ColumnFamilies.WORK, KeyRange.prefix(new byte[] {SWEEPS}))
                        .map(row -> Sweep.read(row.getValue()));
    }

    boolean isDirty(int pass, byte[] key) {
        return batch.get(ColumnFamilies.WORK, mark(pass, key)) != null;
    }

    /** The key of an index moves to the end of the queue, so that it follows the key of the pass that writes its table. */
    private void setDirty(int pass, byte[] key, boolean isDirty) {
        byte[] mark = mark(pass, key);
        boolean wasDirty = isDirty(pass, key);
        boolean keepsPlace = wasDirty && isDirty && !layout.passes().get(pass).fillsIndex();
        if (wasDirty && !keepsPlace) {
            unmark(mark);
        }
        if (isDirty && !keepsPlace) {
            batch.put(ColumnFamilies.WORK, mark, Bytes.ofLong(cursor.tail).toArray());
            batch.put(
                    ColumnFamilies.WORK,
                    queued(cursor.tail++),
                    new Fields().number(pass).bytes(key).toArray());
            cursor.dirty++;
        }
    }

    /** Removes a key from the queue, and returns its number. */
    private long unmark(byte[] mark) {
        byte[] stored = batch.get(ColumnFamilies.WORK, mark);
        if (stored == null) {
            throw new IllegalArgumentException("the part converts a row again that no command has changed");
        }
        long number = Bytes.wrap(stored).toLong();
        batch.put(ColumnFamilies.WORK, mark, null);
        batch.put(ColumnFamilies.WORK, queued(number), null);
        cursor.dirty--;
        return number;
    }

    /** Returns the queue. It has numbers, so that a scan need not pass the deleted marks of all earlier parts. */
    Stream<DirtyKey> dirtyKeys() {
        if (cursor.dirty == 0) {
            return Stream.empty();
        }
        return batch.scan(
                        ColumnFamilies.WORK,
                        KeyRange.ALL.from(queued(cursor.head)).until(queued(cursor.tail)))
                .map(row -> ByteBuffer.wrap(row.getValue()))
                .map(in -> new DirtyKey(Fields.readInt(in), Fields.readBytes(in)));
    }

    MigrationLayout layout() {
        return layout;
    }

    MigrationCursor copyOfCursor() {
        return MigrationCursor.decode(cursor.encode());
    }

    private void storeCursor() {
        batch.put(ColumnFamilies.WORK, CURSOR, cursor.encode());
    }

    private static byte[] mark(int pass, byte[] key) {
        return new Fields().number(MARK).number(pass).raw(key).toArray();
    }

    private static byte[] queued(long number) {
        return numbered(QUEUE, number);
    }

    private static byte[] numbered(byte kind, long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(kind).putLong(number).array();
    }
}
