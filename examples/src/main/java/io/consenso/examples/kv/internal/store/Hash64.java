// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.Bytes;

/** A 64-bit hash that is the same on every machine (FNV-1a with the final step of SplitMix64). */
final class Hash64 {
    /** The unfinished hash of no bytes. */
    static final long START = 0xCBF29CE484222325L;

    private static final long FNV_PRIME = 0x100000001B3L;
    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private Hash64() {}

    static long of(Bytes bytes) {
        return mix(extend(START, bytes));
    }

    /** Returns the unfinished hash after these further bytes. */
    static long extend(long unfinished, Bytes bytes) {
        long hash = unfinished;
        for (int i = 0; i < bytes.length(); i++) {
            hash = (hash ^ (bytes.get(i) & 0xFF)) * FNV_PRIME;
        }
        return hash;
    }

    /** Returns the hash of a key and the unfinished hash of its value. */
    static long ofPair(Bytes key, long value) {
        return mix(of(key) * GOLDEN + mix(value));
    }

    private static long mix(long hash) {
        long mixed = (hash ^ (hash >>> 30)) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
        return mixed ^ (mixed >>> 31);
    }
}
