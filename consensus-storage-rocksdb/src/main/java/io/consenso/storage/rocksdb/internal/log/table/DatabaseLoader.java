// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import io.consenso.storage.rocksdb.internal.log.format.ChecksummedRecord;
import io.consenso.storage.rocksdb.internal.log.format.DamagedEntries;
import io.consenso.storage.rocksdb.internal.log.format.EntryRecord;
import io.consenso.storage.rocksdb.internal.log.format.GroupNames;
import io.consenso.storage.rocksdb.internal.log.format.GroupRecord;
import io.consenso.storage.rocksdb.internal.log.format.Keys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Loads the groups in RocksDB into the table when a storage is opened, and checks every record. */
final class DatabaseLoader {
    private final LogDatabase database;
    private final LogTable table;
    private final ByteBuffer entryKey = ByteBuffer.allocate(Keys.LENGTH);
    private ByteBuffer value = ByteBuffer.allocate(256 << 10);

    DatabaseLoader(LogDatabase database, LogTable table) {
        this.database = database;
        this.table = table;
    }

    void run() throws IOException {
        List<Integer> groups = new ArrayList<>();
        try (Cursor cursor = database.scan()) {
            boolean present = cursor.seek(Keys.of(Keys.STORAGE, 1));
            while (present && Keys.group(cursor.key()) == Keys.STORAGE) {
                byte[] key = cursor.key();
                ByteBuffer stored =
                        ChecksummedRecord.unseal(key, cursor.value(), "the name of group " + Keys.index(key));
                byte[] name = new byte[stored.remaining()];
                stored.get(name);
                int number = (int) Keys.index(key);
                table.setName(number, name);
                if (!GroupNames.isRemoved(name)) {
                    groups.add(number);
                }
                present = cursor.next();
            }
            for (int number : groups) {
                try {
                    readLog(cursor, table.log(number));
                } catch (IOException e) {
                    // A cursor ends at a damaged block, which may not even contain a needed key.
                    if (!database.noteIfDamage(e)) {
                        throw e;
                    }
                    readKeyByKey(table.log(number));
                }
            }
        }
    }

    private void readLog(Cursor cursor, RocksLog log) throws IOException {
        byte[] key = Keys.of(log.number(), 0);
        boolean isFound = cursor.seek(key) && Arrays.equals(cursor.key(), key);
        GroupRecord record = groupRecord(log, isFound ? cursor.value() : null);
        // Deleted entries may be visible again below the floor.
        boolean present = cursor.seek(Keys.of(log.number(), record.floor().index() + 1));
        load(log, record, entries(cursor, present, log), 0);
    }

    private void readKeyByKey(RocksLog log) throws IOException {
        GroupRecord record = groupRecord(log, database.get(Keys.of(log.number(), 0)));
        EpochRuns runs = EpochRuns.EMPTY;
        long unreadable = 0;
        for (long index = record.floor().index() + 1; index <= record.last(); index++) {
            Entry entry;
            try {
                byte[] stored = database.get(Keys.of(log.number(), index));
                if (stored == null) {
                    continue;
                }
                entry = EntryRecord.decodeWithoutPayload(log.group(), log.number(), index, ByteBuffer.wrap(stored));
            } catch (IOException e) {
                if (!database.noteIfDamage(e)) {
                    throw e;
                }
                entry = DamagedEntries.placeholder(index);
                unreadable++;
            }
            log.note(entry);
            runs = runs.with(index, DamagedEntries.epochOf(entry));
        }
        load(log, record, runs, unreadable);
    }

    private static GroupRecord groupRecord(RocksLog log, byte @Nullable [] stored) throws DamagedRecordException {
        if (stored == null) {
            throw new DamagedRecordException("the record of group '" + log.group() + "' is missing");
        }
        return GroupRecord.decode(log.group(), Keys.of(log.number(), 0), stored);
    }

    /** @param unreadable how many of the entries are in damaged blocks, where the log may also have holes */
    private static void load(RocksLog log, GroupRecord record, EpochRuns entries, long unreadable)
            throws DamagedRecordException {
        long last = Math.max(record.floor().index(), entries.last());
        if (last != record.last()
                || entries.count() < record.count()
                || entries.count() - unreadable > record.count()) {
            throw new DamagedRecordException("group '" + log.group() + "' has lost entries: expected " + record.count()
                    + " up to index " + record.last() + ", found " + entries.count() + " up to index " + last);
        }
        log.load(record, entries);
    }

    private EpochRuns entries(Cursor cursor, boolean first, RocksLog log) throws IOException {
        EpochRuns runs = EpochRuns.EMPTY;
        for (boolean present = first; present; present = cursor.next()) {
            cursor.key(entryKey);
            if (entryKey.getInt(0) != log.number()) {
                break;
            }
            long index = entryKey.getLong(Integer.BYTES);
            Entry entry = EntryRecord.decodeWithoutPayload(log.group(), log.number(), index, value(cursor));
            log.note(entry);
            runs = runs.with(index, DamagedEntries.epochOf(entry));
        }
        return runs;
    }

    private ByteBuffer value(Cursor cursor) {
        int length = cursor.value(value.clear());
        if (length > value.capacity()) {
            value = ByteBuffer.allocate(length + length / 4);
            cursor.value(value.clear());
        }
        return value;
    }
}
