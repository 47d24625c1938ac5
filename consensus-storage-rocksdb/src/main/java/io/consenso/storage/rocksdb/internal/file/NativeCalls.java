// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the calls that use a native object, so that it is freed only after they have ended. A call never waits, and may
 * be nested in another one. Thread-safe.
 *
 * <p>A read-write lock cannot do this job, because the calls run on the stack of application code. There, any method can
 * throw a {@link StackOverflowError} or an {@link OutOfMemoryError}: {@code lock()} after it has taken the lock, and {@code
 * unlock()} before it has released it. So a call ends by writing a field, which cannot fail. The queue has no lock, and
 * stays valid if an error interrupts one of its methods.
 */
public final class NativeCalls {
    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();

    /** The running calls, and those that have ended since the last one began. */
    private final Queue<Ticket> tickets = new ConcurrentLinkedQueue<>();

    private volatile boolean isClosed;

    public interface Call<T extends @Nullable Object, E extends Exception> {
        T run() throws E;
    }

    private static final class Ticket {
        private volatile boolean hasEnded;
    }

    /** Runs {@code call}, or {@code ifClosed} if {@link #close} has begun. */
    public <T extends @Nullable Object, E extends Exception> T run(Call<T, E> call, Call<T, E> ifClosed) throws E {
        var ticket = new Ticket();
        try {
            tickets.removeIf(other -> other.hasEnded);
            tickets.add(ticket);
            // The ticket is added first. So either this call sees the flag, or close() sees the ticket.
            return isClosed ? ifClosed.run() : call.run();
        } finally {
            ticket.hasEnded = true;
        }
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Waits for the calls that are running now, but not for later ones. Do not use it inside a call. */
    public void awaitRunning() {
        for (Ticket ticket : tickets.toArray(Ticket[]::new)) {
            while (!ticket.hasEnded) {
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
    }

    /** Refuses further calls, and waits for the running ones. Do not use it inside a call. */
    public void close() {
        isClosed = true;
        awaitRunning();
    }
}
