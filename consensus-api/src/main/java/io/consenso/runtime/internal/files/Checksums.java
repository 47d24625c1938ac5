// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.files;

/** Computes the CRC-32C of joined data from the checksums of its parts. */
public final class Checksums {
    /** The polynomial of CRC-32C. The highest bit is the coefficient of x^0. */
    private static final int POLYNOMIAL = 0x82F63B78;

    private static final int X_TO_THE_8 = 1 << 23;

    private Checksums() {}

    /** Returns the checksum of the first part followed by the second. */
    public static int joined(int first, int second, long secondBytes) {
        int shifted = first;
        int power = X_TO_THE_8;
        for (long left = secondBytes; left > 0; left >>= 1) {
            shifted = (left & 1) == 0 ? shifted : product(shifted, power);
            power = product(power, power);
        }
        return shifted ^ second;
    }

    private static int product(int a, int b) {
        int sum = 0;
        for (int bit = 0; bit < Integer.SIZE; bit++) {
            int timesX = (sum >>> 1) ^ ((sum & 1) == 0 ? 0 : POLYNOMIAL);
            sum = timesX ^ (((a >>> bit) & 1) == 0 ? 0 : b);
        }
        return sum;
    }
}
