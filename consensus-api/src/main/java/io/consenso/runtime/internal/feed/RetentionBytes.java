// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.runtime.ReplicaOptions;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Decides how many bytes of events stay on disk. A limit that the application has set holds as it is. The default must
 * neither fill a small volume nor drop what an earlier run has kept. Apply lane only.
 */
final class RetentionBytes {
    private static final long DEFAULT_MIN = ReplicaOptions.defaults().feedBytesMax();
    private static final long DEFAULT_MAX = ReplicaOptions.defaults().feedRetentionBytes();

    /** The free space is read again when the feed has gained and lost this much together. */
    private static final long STEP_BYTES = 1 << 20;

    private final boolean isDefault;
    private final long configuredMin;
    private final long configuredMax;
    private final LongSupplier availableBytes;
    private long restoredBytes;
    private long lastBytes;
    private long turnoverBytes;
    private long share = Long.MAX_VALUE;

    /** @param defaultBytes the limit if the options have no retention */
    RetentionBytes(ReplicaOptions options, OptionalLong defaultBytes, LongSupplier availableBytes) {
        isDefault = defaultBytes.isPresent();
        this.availableBytes = availableBytes;
        configuredMax = defaultBytes.orElse(options.feedRetentionBytes());
        configuredMin = isDefault ? Math.max(DEFAULT_MIN, options.feedBytesMax()) : configuredMax;
    }

    /** Returns the limit for a feed that has this size now. */
    long limit(long keptBytes) {
        boolean mayShrink = configuredMin < configuredMax && keptBytes > configuredMin;
        turnoverBytes += Math.abs(keptBytes - lastBytes);
        lastBytes = keptBytes;
        if (mayShrink && turnoverBytes >= STEP_BYTES) {
            turnoverBytes = 0;
            share = availableBytes.getAsLong() / 4 + keptBytes / 4;
        }
        return Math.max(Math.max(configuredMin, restoredBytes), Math.min(configuredMax, share));
    }

    /** Raises the default limit to the size that keeps all events of a restored snapshot. */
    void restored(long neededBytes) {
        restoredBytes = isDefault ? Math.min(neededBytes, DEFAULT_MAX) : 0;
    }
}
