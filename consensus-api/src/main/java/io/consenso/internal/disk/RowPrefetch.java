// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.Bytes;

/**
 * Reads rows into the cache of an open state, before its commands need them. That changes no outcome.
 *
 * <p>Call the methods on the apply lane, between the calls of the state machine. They read nothing themselves, but give each
 * read to the {@link Tasks}. A read does nothing once the state is closed.
 */
public interface RowPrefetch {
    /** Runs the tasks for one command on other threads, or drops them. Thread-safe. */
    interface Tasks {
        /** Runs a read of the library. It must not call the application, because all groups share the threads. */
        void read(Runnable read);

        /** Runs code of the application, which may throw or hang. */
        void hint(Runnable hint);
    }

    /** Reads the idempotency key of a decoded command, and the rows that the application names for it. */
    void command(Object command, Tasks tasks);

    /** Reads the row that finds a timer by its name, and the rows that the application names for its command. */
    void timer(String name, Bytes command, Tasks tasks);

    /** Reads some rows of timers, from this key on. */
    void timersFrom(byte[] key, Tasks tasks);

    /** Returns how many reads may be ahead of the commands, so that the cache still has their rows when they are needed. */
    int readsMax();

    /** Returns for how long the apply lane has waited for the disk in its own reads. */
    long applyWaitNanos();

    /** Returns for how long the reads of this interface have waited for the disk, all added up. */
    long prefetchWaitNanos();
}
