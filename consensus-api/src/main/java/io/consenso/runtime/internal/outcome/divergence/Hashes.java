// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;

/** The hash function of the digests. Logs and snapshots contain its results, so it never changes. */
final class Hashes {
    /** A checksum is faster from this length on, and needs an object. */
    private static final int SHORT_BYTES_MAX = 16;

    private Hashes() {}

    static long add(long hash, long number) {
        long mixed = (hash ^ number) * 0x9E3779B97F4A7C15L + 1;
        return mixed ^ (mixed >>> 32);
    }

    static long add(long hash, Bytes bytes) {
        if (bytes.length() > SHORT_BYTES_MAX) {
            return add(add(hash, Integer.toUnsignedLong(bytes.crc32c())), bytes.length());
        } else if (bytes.length() == Long.BYTES) {
            // The result of the loop below, for the most frequent reply.
            return add(add(hash, bytes.toLong()), Long.BYTES);
        }
        long sum = hash;
        long word = 0;
        for (int i = 0; i < bytes.length(); i++) {
            if (i == Long.BYTES) {
                sum = add(sum, word);
            }
            word = (word << Byte.SIZE) | (bytes.get(i) & 0xff);
        }
        return add(add(sum, word), bytes.length());
    }
}
