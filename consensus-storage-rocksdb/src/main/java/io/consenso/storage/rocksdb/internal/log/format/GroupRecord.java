// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a group, except its entries. Each write to the group replaces it. The highest index and the
 * number of entries reveal on opening if entries are missing, because a log may have gaps.
 *
 * @param floor the position up to which the log is compacted
 * @param last the highest index of an entry, or the floor's index if there are no entries
 * @param count the number of entries above the floor
 * @param hardState the hard state of the engine, or null if none was written yet
 */
public record GroupRecord(
        LogPosition floor, long last, long count, @Nullable Bytes hardState) {
    private static final int FIXED = 4 * Long.BYTES + 1;

    public byte[] encode(byte[] key) {
        Bytes state = hardState == null ? Bytes.EMPTY : hardState;
        ByteBuffer content = ByteBuffer.allocate(FIXED + state.length())
                .putLong(floor.index())
                .putLong(floor.epoch())
                .putLong(last)
                .putLong(count)
                .put((byte) (hardState == null ? 0 : 1));
        state.copyTo(content);
        return ChecksummedRecord.seal(key, content.array());
    }

    public static GroupRecord decode(String group, byte[] key, byte[] record) throws DamagedRecordException {
        String what = "the record of group '" + group + "'";
        ByteBuffer content = ChecksummedRecord.unseal(key, record, what);
        if (content.remaining() < FIXED || content.getLong(0) < 0 || content.getLong(Long.BYTES) < 0) {
            throw new DamagedRecordException(what + " is damaged: it is too short or has a negative position");
        }
        LogPosition floor = new LogPosition(content.getLong(), content.getLong());
        long last = content.getLong();
        long count = content.getLong();
        boolean hasHardState = content.get() == 1;
        return new GroupRecord(floor, last, count, hasHardState ? Bytes.of(content) : null);
    }
}
