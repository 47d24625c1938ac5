// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.format;

import static io.consenso.tests.fixtures.AnyInput.checkBytes;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Gives any bytes to the decoders of the values in RocksDB, also with the right checksum. */
class DatabaseRecordProperties {
    private static final long STORAGE_ID = 7;
    private static final Bytes VALUE = Bytes.ofUtf8("value");

    @Property(tries = 200)
    void recordsInTheDatabase(@ForAll Random random) throws Exception {
        checkBytes(
                random, List.of(Arrays.copyOf(new byte[] {0, 0, 0, 0, 0, 0, 0, 1}, 20)), IOException.class, bytes -> {
                    EntryRecord.decode("g", 1, 1, ChecksummedRecord.seal(Keys.of(1, 1), bytes));
                });
        byte[] key = Keys.of(1, 0);
        byte[] group = new GroupRecord(new LogPosition(1, 1), 2, 1, VALUE).encode(key);
        checkBytes(random, List.of(group), IOException.class, bytes -> GroupRecord.decode("g", key, bytes));
        checkBytes(
                random,
                List.of(unsealed(group)),
                IOException.class,
                bytes -> GroupRecord.decode("g", key, ChecksummedRecord.seal(key, bytes)));
        checkBytes(
                random,
                List.of(unsealed(new StorageRecord(STORAGE_ID, 1, 2).encode())),
                IOException.class,
                bytes -> StorageRecord.decode(ChecksummedRecord.seal(StorageRecord.key(), bytes)));
    }

    private static byte[] unsealed(byte[] record) {
        return Arrays.copyOfRange(record, Integer.BYTES, record.length);
    }
}
