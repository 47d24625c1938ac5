// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.Bytes;

/**
 * The idempotency keys of an open state, as its replica sees them. Call the methods on the apply lane between the calls of
 * the state machine, unless they say otherwise. All times are log times.
 */
public interface ExpiringKeys {
    /**
     * Stores new keys in the order of their expiry from now on. Commands then no longer remove or digest keys, so the replica
     * must call {@link #digestNew} and {@link #removeExpired}. All replicas must call this method at the same entry.
     */
    void orderByExpiry();

    /** Passes on the keys that were stored since the last call, also those of rejected commands. */
    void digestNew(Digest digest);

    /**
     * Removes a bounded number of expired keys. Call it once at the end of each entry.
     *
     * @param isAwaited whether the entry has commands, whose callers wait for this step
     */
    void removeExpired(long timeMillis, boolean isAwaited);

    /** Returns the time from which {@link #removeExpired} has work, or {@link Long#MAX_VALUE}. */
    long dueMillis();

    boolean isEmpty();

    /** Begins a search for the keys that have expired at this time. */
    Search searchExpired(long timeMillis);

    /** Returns whether the volume has room for the deletions of keys and events, and for their compaction. Any thread. */
    boolean hasRoomForDeletions();

    /** Receives the rows that replicas compare. */
    interface Digest {
        void row(String table, Bytes key, Bytes value);
    }

    /** Waits for expired keys to be removed. It removes none itself, because all replicas must have the same rows. */
    interface Search {
        /** Checks a bounded number of keys, and returns true if no expired key is left. */
        boolean isClear();

        /** Returns a number that changes while keys are checked or removed. */
        long progress();
    }
}
