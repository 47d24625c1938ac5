// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Adds a checksum to the start of a small record. The checksum also covers the key, so a record under the wrong key is
 * recognised as damaged.
 */
public final class ChecksummedRecord {
    private ChecksummedRecord() {}

    public static byte[] seal(byte[] key, byte[] content) {
        return ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(checksum(key, content, 0))
                .put(content)
                .array();
    }

    /**
     * Checks the checksum and returns the content.
     *
     * @param what names the record in the error message
     */
    public static ByteBuffer unseal(byte[] key, byte[] record, String what) throws DamagedRecordException {
        if (record.length < Integer.BYTES || ByteBuffer.wrap(record).getInt() != checksum(key, record, Integer.BYTES)) {
            throw new DamagedRecordException(what + " is damaged: checksum mismatch");
        }
        return ByteBuffer.wrap(record, Integer.BYTES, record.length - Integer.BYTES)
                .slice();
    }

    private static int checksum(byte[] key, byte[] content, int from) {
        CRC32C crc = new CRC32C();
        crc.update(key);
        crc.update(content, from, content.length - from);
        return (int) crc.getValue();
    }
}
