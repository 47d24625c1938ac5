// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import java.util.UUID;
import java.util.random.RandomGenerator;

/** Commands of few holders for few names, so that they meet. */
final class RandomCommands {
    private RandomCommands() {}

    static String name(RandomGenerator random) {
        return "job" + random.nextInt(3);
    }

    static Bytes command(RandomGenerator random, String name) {
        UUID holder = new UUID(0, random.nextInt(3));
        long millis = random.nextInt(1 << random.nextInt(12));
        return switch (random.nextInt(10)) {
            case 0 -> Bytes.ofLong(random.nextLong());
            case 1, 2 -> LockCommand.extend(name, holder, millis).encode();
            case 3, 4 -> LockCommand.unlock(name, holder, millis).encode();
            case 5 -> LockCommand.lock(name, holder, millis, 0).encode();
            default -> LockCommand.lock(name, holder, millis, Long.MAX_VALUE).encode();
        };
    }
}
