// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import java.util.concurrent.atomic.AtomicLong;

/** What other threads may know about a store. Its own thread publishes the numbers after each command. */
public final class StoreGauges {
    private final LongestValue longest;
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong expiring = new AtomicLong();
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong keptBytes = new AtomicLong();
    private final AtomicLong logMillis = new AtomicLong(Long.MIN_VALUE);
    private final AtomicLong nextExpiryMillis = new AtomicLong(Long.MAX_VALUE);

    StoreGauges(LongestValue longest) {
        this.longest = longest;
    }

    void publishSizes(long keyCount, long expiringCount, long used, long kept) {
        keys.lazySet(keyCount);
        expiring.lazySet(expiringCount);
        usedBytes.lazySet(used);
        keptBytes.lazySet(kept);
    }

    void publishTimes(long now, long nextExpiry) {
        nextExpiryMillis.lazySet(nextExpiry);
        logMillis.lazySet(now);
    }

    public long keys() {
        return keys.get();
    }

    /** Returns the number of keys with a time to live. */
    public long expiring() {
        return expiring.get();
    }

    /** Returns the size of the store, including the expired keys that are still in the heap. */
    public long usedBytes() {
        return usedBytes.get();
    }

    /** Returns the size of the old values that a snapshot keeps. */
    public long keptBytes() {
        return keptBytes.get();
    }

    /** Returns a length that no value exceeds. */
    public long longestValueBytes() {
        return longest.bytes();
    }

    /** Returns the time of the last command. */
    long logMillis() {
        return logMillis.get();
    }

    /** Returns the earliest end of a key in the heap, which may have passed, or {@link Long#MAX_VALUE}. */
    public long nextExpiryMillis() {
        return nextExpiryMillis.get();
    }
}
