// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The stored form of an entry: CRC-32C (4 bytes), epoch (8), kind (1), payload. The checksum also covers the key, so a
 * record under the wrong key is recognised as damaged.
 */
final class EntryRecord {
    static final int HEADER = Integer.BYTES + Long.BYTES + 1;
    private static final int EPOCH = Integer.BYTES;
    private static final int KIND = EPOCH + Long.BYTES;
    private static final Entry.Kind[] KINDS = Entry.Kind.values();

    private EntryRecord() {}

    /**
     * Writes the header of the entry to the buffer.
     *
     * @param crcOfKey already contains the key
     */
    @SuppressWarnings("EnumOrdinal") // the order of the kinds is part of the stored format
    static void putHeader(CRC32C crcOfKey, Entry entry, ByteBuffer target) {
        int start = target.position();
        target.putInt(0).putLong(entry.epoch()).put((byte) entry.kind().ordinal());
        ByteBuffer covered = target.duplicate().flip().position(start + EPOCH);
        crcOfKey.update(covered);
        entry.payload().updateChecksum(crcOfKey);
        target.putInt(start, (int) crcOfKey.getValue());
    }

    /** Decodes an entry. The entry keeps the array. */
    static Entry decode(String group, int number, long index, byte[] record) throws DamagedRecordException {
        ByteBuffer buffer = ByteBuffer.wrap(record);
        long epoch = verify(group, number, index, buffer);
        return new Entry(index, epoch, KINDS[record[KIND]], Bytes.wrap(record, HEADER, record.length - HEADER));
    }

    /** Checks and decodes the entry that fills the buffer. Returns it with an empty payload. */
    static Entry decodeWithoutPayload(String group, int number, long index, ByteBuffer record)
            throws DamagedRecordException {
        long epoch = verify(group, number, index, record);
        return new Entry(index, epoch, KINDS[record.get(KIND)], Bytes.EMPTY);
    }

    /** Checks the record in the buffer and returns its epoch. Changes the buffer's position. */
    static long verify(String group, int number, long index, ByteBuffer record) throws DamagedRecordException {
        if (record.remaining() < HEADER) {
            throw new DamagedRecordException(group, index, "it has " + record.remaining() + " bytes");
        }
        int start = record.position();
        int stored = record.getInt(start);
        long epoch = record.getLong(start + EPOCH);
        int kind = record.get(start + KIND);
        CRC32C crc = new CRC32C();
        crc.update(Keys.of(number, index));
        crc.update(record.position(start + EPOCH));
        if (stored != (int) crc.getValue()) {
            throw new DamagedRecordException(group, index, "checksum mismatch");
        }
        // The checksum is right, so a newer version may have written this.
        if (kind < 0 || kind >= KINDS.length || epoch < 1) {
            throw new DamagedRecordException(group, index, "unknown kind " + kind + " or epoch " + epoch);
        }
        return epoch;
    }
}
