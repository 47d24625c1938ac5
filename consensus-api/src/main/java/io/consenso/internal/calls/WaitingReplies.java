// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ConsensusException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of the replies that wait for the callbacks of one remote client or {@code Coordination}. Each of them has
 * its own limit, whatever the others hold, except that the clients of partitions share one.
 * A replica counts its replies in the memory budget of its node instead, which
 * the application sets. Thread-safe, and counts without a lock.
 */
public final class WaitingReplies {
    /** A reply up to this size need not be counted. It takes about as much memory as its request. */
    public static final int SMALL_BYTES = 256;

    public static final String REMEDY = "move their work to an executor of your own";

    /** If the shared limit is used up, each partition may still hold that limit divided by this. */
    private static final int GUARANTEED_DIVISOR = 1_024;

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong sharedBytes;
    private final long bytesMax;

    public WaitingReplies(long bytesMax) {
        this(bytesMax, new AtomicLong());
    }

    /** Creates a count that shares its limit with all others that add to {@code sharedBytes}. */
    public WaitingReplies(long bytesMax, AtomicLong sharedBytes) {
        this.sharedBytes = sharedBytes;
        this.bytesMax = bytesMax;
    }

    /** Returns whether one more reply, of any size, may wait in place of this many counted bytes. */
    public boolean hasRoom(int replacedBytes) {
        // Slow callbacks of one partition must not cost the others their replies.
        return sharedBytes.get() - replacedBytes < bytesMax
                || bytes.get() - replacedBytes < bytesMax / GUARANTEED_DIVISOR;
    }

    /** Counts these bytes, or releases them if the number is negative. */
    public void add(long change) {
        bytes.addAndGet(change);
        sharedBytes.addAndGet(change);
    }

    public long bytes() {
        return bytes.get();
    }

    /** Returns the failure that takes the place of a reply for which there is no room. */
    public static ConsensusException dropped(boolean isCommand, String reason) {
        return isCommand
                ? new ConsensusException.OutcomeUnknown("applied, but its reply was dropped: " + reason)
                : new ConsensusException.Overloaded(reason);
    }
}
