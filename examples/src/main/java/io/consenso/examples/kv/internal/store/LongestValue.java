// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import java.util.Arrays;

/** Tracks an upper bound for the length of all values: the next power of two. */
public final class LongestValue {
    private final int[] counts = new int[Integer.SIZE];
    private volatile int exponent;

    /** Any thread. */
    public long bytes() {
        return 1L << exponent;
    }

    public void add(int length) {
        int added = exponent(length);
        counts[added]++;
        if (added > exponent) {
            exponent = added;
        }
    }

    public void remove(int length) {
        counts[exponent(length)]--;
        int highest = exponent;
        while (highest > 0 && counts[highest] == 0) {
            highest--;
        }
        if (highest != exponent) {
            exponent = highest;
        }
    }

    public void clear() {
        Arrays.fill(counts, 0);
        exponent = 0;
    }

    private static int exponent(int length) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(Math.max(0, length - 1));
    }
}
