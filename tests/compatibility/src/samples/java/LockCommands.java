// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/** Encodes the commands that a lock provider sends, without ShedLock on the class path. */
public final class LockCommands {
    private LockCommands() {}

    /** Returns commands with each verb. Their three locks end at different times, all after this duration. */
    public static List<Bytes> of(String prefix, long millis) {
        UUID holder = UUID.randomUUID();
        long now = System.currentTimeMillis();
        return Stream.of(
                        LockCommand.lock(prefix + "-held", holder, millis, now),
                        LockCommand.lock(prefix + "-extended", holder, millis, now),
                        LockCommand.extend(prefix + "-extended", holder, 2 * millis),
                        LockCommand.lock(prefix + "-unlocked", holder, 4 * millis, now),
                        LockCommand.unlock(prefix + "-unlocked", holder, 3 * millis))
                .map(LockCommand::encode)
                .toList();
    }
}
