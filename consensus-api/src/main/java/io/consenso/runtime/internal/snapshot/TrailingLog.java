// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.runtime.ReplicaOptions;
import java.util.function.LongSupplier;

/**
 * Decides how much log stays before the snapshot of a large state, so that a member that was absent need not fetch it.
 *
 * <p>Up to a quarter of the state stays. A long log must move from the journal to RocksDB, and each start reads it. So more
 * than {@code trailingBytesMax} stays only for a member that lacks it.
 */
public final class TrailingLog {
    /** A smaller state is fetched in a moment. */
    private static final long STATE_BYTES_MIN = 16 << 20;

    private final ReplicaOptions options;
    private final LogLengths lengths;

    TrailingLog(ReplicaOptions options, LogLengths lengths) {
        this.options = options;
        this.lengths = lengths;
    }

    /** Returns how many bytes of log may stay before a snapshot of this length. May read the free space of the disk. */
    public long bytesMax(long stateBytes, LongSupplier availableBytes) {
        if (stateBytes < STATE_BYTES_MIN) {
            return 0;
        }
        long quarter = Math.min(stateBytes, availableBytes.getAsLong()) / 4;
        return Math.max(0, Math.min(quarter, options.catchUpBytesMax()));
    }

    /**
     * Returns the index after which the entries stay.
     *
     * @param replicatedIndex no member is known to lack an entry up to this one
     */
    public long from(long bytesMax, long replicatedIndex) {
        if (bytesMax == 0) {
            return Long.MAX_VALUE;
        }
        long always = lengths.indexBefore(Math.min(bytesMax, options.trailingBytesMax()));
        return Math.max(lengths.indexBefore(bytesMax), Math.min(always, replicatedIndex));
    }
}
