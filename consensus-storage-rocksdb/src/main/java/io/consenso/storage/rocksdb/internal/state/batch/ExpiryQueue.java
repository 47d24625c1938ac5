// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * Lists idempotency keys in the order of their expiry, from version 6 of the library on. One thread uses it, and the caller
 * saves the batch.
 *
 * <p>The stored outcome of a key normally contains its time of expiry, with which the row in this queue can be found. The
 * outcome of a key that has <em>moved</em> here from the {@link InsertionQueue} lacks that time. Outcomes can be large and
 * the disk full, so they are not written again. Instead, a small row in the former queue keeps the time of such a key.
 */
final class ExpiryQueue {
    /** By the time of expiry and the key: nothing, or one byte if the key has moved. */
    static final String FAMILY = "$idempotency-expiry";

    /** Precedes a moved key in the row that has its time. */
    static final byte MOVED = (byte) 0xff;

    private final IndexedBatch batch;

    // After a key was used again, these two may describe its former row until the next call of removeExpired.
    private boolean isEmpty;
    private long firstMillis;

    ExpiryQueue(IndexedBatch batch) {
        this.batch = batch;
    }

    /** Finds the first row. Call it after the rows were replaced. */
    void load() {
        firstMillis = Long.MIN_VALUE;
        removeExpired(Long.MIN_VALUE, 0, _ -> {});
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Returns when the first key expires, or {@link Long#MAX_VALUE}. */
    long firstMillis() {
        return firstMillis;
    }

    void add(long expiryMillis, byte[] key, boolean hasMoved) {
        batch.put(FAMILY, join(expiryMillis, key), new byte[hasMoved ? 1 : 0]);
        if (hasMoved) {
            batch.put(
                    InsertionQueue.FAMILY,
                    movedRow(key),
                    Bytes.ofLong(expiryMillis).toArray());
        }
        isEmpty = false;
        firstMillis = Math.min(firstMillis, expiryMillis);
    }

    /** Returns when a key expires, if it has moved. */
    OptionalLong expiryOfMoved(byte[] key) {
        byte[] time = isEmpty ? null : batch.get(InsertionQueue.FAMILY, movedRow(key));
        return time == null
                ? OptionalLong.empty()
                : OptionalLong.of(Bytes.wrap(time).toLong());
    }

    void remove(long expiryMillis, byte[] key, boolean hasMoved) {
        batch.put(FAMILY, join(expiryMillis, key), null);
        if (hasMoved) {
            batch.put(InsertionQueue.FAMILY, movedRow(key), null);
        }
    }

    /** Removes at most so many of the keys that have expired at this time, and passes each to the listener. */
    void removeExpired(long timeMillis, int countMax, Consumer<byte[]> listener) {
        if (firstMillis > timeMillis) {
            return;
        }
        Iterator<Map.Entry<byte[], byte[]>> rows =
                batch.scan(FAMILY, KeyRange.ALL).iterator();
        for (int count = 0; rows.hasNext(); count++) {
            Map.Entry<byte[], byte[]> row = rows.next();
            firstMillis = ByteBuffer.wrap(row.getKey()).getLong();
            if (firstMillis > timeMillis || count == countMax) {
                isEmpty = false;
                return;
            }
            byte[] key = Arrays.copyOfRange(row.getKey(), Long.BYTES, row.getKey().length);
            remove(firstMillis, key, row.getValue().length > 0);
            listener.accept(key);
        }
        isEmpty = true;
        firstMillis = Long.MAX_VALUE;
    }

    /** Log times are not negative, so the results sort by the time. */
    static byte[] join(long expiryMillis, byte[] key) {
        return ByteBuffer.allocate(Long.BYTES + key.length)
                .putLong(expiryMillis)
                .put(key)
                .array();
    }

    private static byte[] movedRow(byte[] key) {
        return ByteBuffer.allocate(1 + key.length).put(MOVED).put(key).array();
    }
}
