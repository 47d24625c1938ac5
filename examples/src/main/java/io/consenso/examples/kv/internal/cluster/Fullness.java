// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.cluster;

import io.consenso.examples.kv.internal.store.KvCommand.Op;

/** How the copies on a node compare with its {@code maxmemory}. The order is part of {@link Announcement}. */
public enum Fullness {
    ROOM,
    FULL,
    /** More than a quarter and 1 MiB past the limit. */
    OVERFULL;

    private static final int MARGIN_BYTES = 1 << 20;

    /** Compares with an unsigned limit, which is 0 if there is none. */
    static Fullness of(long usedBytes, long bytesMax) {
        if (bytesMax <= 0 || usedBytes <= bytesMax) {
            return ROOM;
        }
        return (usedBytes - MARGIN_BYTES) / 5 * 4 > bytesMax ? OVERFULL : FULL;
    }

    /** Returns whether the operation is refused. A time to live takes memory, but frees more later. */
    public boolean refuses(Op op) {
        return (op == Op.EXPIRE || op == Op.EXPIRE_IF) ? this == OVERFULL : op.needsMemory() && this != ROOM;
    }

    public Fullness max(Fullness other) {
        return compareTo(other) >= 0 ? this : other;
    }
}
