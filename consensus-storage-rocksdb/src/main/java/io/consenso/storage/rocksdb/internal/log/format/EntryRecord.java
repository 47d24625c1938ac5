// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import io.consenso.Bytes;
import io.consenso.spi.Entry;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The stored form of an entry: CRC-32C (4 bytes), epoch (8), kind (1), payload. The checksum also covers the key, so a
 * record under the wrong key is recognised as damaged.
 */
public final class EntryRecord {
    public static final int HEADER = Integer.BYTES + Long.BYTES + 1;
    private static final int EPOCH = Integer.BYTES;
    private static final int KIND = EPOCH + Long.BYTES;
    private static final Entry.Kind[] KINDS = Entry.Kind.values();

    private EntryRecord() {}

    /** Encodes entries without allocating memory. Not thread-safe. */
    public static final class Writer {
        private final CRC32C crc = new CRC32C();

        /** What the checksum covers before the payload: the key, the epoch and the kind. */
        private final ByteBuffer covered = ByteBuffer.allocate(Keys.LENGTH + HEADER - EPOCH);

        /** Writes the record of an entry of the group with this number to the buffer. */
        @SuppressWarnings("EnumOrdinal") // the order of the kinds is part of the stored format
        public void put(int number, Entry entry, ByteBuffer target) {
            byte kind = (byte) entry.kind().ordinal();
            Keys.put(covered.clear(), number, entry.index())
                    .putLong(entry.epoch())
                    .put(kind);
            crc.reset();
            crc.update(covered.flip());
            entry.payload().updateChecksum(crc);
            target.putInt((int) crc.getValue()).putLong(entry.epoch()).put(kind);
            entry.payload().copyTo(target);
        }
    }

    /** Decodes an entry. The entry keeps the array. */
    public static Entry decode(String group, int number, long index, byte[] record) throws DamagedRecordException {
        ByteBuffer buffer = ByteBuffer.wrap(record);
        if (!isIntact(number, index, buffer)) {
            throw new DamagedRecordException(group, index, "checksum mismatch");
        }
        long epoch = epoch(group, index, buffer);
        return new Entry(index, epoch, KINDS[record[KIND]], Bytes.wrap(record, HEADER, record.length - HEADER));
    }

    /** Checks and decodes the entry that fills the buffer. Returns it with an empty payload, or a placeholder if it is damaged. */
    public static Entry decodeWithoutPayload(String group, int number, long index, ByteBuffer record)
            throws DamagedRecordException {
        if (!isIntact(number, index, record)) {
            return DamagedEntries.placeholder(index);
        }
        return new Entry(index, epoch(group, index, record), KINDS[record.get(KIND)], Bytes.EMPTY);
    }

    /** Returns whether the record that fills the buffer has the right checksum. */
    public static boolean isIntact(int number, long index, ByteBuffer record) {
        return record.limit() >= HEADER && mismatch(number, index, record) == 0;
    }

    /** Returns the bits in which the stored checksum of the record differs from that of its bytes. */
    public static int mismatch(int number, long index, ByteBuffer record) {
        CRC32C crc = new CRC32C();
        crc.update(Keys.of(number, index));
        crc.update(record.position(EPOCH));
        return record.getInt(0) ^ (int) crc.getValue();
    }

    private static long epoch(String group, long index, ByteBuffer record) throws DamagedRecordException {
        long epoch = record.getLong(EPOCH);
        int kind = record.get(KIND);
        // The checksum is right, so a newer version may have written this.
        if (kind < 0 || kind >= KINDS.length || epoch < 1) {
            throw new DamagedRecordException(group, index, "unknown kind " + kind + " or epoch " + epoch);
        }
        return epoch;
    }
}
