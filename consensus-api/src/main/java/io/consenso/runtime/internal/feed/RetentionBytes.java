// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import io.consenso.internal.memory.SharedBytes;
import io.consenso.runtime.ReplicaOptions;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Decides how many bytes of events stay on disk. A limit that the application has set holds as it is. The default must
 * neither fill a small volume nor drop what an earlier run has kept. So the feeds of a node share a quarter of the free
 * space: each gets what the others leave, and at least an equal part. That is less than 16 MiB only if the volume has no
 * room for so much in each feed. Apply lane only.
 */
final class RetentionBytes {
    private static final long DEFAULT_MIN = ReplicaOptions.defaults().feedBytesMax();
    private static final long DEFAULT_MAX = ReplicaOptions.defaults().feedRetentionBytes();

    /** The free space is read again when the feed has gained and lost its part of this much together. */
    private static final long STEP_BYTES = 1 << 20;

    /** A spilled event is in a file and in a snapshot, and both keep it for a while after it is dropped. */
    private static final int SPILLED_COPIES = 3;

    private final boolean isDefault;
    private final boolean isShared;
    private final long configuredMax;
    private final LongSupplier availableBytes;
    private final SharedBytes.Account disk;
    private long restoredBytes;
    private long lastBytes;
    private long turnoverBytes;
    private long share = Long.MAX_VALUE;

    /** @param defaultBytes the limit if the options have no retention */
    RetentionBytes(
            ReplicaOptions options, OptionalLong defaultBytes, LongSupplier availableBytes, SharedBytes.Account disk) {
        this.disk = disk;
        isDefault = defaultBytes.isPresent();
        this.availableBytes = availableBytes;
        configuredMax = defaultBytes.orElse(options.feedRetentionBytes());
        isShared = isDefault && Math.max(DEFAULT_MIN, options.feedBytesMax()) < configuredMax;
    }

    /**
     * Returns the limit for a feed that has this size now.
     *
     * @param displacedBytes how much is on disk only because other feeds have taken the heap
     */
    long limit(long keptBytes, long displacedBytes) {
        long ownMax = configuredMax + (isShared ? 0 : Math.min(displacedBytes, Long.MAX_VALUE - configuredMax));
        return Math.max(restoredBytes, Math.min(ownMax, share(keptBytes, 1)));
    }

    /** Returns the limit for the spilled events of a state in the heap, which have this size now. */
    long spilledLimit(long spilledBytes) {
        return share(SPILLED_COPIES * spilledBytes, SPILLED_COPIES) / SPILLED_COPIES;
    }

    /** Returns whether other feeds leave this one less of the volume than it would always get alone. */
    boolean isScarce() {
        return share < DEFAULT_MIN;
    }

    private long share(long keptBytes, int copies) {
        if (!isShared || keptBytes == lastBytes) {
            return share;
        }
        disk.set(keptBytes);
        turnoverBytes += Math.abs(keptBytes - lastBytes);
        lastBytes = keptBytes;
        if (keptBytes == 0) {
            share = Long.MAX_VALUE;
        } else if (turnoverBytes >= disk.equalPartOf(STEP_BYTES)) {
            turnoverBytes = 0;
            long others = disk.bytesOfOthers();
            long quarter = availableBytes.getAsLong() / 4 + (others + keptBytes) / 4;
            long pool = Math.max(DEFAULT_MIN, quarter);
            long guaranteed = 3 * disk.equalPartOf(quarter) >= copies * DEFAULT_MIN ? copies * DEFAULT_MIN : 0;
            share = Math.max(guaranteed, Math.max(pool - others, disk.equalPartOf(pool)));
        }
        return share;
    }

    /** Any thread. */
    void close() {
        disk.close();
    }

    /** Raises the default limit to the size that keeps all events of a restored snapshot. */
    void restored(long neededBytes) {
        restoredBytes = isDefault ? Math.min(neededBytes, DEFAULT_MAX) : 0;
    }
}
