// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The reply to a {@link LockCommand}: the code of the outcome, and the numbers in big-endian order.
 *
 * @param nowMillis the log time of the command
 * @param untilMillis the log time at which the lock ends or has ended; 0 if the group does not know the lock
 */
record LockReply(Outcome outcome, long nowMillis, long untilMillis) {
    private static final int BYTES = 1 + 2 * Long.BYTES;

    enum Outcome {
        DONE('D'),
        /** The lock is held, but not by this holder. */
        BUSY('B'),
        /** The lock is free, but was held after the time at which the caller asked. */
        LATE('L'),
        /** The lock of this holder has ended. */
        ENDED('E'),
        /** The group holds too many locks. */
        FULL('F'),
        MALFORMED('M');

        private final byte code;

        Outcome(char code) {
            this.code = (byte) code;
        }
    }

    Bytes encode() {
        return Bytes.wrap(ByteBuffer.allocate(BYTES)
                .put(outcome.code)
                .putLong(nowMillis)
                .putLong(untilMillis)
                .array());
    }

    /** Returns empty if the bytes are no valid reply. */
    static Optional<LockReply> decode(Bytes bytes) {
        for (Outcome outcome : Outcome.values()) {
            if (bytes.length() == BYTES && bytes.get(0) == outcome.code) {
                ByteBuffer in = bytes.slice(1).asByteBuffer();
                return Optional.of(new LockReply(outcome, in.getLong(), in.getLong()));
            }
        }
        return Optional.empty();
    }
}
