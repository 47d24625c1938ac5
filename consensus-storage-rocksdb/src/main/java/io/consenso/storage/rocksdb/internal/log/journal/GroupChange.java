// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.journal;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A change to a group, as it is stored in a record of the journal. Once encoded, it knows where its entries are. */
public final class GroupChange {
    private static final int HAS_HARD_STATE = 1;
    private static final int HAS_TRUNCATION = 2;
    private static final int HAS_FLOOR = 4;

    /** Everything except the name, the hard state and the entries. */
    private static final long FIXED_MAX = 64;

    /** A longer run would make it expensive to read one of its entries. */
    private static final int RUN_BYTES = 256 << 10;

    private final int group;
    private final Bytes name;
    private final Log.Batch batch;
    private @Nullable Target log;
    private @Nullable Segment segment;

    /** The offset of the first entry in the segment. */
    private long entriesAt;

    /** The lengths of the {@link EntryRecord}s, if the entries were decoded without their payloads. */
    private int @Nullable [] lengths;

    /** The log that a change is applied to. */
    public interface Target {
        /** Returns the group's number. */
        int number();

        /** Applies a change that is on disk. Readers see it after {@link #publish}. */
        void stage(GroupChange change);

        void publish();
    }

    /**
     * @param group the group's number
     * @param name the new name record of the group, or empty if it does not change, see {@code GroupNames}
     * @param batch the change to the log
     */
    public GroupChange(int group, Bytes name, Log.Batch batch) {
        this.group = group;
        this.name = name;
        this.batch = batch;
    }

    public static GroupChange ofLog(Target log, Log.Batch batch) {
        GroupChange change = new GroupChange(log.number(), Bytes.EMPTY, batch);
        change.log = log;
        return change;
    }

    public static GroupChange ofName(int group, byte[] name) {
        return new GroupChange(group, Bytes.wrap(name), Log.Batch.EMPTY);
    }

    public int group() {
        return group;
    }

    public Bytes name() {
        return name;
    }

    public Log.Batch batch() {
        return batch;
    }

    /** Returns the log of the group, if the change was created from it. */
    public @Nullable Target log() {
        return log;
    }

    /** Returns an upper bound of the encoded length, in bytes. */
    long bytesMax() {
        return FIXED_MAX + name.length() + batch.hardState().orElse(Bytes.EMPTY).length() + entryBytes();
    }

    private long entryBytes() {
        long bytes = 0;
        for (int i = 0; i < batch.entries().size(); i++) {
            bytes += JournalRun.PREFIX + recordLength(i);
        }
        return bytes;
    }

    private int recordLength(int entry) {
        return lengths != null
                ? lengths[entry]
                : EntryRecord.HEADER + batch.entries().get(entry).payload().length();
    }

    /**
     * Adds the change to a record.
     *
     * @param recordAt the offset in the segment at which the buffer will be written
     */
    void encode(ByteBuffer record, Segment target, long recordAt, EntryRecord.Writer entries) {
        int flags = (batch.hardState().isPresent() ? HAS_HARD_STATE : 0)
                | (batch.truncateFrom().isPresent() ? HAS_TRUNCATION : 0)
                | (batch.compactTo().isPresent() ? HAS_FLOOR : 0);
        record.putInt(group).put((byte) flags);
        put(record, name);
        if (batch.hardState().isPresent()) {
            put(record, batch.hardState().get());
        }
        if (batch.truncateFrom().isPresent()) {
            record.putLong(batch.truncateFrom().getAsLong());
        }
        if (batch.compactTo().isPresent()) {
            LogPosition floor = batch.compactTo().get();
            record.putLong(floor.index()).putLong(floor.epoch());
        }
        record.putInt(batch.entries().size());
        segment = target;
        entriesAt = recordAt + record.position();
        for (int i = 0; i < batch.entries().size(); i++) {
            Entry entry = batch.entries().get(i);
            record.putLong(entry.index()).putInt(recordLength(i));
            entries.put(group, entry, record);
        }
    }

    private static void put(ByteBuffer record, Bytes bytes) {
        record.putInt(bytes.length());
        bytes.copyTo(record);
    }

    /** Reads the next change of a record, without the payloads of its entries. Changes the position of the buffer. */
    static GroupChange decode(ByteBuffer record, Segment segment, long recordAt) throws DamagedRecordException {
        List<Entry> entries = new ArrayList<>();
        IntStream.Builder lengths = IntStream.builder();
        GroupChange rest = read(record, (group, index, _, entry) -> {
            entries.add(EntryRecord.decodeWithoutPayload("number " + group, group, index, entry));
            lengths.add(entry.limit());
        });
        Log.Batch batch =
                new Log.Batch(rest.batch.hardState(), rest.batch.truncateFrom(), entries, rest.batch.compactTo());
        GroupChange change = new GroupChange(rest.group, rest.name, batch);
        change.segment = segment;
        change.lengths = lengths.build().toArray();
        // The entries are the end of a change.
        change.entriesAt = recordAt + record.position() - change.entryBytes();
        return change;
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
        return new GroupChange(group, name, new Log.Batch(hardState, truncateFrom, List.of(), floor));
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

    /** Receives the components of {@link JournalRun}s that skip no entry. */
    interface RunVisitor {
        void visit(long first, long last, Segment segment, long at, int bytes);
    }

    /** Passes the places of the entries to the visitor, with consecutive ones joined. Encode the change first. */
    public void forEachRun(RunVisitor visitor) {
        List<Entry> entries = batch.entries();
        long at = entriesAt;
        int next = 0;
        while (next < entries.size()) {
            long first = entries.get(next).index();
            long last = first;
            int bytes = JournalRun.PREFIX + recordLength(next++);
            while (next < entries.size()
                    && entries.get(next).index() == last + 1
                    && recordLength(next) <= RUN_BYTES - JournalRun.PREFIX - bytes) {
                bytes += JournalRun.PREFIX + recordLength(next++);
                last++;
            }
            visitor.visit(first, last, Objects.requireNonNull(segment), at, bytes);
            at += bytes;
        }
    }

    /** Returns what {@link #forEachRun} visits. */
    public List<JournalRun> runs() {
        List<JournalRun> runs = new ArrayList<>();
        forEachRun((first, last, file, at, bytes) -> runs.add(new JournalRun(first, last, file, at, bytes, 0)));
        return runs;
    }
}
