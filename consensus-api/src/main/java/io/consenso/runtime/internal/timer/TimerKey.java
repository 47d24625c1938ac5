// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.Bytes;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The place of a timer in the order of firing, and the key of its row: the kind in one byte, then {@code due} with its
 * sign inverted and {@code number} in eight each. The value has the name after its length in four bytes, and the
 * command. The value of a lease begins with its duration and its restart limit, in eight bytes each.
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
        boolean isLease = timer.kind() == Timer.Kind.LEASE;
        ByteBuffer out = ByteBuffer.allocate((isLease ? 2 * Long.BYTES : 0)
                + Integer.BYTES
                + name.length
                + timer.command().length());
        if (isLease) {
            out.putLong(timer.leaseNanos()).putLong(timer.restartLimitNanos());
        }
        timer.command().copyTo(out.putInt(name.length).put(name));
        return out.array();
    }

    /** Returns the timer that has this key and value. */
    Timer with(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        long leaseNanos = kind == Timer.Kind.LEASE ? in.getLong() : 0;
        long restartLimitNanos = kind == Timer.Kind.LEASE ? in.getLong() : 0;
        int nameLength = in.getInt();
        Bytes rest = Bytes.wrap(value).slice(in.position());
        String name = rest.slice(0, nameLength).toUtf8();
        return new Timer(name, kind, due, number, leaseNanos, restartLimitNanos, rest.slice(nameLength));
    }

    /** Compares the keys of one kind. */
    @Override
    public int compareTo(TimerKey other) {
        return due != other.due ? Long.compare(due, other.due) : Long.compare(number, other.number);
    }
}
