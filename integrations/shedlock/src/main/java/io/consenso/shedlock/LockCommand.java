// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.UUID;

/**
 * A command of a {@link ShedLockMachine}. The log stores it as the code of the verb, the numbers in big-endian order,
 * and the name in UTF-8.
 *
 * @param holder drawn at random for each attempt to lock. A counter in the state would repeat after a restore
 * @param millis how long the lock lasts at most, or for {@link Verb#UNLOCK} at least
 * @param askedAtMillis for {@link Verb#LOCK}, the time since which nobody else may have held the lock
 */
record LockCommand(Verb verb, UUID holder, long millis, long askedAtMillis, String name) {
    static final int NAME_BYTES_MAX = 256;
    private static final int HEADER_BYTES = 1 + 4 * Long.BYTES;

    enum Verb {
        LOCK('L'),
        EXTEND('E'),
        UNLOCK('U');

        private final byte code;

        Verb(char code) {
            this.code = (byte) code;
        }
    }

    static LockCommand lock(String name, UUID holder, long atMostMillis, long askedAtMillis) {
        return new LockCommand(Verb.LOCK, holder, atMostMillis, askedAtMillis, name);
    }

    static LockCommand extend(String name, UUID holder, long atMostMillis) {
        return new LockCommand(Verb.EXTEND, holder, atMostMillis, 0, name);
    }

    static LockCommand unlock(String name, UUID holder, long atLeastMillis) {
        return new LockCommand(Verb.UNLOCK, holder, atLeastMillis, 0, name);
    }

    Bytes encode() {
        Bytes text = Bytes.ofUtf8(name);
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + text.length())
                .put(verb.code)
                .putLong(holder.getMostSignificantBits())
                .putLong(holder.getLeastSignificantBits())
                .putLong(millis)
                .putLong(askedAtMillis);
        text.copyTo(out);
        return Bytes.wrap(out.array());
    }

    /** Returns empty if the bytes are no valid command. */
    static Optional<LockCommand> decode(Bytes bytes) {
        if (bytes.length() < HEADER_BYTES) {
            return Optional.empty();
        }
        ByteBuffer in = bytes.asByteBuffer();
        byte code = in.get();
        UUID holder = new UUID(in.getLong(), in.getLong());
        long millis = in.getLong();
        long askedAtMillis = in.getLong();
        for (Verb verb : Verb.values()) {
            if (verb.code == code && millis >= 0) {
                return name(bytes.slice(HEADER_BYTES))
                        .map(name -> new LockCommand(verb, holder, millis, askedAtMillis, name));
            }
        }
        return Optional.empty();
    }

    /** Returns empty if the bytes are no valid name. */
    static Optional<String> name(Bytes bytes) {
        if (bytes.isEmpty() || bytes.length() > NAME_BYTES_MAX) {
            return Optional.empty();
        }
        String name = bytes.toUtf8();
        return Bytes.ofUtf8(name).equals(bytes) ? Optional.of(name) : Optional.empty();
    }
}
