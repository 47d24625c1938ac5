// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/**
 * A change to a group, as it is stored in a record of the journal.
 *
 * @param group the group's number
 * @param name the new name record of the group, or empty if it does not change, see {@link GroupNames}
 * @param batch the change to the log
 * @param runs where the entries are in the journal; empty before the change is written
 */
record GroupChange(int group, Bytes name, Log.Batch batch, List<JournalRun> runs) {
    private static final int HAS_HARD_STATE = 1;
    private static final int HAS_TRUNCATION = 2;
    private static final int HAS_FLOOR = 4;

    /** Everything except the name, the hard state and the entries. */
    private static final long FIXED_MAX = 64;

    /** A longer run would make it expensive to read one of its entries. */
    private static final int RUN_BYTES = 256 << 10;

    static GroupChange ofLog(int group, Log.Batch batch) {
        return new GroupChange(group, Bytes.EMPTY, batch, List.of());
    }

    static GroupChange ofName(int group, byte[] name) {
        return new GroupChange(group, Bytes.wrap(name), Log.Batch.EMPTY, List.of());
    }

    /** Returns an upper bound of the encoded length, in bytes. */
    long bytesMax() {
        long bytes =
                FIXED_MAX + name.length() + batch.hardState().map(Bytes::length).orElse(0);
        for (Entry entry : batch.entries()) {
            bytes += JournalRun.PREFIX + EntryRecord.HEADER + entry.payload().length();
        }
        return bytes;
    }

    /**
     * Adds the change to a record. Returns a copy with the places of the entries.
     *
     * @param recordAt the offset in the segment at which the buffer will be written
     */
    GroupChange encode(ByteBuffer record, Segment segment, long recordAt) {
        int flags = (batch.hardState().isPresent() ? HAS_HARD_STATE : 0)
                | (batch.truncateFrom().isPresent() ? HAS_TRUNCATION : 0)
                | (batch.compactTo().isPresent() ? HAS_FLOOR : 0);
        record.putInt(group).put((byte) flags);
        put(record, name);
        batch.hardState().ifPresent(state -> put(record, state));
        batch.truncateFrom().ifPresent(record::putLong);
        batch.compactTo().ifPresent(floor -> record.putLong(floor.index()).putLong(floor.epoch()));
        record.putInt(batch.entries().size());
        Runs places = new Runs(segment, recordAt);
        CRC32C crc = new CRC32C();
        for (Entry entry : batch.entries()) {
            int start = record.position();
            record.putLong(entry.index())
                    .putInt(EntryRecord.HEADER + entry.payload().length());
            crc.reset();
            crc.update(Keys.of(group, entry.index()));
            EntryRecord.putHeader(crc, entry, record);
            entry.payload().copyTo(record);
            places.add(entry.index(), start, record.position());
        }
        return new GroupChange(group, name, batch, places.all());
    }

    private static void put(ByteBuffer record, Bytes bytes) {
        record.putInt(bytes.length());
        bytes.copyTo(record);
    }

    /** Reads the next change of a record, without the payloads of its entries. Changes the position of the buffer. */
    static GroupChange decode(ByteBuffer record, Segment segment, long recordAt) throws DamagedRecordException {
        List<Entry> entries = new ArrayList<>();
        Runs places = new Runs(segment, recordAt);
        GroupChange change = read(record, (group, index, at, entry) -> {
            entries.add(EntryRecord.decodeWithoutPayload("number " + group, group, index, entry));
            places.add(index, at - JournalRun.PREFIX, at + entry.limit());
        });
        Log.Batch rest = change.batch;
        Log.Batch batch = new Log.Batch(rest.hardState(), rest.truncateFrom(), entries, rest.compactTo());
        return new GroupChange(change.group, change.name, batch, places.all());
    }

    /** Receives the entries of a change. */
    interface EntryVisitor {
        /** Receives an {@link EntryRecord}, and its position in the buffer of the record. */
        void visit(int group, long index, int at, ByteBuffer entry) throws DamagedRecordException;
    }

    /** Passes the entries of the next change to the visitor, and returns the change without them. */
    static GroupChange read(ByteBuffer record, EntryVisitor visitor) throws DamagedRecordException {
        int group = record.getInt();
        int flags = record.get();
        Bytes name = take(record);
        Optional<Bytes> hardState = (flags & HAS_HARD_STATE) != 0 ? Optional.of(take(record)) : Optional.empty();
        OptionalLong truncateFrom =
                (flags & HAS_TRUNCATION) != 0 ? OptionalLong.of(record.getLong()) : OptionalLong.empty();
        Optional<LogPosition> floor = (flags & HAS_FLOOR) != 0
                ? Optional.of(new LogPosition(record.getLong(), record.getLong()))
                : Optional.empty();
        for (int count = record.getInt(); count > 0; count--) {
            long index = record.getLong();
            ByteBuffer entry = slice(record);
            visitor.visit(group, index, record.position() - entry.limit(), entry);
        }
        return new GroupChange(group, name, new Log.Batch(hardState, truncateFrom, List.of(), floor), List.of());
    }

    private static Bytes take(ByteBuffer record) {
        return Bytes.of(slice(record));
    }

    /** Reads a length and that many bytes. */
    private static ByteBuffer slice(ByteBuffer record) {
        int length = record.getInt();
        ByteBuffer bytes = record.slice(record.position(), length);
        record.position(record.position() + length);
        return bytes;
    }

    /** Joins consecutive entries. */
    private static final class Runs {
        private final Segment segment;
        private final long recordAt;
        private final List<JournalRun> complete = new ArrayList<>(1);
        private long first;
        private long last;
        private int from;
        private int to;

        Runs(Segment segment, long recordAt) {
            this.segment = segment;
            this.recordAt = recordAt;
        }

        /** Adds an entry at these offsets of the record. */
        void add(long index, int start, int end) {
            if (to == 0 || index != last + 1 || end - from > RUN_BYTES) {
                finish();
                first = index;
                from = start;
            }
            last = index;
            to = end;
        }

        private void finish() {
            if (to > 0) {
                complete.add(new JournalRun(first, last, segment, recordAt + from, to - from, 0));
            }
        }

        List<JournalRun> all() {
            finish();
            return complete;
        }
    }
}
