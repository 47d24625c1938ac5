// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import java.nio.ByteBuffer;
import java.util.concurrent.ThreadLocalRandom;

/** The command of the systems that keep their state in RocksDB: a put of random bytes to one of a million keys. */
public final class RandomPut {
    /** The command begins with the key. The rest is the value. */
    public static final int KEY_BYTES = Long.BYTES;

    private static final int KEYS = 1_000_000;

    private RandomPut() {}

    /** Overwrites the payload of a request with a put, and returns it. */
    public static byte[] into(byte[] payload) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        ByteBuffer put = ByteBuffer.wrap(payload).putLong(random.nextInt(KEYS));
        while (put.remaining() >= Long.BYTES) {
            put.putLong(random.nextLong());
        }
        return payload;
    }
}
