// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ConsensusException;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the bytes of the replies that wait for the callbacks of one remote client or {@code Coordination}. Each of them has
 * its own limit, and all that share a host also share half of the heap. A replica counts its replies in the memory budget of
 * its node instead, which the application sets. Thread-safe, and counts without a lock.
 */
public final class WaitingReplies {
    /** A reply up to this size need not be counted. It takes about as much memory as its request. */
    public static final int SMALL_BYTES = 256;

    public static final String REMEDY = "move their work to an executor of your own";

    private static final long PROCESS_BYTES_MAX = MemoryBudget.defaultBytes() / 2 * 3;

    /** Each client may always use this much, so that the slow callbacks of other clients do not stop it. */
    private static final long RESERVED_BYTES = MemoryBudget.defaultBytes() / 16;

    /** A real process has one host, and each simulated process has its own. */
    private static final Map<Host, AtomicLong> PROCESSES = Collections.synchronizedMap(new WeakHashMap<>());

    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong processBytes;
    private final long bytesMax;

    public WaitingReplies(Host host, long bytesMax) {
        this.bytesMax = bytesMax;
        processBytes = PROCESSES.computeIfAbsent(host, unused -> new AtomicLong());
    }

    /** Returns whether one more reply, of any size, may wait in place of this many counted bytes. */
    public boolean hasRoom(int replacedBytes) {
        long own = bytes.get() - replacedBytes;
        return own < bytesMax && (own < RESERVED_BYTES || processBytes.get() - replacedBytes < PROCESS_BYTES_MAX);
    }

    /** Counts these bytes, or releases them if the number is negative. */
    public void add(long change) {
        bytes.addAndGet(change);
        processBytes.addAndGet(change);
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
