// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.Bytes;
import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Lists idempotency keys in the order of their insertion, as groups below version 6 of the library store them. After a
 * change of the retention, that is not the order of their expiry. One thread uses it, and the caller saves the batch.
 */
final class InsertionQueue {
    /** By consecutive numbers: the time of expiry and the key. The key is missing if it was used again since. */
    static final String FAMILY = "$idempotency-queue";

    /** The {@link ExpiryQueue} has rows in this family too. They begin with a byte that no number begins with. */
    private static final KeyRange NUMBERS = KeyRange.ALL.until(new byte[] {ExpiryQueue.MOVED});

    private final IndexedBatch batch;

    // The queue has the numbers from first to next - 1. Both are 0 if it is empty, as they would be after a restart.
    private long first;
    private long next;

    /** The first row does not expire before this time. */
    private long firstExpiryMillis;

    /** A row of the queue. */
    static final class Queued {
        final long expiryMillis;

        /** Empty if the key was used again after its expiry, so that its outcome belongs to a later row. */
        final byte[] key;

        private Queued(byte[] row) {
            expiryMillis = ByteBuffer.wrap(row).getLong();
            key = Arrays.copyOfRange(row, Long.BYTES, row.length);
        }
    }

    InsertionQueue(IndexedBatch batch) {
        this.batch = batch;
    }

    /** Finds the ends of the queue. Call it after the rows were replaced. */
    void load() {
        first = firstNumber(NUMBERS).orElse(0L);
        next = firstNumber(NUMBERS.descending()).orElse(-1L) + 1;
        firstExpiryMillis = Long.MIN_VALUE;
    }

    private Optional<Long> firstNumber(KeyRange range) {
        return batch.scan(FAMILY, range)
                .findFirst()
                .map(row -> Bytes.wrap(row.getKey()).toLong());
    }

    boolean isEmpty() {
        return first == next;
    }

    long first() {
        return first;
    }

    /** Returns the number that the next key gets. */
    long next() {
        return next;
    }

    Queued get(long number) {
        byte[] row = batch.get(FAMILY, rowKey(number));
        if (row == null) {
            throw new IOError(new IOException("the queue of idempotency keys lacks the row " + number));
        }
        return new Queued(row);
    }

    /** Appends a key, and returns the value of its row. */
    byte[] add(long expiryMillis, byte[] key) {
        if (isEmpty()) {
            firstExpiryMillis = expiryMillis;
        }
        byte[] row = ExpiryQueue.join(expiryMillis, key);
        batch.put(FAMILY, rowKey(next++), row);
        return row;
    }

    /** Takes the key out of a row. The row stays, because the numbers have no gaps. */
    void clearKey(long number, long expiryMillis) {
        batch.put(FAMILY, rowKey(number), Bytes.ofLong(expiryMillis).toArray());
    }

    /** Removes and returns the first row, unless it expires after this time. */
    @Nullable
    Queued poll(long timeMillis) {
        if (isEmpty() || firstExpiryMillis > timeMillis) {
            return null;
        }
        Queued head = get(first);
        firstExpiryMillis = head.expiryMillis;
        if (head.expiryMillis > timeMillis) {
            return null;
        }
        batch.put(FAMILY, rowKey(first++), null);
        if (isEmpty()) {
            first = 0;
            next = 0;
        }
        return head;
    }

    private static byte[] rowKey(long number) {
        return Bytes.ofLong(number).toArray();
    }
}
