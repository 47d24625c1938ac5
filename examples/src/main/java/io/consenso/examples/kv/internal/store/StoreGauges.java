// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import java.util.concurrent.atomic.AtomicLong;

/** What other threads may know about a store. Its own thread publishes the counts after each command. */
public final class StoreGauges {
    private final LongestValue longest;
    private final Expiries expiries;
    private final AtomicLong keys = new AtomicLong();
    private final AtomicLong expiring = new AtomicLong();
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong keptBytes = new AtomicLong();

    public StoreGauges(LongestValue longest, Expiries expiries) {
        this.longest = longest;
        this.expiries = expiries;
    }

    public void publish(SnapshotMap map, MemoryLimit limit) {
        keys.lazySet(map.size());
        expiring.lazySet(expiries.size());
        usedBytes.lazySet(limit.usedBytes());
        keptBytes.lazySet(map.keptBytes() + expiries.keptBytes());
    }

    public long keys() {
        return keys.get();
    }

    /** Returns the number of keys with a time to live. */
    public long expiring() {
        return expiring.get();
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    /** Returns the size of the old values that a snapshot keeps. */
    public long keptBytes() {
        return keptBytes.get();
    }

    public long longestValueBytes() {
        return longest.bytes();
    }

    public long nextExpiryMillis() {
        return expiries.nextMillis();
    }
}
