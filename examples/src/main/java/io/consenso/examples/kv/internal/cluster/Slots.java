// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.Bytes;
import java.util.stream.IntStream;

/**
 * Maps keys to the slots of Redis Cluster, and gives each partition a contiguous range of them. Stored keys depend on both, so
 * neither may change.
 */
public record Slots(int partitions) {
    public static final int COUNT = 16_384;

    private static final int POLYNOMIAL = 0x1021;
    private static final int[] CRC =
            IntStream.range(0, 256).map(Slots::crcOfByte).toArray();

    private static int crcOfByte(int value) {
        int crc = value << 8;
        for (int bit = 0; bit < 8; bit++) {
            crc = (crc << 1) ^ ((crc & 0x8000) == 0 ? 0 : POLYNOMIAL);
        }
        return crc & 0xFFFF;
    }

    /** Returns the slot: the CRC-16 (XMODEM) of the text between the first braces, or of the whole key if there is none. */
    public static int of(Bytes key) {
        int open = find(key, '{', 0);
        int close = find(key, '}', open + 1);
        Bytes hashed = close < key.length() && close > open + 1 ? key.slice(open + 1, close) : key;
        int crc = 0;
        for (int i = 0; i < hashed.length(); i++) {
            crc = ((crc << 8) & 0xFFFF) ^ CRC[(crc >>> 8) ^ (hashed.get(i) & 0xFF)];
        }
        return crc % COUNT;
    }

    /** Returns a position past the end if the sign is missing. */
    private static int find(Bytes key, char sign, int from) {
        int at = from;
        while (at < key.length() && key.get(at) != sign) {
            at++;
        }
        return at;
    }

    public int partitionOf(int slot) {
        return ((slot + 1) * partitions - 1) / COUNT;
    }

    public int first(int partition) {
        return partition * COUNT / partitions;
    }

    public int last(int partition) {
        return first(partition + 1) - 1;
    }
}
