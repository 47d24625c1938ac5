// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import io.consenso.spi.Entry;
import java.util.List;

/**
 * Limits how fast a member without a vote receives the log. Old entries compete with commands for the sender's disk,
 * loop lane and network, so they are sent in short steps.
 *
 * <p>The limit is 32 MiB per second plus twice the speed at which the log grows. So the member always gains on the log.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class CatchUpPace {
    private static final long NANOS_PER_BYTE = 30;
    private static final long STEP_BYTES = 128 << 10;

    /** A step passes at most this much of its unused bytes on to the next one. */
    private static final long SAVED_BYTES_MAX = 2 * STEP_BYTES;

    /** What the last step has not used. Negative if it ended with a large entry. */
    private long leftBytes = SAVED_BYTES_MAX;

    private boolean isInterrupted;
    private long stepAtNanos;
    private long lastIndexAtStep;
    private long bytesPerEntry;

    /** Starts with enough bytes for one step. */
    public CatchUpPace(long nowNanos) {
        stepAtNanos = nowNanos;
    }

    /**
     * Begins a step if one is due, and returns whether it did.
     *
     * @param lastIndex the end of the group's log
     */
    public boolean tryBeginStep(long lastIndex, long nowNanos) {
        long bytes = (isInterrupted ? leftBytes : Math.min(leftBytes, SAVED_BYTES_MAX))
                + (nowNanos - stepAtNanos) / NANOS_PER_BYTE
                + 2 * Math.max(0, lastIndex - lastIndexAtStep) * bytesPerEntry;
        if (bytes < STEP_BYTES) {
            return false;
        }
        leftBytes = bytes;
        isInterrupted = false;
        stepAtNanos = nowNanos;
        lastIndexAtStep = lastIndex;
        return true;
    }

    /** Ends the current step because its entries must be read first. The next step gets all its unused bytes. */
    public void interrupt() {
        isInterrupted = true;
    }

    /** Returns how many bytes the current step may still transfer. */
    public long leftBytes() {
        return leftBytes;
    }

    /** Counts entries of the current step. */
    public void transferred(List<Entry> entries) {
        long bytes = Entry.sizeOf(entries);
        leftBytes -= bytes;
        bytesPerEntry = entries.isEmpty() ? bytesPerEntry : bytes / entries.size();
    }

    /** Returns when the next step is due at the latest. It is due earlier if the log grows. */
    public long nextStepAtNanos() {
        return stepAtNanos + Math.max(0, STEP_BYTES - leftBytes) * NANOS_PER_BYTE;
    }
}
