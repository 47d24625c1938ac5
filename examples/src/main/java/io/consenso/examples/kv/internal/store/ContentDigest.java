// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;
import java.util.IdentityHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The sum of one hash for each pair of the store. It remembers the unfinished hash of each long value, so that removing
 * or extending that value does not read it again.
 */
public final class ContentDigest {
    /** From this length on, remembering a hash adds at most 1 % to the memory of a value. */
    private static final int LONG_VALUE_BYTES = 8 << 10;

    private IdentityHashMap<Bytes, Long> unfinished = new IdentityHashMap<>();
    private long sum;

    public long sum() {
        return sum;
    }

    /** Adds a pair. Later calls must pass the same instance of the value. */
    public void add(Bytes key, Bytes value) {
        add(key, value, Hash64.extend(Hash64.START, value));
    }

    /** Adds a pair whose value begins with {@code head}, which is empty or has not been removed yet. */
    public void addExtended(Bytes key, Bytes value, Bytes head) {
        add(key, value, Hash64.extend(orComputed(unfinished.get(head), head), value.slice(head.length())));
    }

    /** Returns what a pair that was added contributes to the sum. */
    public long partOf(Bytes key, Bytes value) {
        return Hash64.ofPair(key, orComputed(value.length() < LONG_VALUE_BYTES ? null : unfinished.get(value), value));
    }

    public void remove(Bytes key, Bytes value) {
        Long known = value.length() < LONG_VALUE_BYTES ? null : unfinished.remove(value);
        sum -= Hash64.ofPair(key, orComputed(known, value));
    }

    public void clear() {
        unfinished = new IdentityHashMap<>();
        sum = 0;
    }

    private void add(Bytes key, Bytes value, long hash) {
        sum += Hash64.ofPair(key, hash);
        if (value.length() >= LONG_VALUE_BYTES) {
            unfinished.put(value, hash);
        }
    }

    private static long orComputed(@Nullable Long known, Bytes value) {
        return known == null ? Hash64.extend(Hash64.START, value) : known;
    }
}
