// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The place of a timer in the order of firing, and the key of its row: the kind in one byte, then {@code due} with its sign
 * inverted and {@code number} in eight each. The value has the length of a lease in eight bytes, the name after its length
 * in four, and the command.
 */
record TimerKey(Timer.Kind kind, long due, long number) implements Comparable<TimerKey> {
    private static final int BYTES = 1 + 2 * Long.BYTES;

    static TimerKey of(Timer timer) {
        return new TimerKey(timer.kind(), timer.due(), timer.number());
    }

    static TimerKey decode(byte[] key) {
        ByteBuffer in = ByteBuffer.wrap(key);
        Timer.Kind kind = in.get() == 0 ? Timer.Kind.LOG_TIME : Timer.Kind.LEASE;
        return new TimerKey(kind, in.getLong() ^ Long.MIN_VALUE, in.getLong());
    }

    byte[] encode() {
        return ByteBuffer.allocate(BYTES)
                .put((byte) (kind == Timer.Kind.LOG_TIME ? 0 : 1))
                .putLong(due ^ Long.MIN_VALUE)
                .putLong(number)
                .array();
    }

    static byte[] valueOf(Timer timer) {
        byte[] name = timer.name().getBytes(StandardCharsets.UTF_8);
        ByteBuffer out = ByteBuffer.allocate(
                Long.BYTES + Integer.BYTES + name.length + timer.command().length());
        timer.command()
                .copyTo(out.putLong(timer.leaseNanos()).putInt(name.length).put(name));
        return out.array();
    }

    /** Returns the timer that has this key and value. */
    Timer with(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long leaseNanos = in.getLong();
        int nameLength = in.getInt();
        Bytes rest = Bytes.wrap(value).slice(in.position());
        return new Timer(rest.slice(0, nameLength).toUtf8(), kind, due, number, leaseNanos, rest.slice(nameLength));
    }

    /** Compares the keys of one kind. */
    @Override
    public int compareTo(TimerKey other) {
        return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
    }
}
