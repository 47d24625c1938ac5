// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.time;

import io.consenso.Bytes;

/**
 * A command that waits for a time.
 *
 * @param due milliseconds of the log time, or nanoseconds of the {@link LeaseClock}. A lease may end later
 * @param number counts the timers in the order in which they were set. Only that order is equal on all replicas
 * @param leaseNanos the length of a lease; 0 for the other kind
 */
public record Timer(String name, Kind kind, long due, long number, long leaseNanos, Bytes command) {
    /** The clock of a timer. */
    public enum Kind {
        LOG_TIME,
        LEASE
    }
}
