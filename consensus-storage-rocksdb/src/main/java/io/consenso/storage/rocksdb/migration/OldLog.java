// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.migration;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.zip.CRC32C;

/** Reads the logs of all groups in a directory of format 1. Throws if anything is damaged or missing. */
final class OldLog implements Closeable {
    private static final int BATCH_BYTES = 1 << 20;
    private static final int MARK_SLOT_BYTES = 20;
    private static final int MARK_SLOT_DISTANCE = 512;
    private static final List<Entry.Kind> KINDS = List.of(Entry.Kind.NOOP, Entry.Kind.COMMANDS, Entry.Kind.MEMBERSHIP);

    private final OldDatabase database;

    /**
     * A group, without its entries.
     *
     * @param last the highest index of an entry, or that of the floor
     * @param count the number of entries above the floor
     */
    record Group(int number, String name, LogPosition floor, long last, long count, Optional<Bytes> hardState) {}

    private OldLog(OldDatabase database) {
        this.database = database;
    }

    /** Opens the log, and checks that it belongs to this storage and has all acknowledged writes. */
    static OldLog open(Path directory, long storageId, long incarnation) throws IOException {
        OldLog log = new OldLog(OldDatabase.open(directory.resolve("log"), readMark(directory, storageId)));
        try {
            log.requireIdentity(storageId, incarnation);
            return log;
        } catch (Throwable t) {
            log.close();
            throw t;
        }
    }

    /** Returns RocksDB's sequence number of the last write that is known to have been acknowledged. */
    private static long readMark(Path directory, long storageId) throws IOException {
        Path path = directory.resolve("MARK");
        byte[] file = Files.notExists(path) ? new byte[0] : Files.readAllBytes(path);
        long mark = -1;
        for (int at = 0; at <= MARK_SLOT_DISTANCE && at + MARK_SLOT_BYTES <= file.length; at += MARK_SLOT_DISTANCE) {
            ByteBuffer slot = ByteBuffer.wrap(file, at, MARK_SLOT_BYTES).slice();
            CRC32C crc = new CRC32C();
            crc.update(file, at, 2 * Long.BYTES);
            if (slot.getLong(0) == storageId && slot.getInt(2 * Long.BYTES) == (int) crc.getValue()) {
                mark = Math.max(mark, slot.getLong(Long.BYTES));
            }
        }
        if (mark < 0) {
            throw MigrationException.damaged("its file MARK is missing, is damaged or belongs to another storage");
        }
        return mark;
    }

    private void requireIdentity(long storageId, long incarnation) throws IOException {
        ByteBuffer record =
                database.get(0, 0).orElseThrow(() -> MigrationException.damaged("its log has no storage record"));
        long foundId = record.getLong();
        long foundIncarnation = record.getLong();
        if (foundId != storageId) {
            throw MigrationException.damaged("expected the log of storage " + Long.toHexString(storageId)
                    + ", found that of " + Long.toHexString(foundId));
        }
        // An opening wrote the next incarnation to the log first.
        if (foundIncarnation != incarnation && foundIncarnation != incarnation + 1) {
            throw MigrationException.damaged("expected the log of incarnation " + incarnation + ", found that of "
                    + foundIncarnation + ": one of them is an older copy");
        }
    }

    /** Returns the groups in the order of their numbers. */
    List<Group> groups() throws IOException {
        List<Group> groups = new ArrayList<>();
        database.forEach(
                0,
                1,
                (number, name) -> groups.add(group(
                        Math.toIntExact(number),
                        StandardCharsets.UTF_8.decode(name).toString())));
        // Groups are numbered from 1, and none is ever removed.
        int highest = Math.max(database.highestGroup(), groups.isEmpty() ? 0 : groups.getLast().number);
        if (highest != groups.size()) {
            throw MigrationException.damaged(
                    "its log has " + highest + " groups, but the names of only " + groups.size());
        }
        return groups;
    }

    private Group group(int number, String name) throws IOException {
        ByteBuffer record = database.get(number, 0).orElse(null);
        if (record == null) {
            return new Group(number, name, LogPosition.ZERO, 0, 0, Optional.empty());
        }
        LogPosition floor = new LogPosition(record.getLong(), record.getLong());
        long last = record.getLong();
        long count = record.getLong();
        Optional<Bytes> hardState = record.get() == 1 ? Optional.of(Bytes.of(record)) : Optional.empty();
        return new Group(number, name, floor, last, count, hardState);
    }

    /** Writes the hard state, the floor and the entries of the group to the storage. */
    void copy(Group group, Storage storage) throws IOException {
        Copying copying = new Copying(group, storage);
        copying.write(group.hardState(), Optional.of(group.floor()).filter(floor -> floor.index() > 0));
        // Entries below the floor may still exist.
        database.forEach(group.number(), group.floor().index() + 1, copying::add);
        copying.write(Optional.empty(), Optional.empty());
        if (copying.last != group.last() || copying.count != group.count()) {
            throw MigrationException.damaged("group '" + group.name() + "' has lost entries: expected " + group.count()
                    + " up to index " + group.last() + ", found " + copying.count + " up to index " + copying.last);
        }
    }

    @Override
    public void close() {
        database.close();
    }

    /** Writes the entries of a group in batches of a limited size. */
    private static final class Copying {
        private final Group group;
        private final Storage storage;
        private final List<Entry> waiting = new ArrayList<>();
        private long waitingBytes;
        private long last;
        private long count;

        Copying(Group group, Storage storage) {
            this.group = group;
            this.storage = storage;
            last = group.floor().index();
        }

        void add(long index, ByteBuffer record) throws IOException {
            Entry entry = new Entry(index, record.getLong(), KINDS.get(record.get()), Bytes.of(record));
            waiting.add(entry);
            waitingBytes += entry.size();
            last = index;
            count++;
            if (waitingBytes >= BATCH_BYTES) {
                write(Optional.empty(), Optional.empty());
            }
        }

        void write(Optional<Bytes> hardState, Optional<LogPosition> floor) throws IOException {
            Log.Batch batch = new Log.Batch(hardState, OptionalLong.empty(), waiting, floor);
            storage.write(List.of(new Storage.GroupBatch(group.name(), batch)));
            waiting.clear();
            waitingBytes = 0;
        }
    }
}
