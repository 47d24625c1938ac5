// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.Varints;
import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import org.rocksdb.WriteBatch;

/**
 * Builds a {@link WriteBatch} with one native call, where its own methods need one for each row. The encoding is that of
 * the write-ahead log of RocksDB, which all its versions read: a sequence number, a count, and the records.
 */
final class BatchEncoder {
    private static final int HEADER_BYTES = Long.BYTES + Integer.BYTES;
    private static final byte DELETION_IN_FAMILY = 4;
    private static final byte VALUE_IN_FAMILY = 5;

    private BatchEncoder() {}

    /** Returns a batch with these rows. The caller closes it. */
    static WriteBatch encode(int familyId, List<Row> rows) {
        int length = HEADER_BYTES;
        for (Row row : rows) {
            byte[] value = row.value;
            length += 1 + Varints.size(familyId) + fieldLength(row.key) + (value == null ? 0 : fieldLength(value));
        }
        ByteBuffer batch = ByteBuffer.allocate(length).order(ByteOrder.LITTLE_ENDIAN);
        batch.putLong(0).putInt(rows.size());
        for (Row row : rows) {
            byte[] value = row.value;
            batch.put(value == null ? DELETION_IN_FAMILY : VALUE_IN_FAMILY);
            Varints.put(batch, familyId);
            putField(batch, row.key);
            if (value != null) {
                putField(batch, value);
            }
        }
        return new WriteBatch(batch.array());
    }

    private static int fieldLength(byte[] field) {
        return Varints.size(field.length) + field.length;
    }

    private static void putField(ByteBuffer batch, byte[] field) {
        Varints.put(batch, field.length);
        batch.put(field);
    }
}
