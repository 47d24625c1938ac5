// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service.internal.state;

/**
 * The limits of a {@code CoordinationMachine}. They must be the same on all replicas, because they decide which
 * commands are refused.
 *
 * @param nameBytes the maximum length of a name or a key in UTF-8
 * @param names the maximum number of counters, maps, and locks, semaphores, latches and barriers in use
 * @param waiters the maximum number of requests that hold or wait for one name
 * @param entries the maximum number of entries in a map
 * @param valueBytes the maximum size of a value in a map
 */
public record Limits(int nameBytes, int names, int waiters, int entries, int valueBytes) {
    /** The largest number of keys in the answer to one query. */
    public static final int KEYS_MAX = 1_000;

    public static final Limits DEFAULTS = new Limits(256, 100_000, 10_000, 100_000, 1 << 16);
}
