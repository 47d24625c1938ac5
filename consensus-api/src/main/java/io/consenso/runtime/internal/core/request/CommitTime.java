// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

/**
 * Measures the time from appending an entry to its commit, on leaders and followers. It is about one round trip to a quorum
 * with its write. Loop lane only, except {@link #nanos}.
 */
public final class CommitTime {
    private static final long NONE = Long.MAX_VALUE;

    private long lastIndex = NONE;
    private long timedIndex = NONE;
    private long appendedAtNanos;
    private long previousNanos;
    private volatile long nanos;

    /** Times one entry at a time. */
    public void afterPoll(long newLastIndex, long commitIndex, long nowNanos) {
        if (commitIndex >= timedIndex) {
            timedIndex = NONE;
            nanos = Math.min(previousNanos, nowNanos - appendedAtNanos);
            previousNanos = nowNanos - appendedAtNanos;
        }
        if (timedIndex == NONE && newLastIndex > Math.max(lastIndex, commitIndex)) {
            timedIndex = newLastIndex;
            appendedAtNanos = nowNanos;
        }
        lastIndex = newLastIndex;
    }

    public void leaderChanged() {
        timedIndex = NONE;
    }

    /** Returns the shorter of the last two times, so that a single stall does not count. */
    public long nanos() {
        return nanos;
    }
}
