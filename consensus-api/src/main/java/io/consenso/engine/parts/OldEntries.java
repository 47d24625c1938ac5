// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;

/**
 * Tells a leader which of its entries are older than a heartbeat interval. A voter that has not stored them is late. As
 * long as the voters with data are not late, a witness receives only what all of them have. Otherwise, if the leader
 * failed, the witness could have entries that the others lack, and would prevent their election.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class OldEntries {
    private final long intervalNanos;
    private long last;
    private long previousLast;
    private long previousAt;
    private long markedLast;
    private long markedAt;

    /** Starts without old entries. */
    public OldEntries(long intervalNanos, long nowNanos) {
        this.intervalNanos = intervalNanos;
        previousAt = nowNanos;
        markedAt = nowNanos;
    }

    /** Call this at least once per interval, with the index of the leader's last entry. */
    public void update(long lastIndex, long nowNanos) {
        if (nowNanos - markedAt >= intervalNanos) {
            previousLast = last;
            previousAt = markedAt;
            last = markedLast;
            markedLast = lastIndex;
            markedAt = nowNanos;
        }
    }

    /** Returns the index of the last old entry, or 0 if there is none. */
    public long last() {
        return last;
    }

    /**
     * Returns whether the entry was already old at this time. A peer that has answered then was not hit by the fault that
     * has kept this entry from a late voter. Returns false for a time before the previous interval.
     */
    public boolean wasOld(long index, long atNanos) {
        return atNanos >= previousAt && index <= (atNanos >= markedAt ? last : previousLast);
    }
}
