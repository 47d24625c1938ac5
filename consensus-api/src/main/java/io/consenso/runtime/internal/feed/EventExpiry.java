// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Applies {@code feedRetention} to a feed between the entries of the log. Apply lane only, unless a method says otherwise. */
public final class EventExpiry {
    /** Events that are stored together, and so can only be dropped together, are at most this far apart in log time. */
    public static final long PRECISION_MILLIS = 1_000;

    private final EventStore store;
    private final long retentionMillis;

    public EventExpiry(Feed feed, Duration retention) {
        store = feed.store();
        retentionMillis = retention.toMillis();
    }

    /** Any thread. */
    public long retentionMillis() {
        return retentionMillis;
    }

    /** Sets what runs, on another lane, when events may go although no entry was applied. Any thread. */
    public void onRelease(Runnable listener) {
        store.onBurstEnd(listener);
    }

    /** Drops a bounded part of the expired events. Returns the later log time at which more will go, or {@link Long#MAX_VALUE}. */
    public long drop(long logMillis) {
        long dueMillis = store.dropOld(logMillis, false);
        store.updateFigures();
        return dueMillis;
    }

    /** Returns the log time of the first event, or {@link Long#MAX_VALUE}. */
    public long oldestMillis() {
        return store.oldestMillis();
    }

    /**
     * Drops a bounded part of the expired events, without waiting for a large part to expire. Returns empty if no event is
     * left that had expired {@link #PRECISION_MILLIS} before this log time. Otherwise describes these events.
     */
    public Optional<String> erase(long logMillis) {
        long dueMillis = store.dropOld(logMillis, true);
        store.updateFigures();
        if (oldestMillis() >= logMillis - PRECISION_MILLIS - retentionMillis) {
            return Optional.empty();
        }
        return Optional.of("expired events from " + Instant.ofEpochMilli(oldestMillis()) + " on, " + reason(dueMillis));
    }

    private String reason(long dueMillis) {
        if (store.isInBurst()) {
            return "which wait for a subscriber that is reading a burst of events";
        } else if (dueMillis != Long.MAX_VALUE) {
            return "which are stored together with events that expire at " + Instant.ofEpochMilli(dueMillis);
        }
        return store.backlog()
                .slowest()
                .map(name -> "which the consumer " + name + " has not handled")
                .orElse("which this member may not drop yet");
    }
}
