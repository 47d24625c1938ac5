// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.nio.ByteBuffer;

/**
 * Connects RocksDB with the journal. Each {@code Checkpoint} replaces it.
 *
 * @param storageId as in {@code Identity}; a copy of another storage's database has another one
 * @param from the sequence number of the first record of the journal that is needed
 * @param sequence the journal has at least the records up to this sequence number
 */
public record StorageRecord(long storageId, long from, long sequence) {
    private static final byte[] KEY = Keys.of(Keys.STORAGE, 0);

    public static byte[] key() {
        return KEY.clone();
    }

    public byte[] encode() {
        return ChecksummedRecord.seal(
                KEY,
                ByteBuffer.allocate(3 * Long.BYTES)
                        .putLong(storageId)
                        .putLong(from)
                        .putLong(sequence)
                        .array());
    }

    public static StorageRecord decode(byte[] record) throws DamagedRecordException {
        ByteBuffer content = ChecksummedRecord.unseal(KEY, record, "the storage record");
        if (content.remaining() < 3 * Long.BYTES) {
            throw new DamagedRecordException("the storage record is damaged: it is too short");
        }
        return new StorageRecord(content.getLong(), content.getLong(), content.getLong());
    }
}
