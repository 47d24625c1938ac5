// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal;

import java.nio.ByteBuffer;

/** Writes numbers as Protocol Buffers does: seven bits in each byte, the lowest first. {@link LengthPrefixed} reads them. */
public final class Varints {
    private Varints() {}

    /** Returns how many bytes the number takes. */
    public static int size(long value) {
        return (Long.SIZE + 6 - Long.numberOfLeadingZeros(value | 1)) / 7;
    }

    /** Writes the number at this position, and returns the position after it. */
    public static int put(byte[] target, int position, long value) {
        int next = position;
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            target[next++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[next++] = (byte) rest;
        return next;
    }

    /** Writes a number that is not negative. */
    public static void put(ByteBuffer target, int value) {
        int rest = value;
        for (; rest >= 0x80; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        target.put((byte) rest);
    }
}
