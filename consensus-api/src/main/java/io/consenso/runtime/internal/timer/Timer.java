// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.Bytes;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;

/**
 * A command that waits for a time.
 *
 * @param due milliseconds of the log time, or nanoseconds of the {@link LeaseClock}. A lease may end later
 * @param number counts the timers in the order in which they were set. Only that order is equal on all replicas
 * @param leaseNanos the length of a lease; 0 for the other kind
 * @param restartLimitNanos see {@link LeaseClock#restartLimit}; 0 for the other kind
 */
public record Timer(
        String name, Kind kind, long due, long number, long leaseNanos, long restartLimitNanos, Bytes command) {
    /** The clock of a timer. */
    public enum Kind {
        LOG_TIME,
        LEASE
    }

    /** Returns the key under which a state on disk stores this timer. */
    public byte[] rowKey() {
        return TimerKey.of(this).encode();
    }

    /** Returns what this timer counts against a limit. */
    long size() {
        return (long) Bytes.ofUtf8(name).length() + command.length() + TimerStore.OVERHEAD_BYTES;
    }

    /** Writes all that is equal on all replicas. */
    void writeTo(DataOutputStream out) throws IOException {
        out.writeBoolean(kind == Kind.LEASE);
        out.writeLong(due);
        out.writeLong(leaseNanos);
        out.writeLong(restartLimitNanos);
        for (Bytes field : List.of(Bytes.ofUtf8(name), command)) {
            out.writeInt(field.length());
            field.writeTo(out);
        }
    }
}
