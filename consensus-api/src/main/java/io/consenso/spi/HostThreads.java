// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.ForeignText;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/** The threads of a {@link SystemHost} while it has lanes: a pool for their tasks, and one thread for all timers. */
final class HostThreads {
    private static final Logger LOG = ForeignText.logger(Host.class);
    private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();
    private static final long END_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final ThreadFactory factory;
    private final List<Thread> created = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor timers;
    private final LanePool pool;

    /** @param factory creates the threads of the pool */
    HostThreads(ThreadFactory factory) {
        this.factory = factory;
        pool = new LanePool(this::newPoolThread, this::handOver);
        timers = new ScheduledThreadPoolExecutor(
                1,
                task -> remember(Surroundings.library().newThread("consenso-timers", task)),
                new ThreadPoolExecutor.DiscardPolicy());
        timers.setRemoveOnCancelPolicy(true);
        // Create the thread now: it retries when the process cannot create more threads.
        timers.prestartCoreThread();
    }

    /** The pool starts one thread at a time, so one that is not alive has ended or could not be started. */
    private Thread newPoolThread(Runnable task) {
        created.removeIf(thread -> !thread.isAlive());
        return remember(factory.newThread(task));
    }

    private Thread remember(Thread thread) {
        created.add(thread);
        return thread;
    }

    /** Runs the task in the pool. Call it through {@link #handOver}. */
    void execute(Runnable task) {
        pool.execute(task);
    }

    /** Calls {@link #handOver} after a delay, on the thread of the timers. */
    Future<?> after(long delayNanos, Runnable handOver) {
        return timers.schedule(() -> handOver(handOver), Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    /**
     * Runs {@code handOver}, which submits work to a thread. If the process cannot create threads or allocate memory,
     * tries again later, so that no task is lost.
     */
    void handOver(Runnable handOver) {
        try {
            handOver.run();
        } catch (Error e) {
            var _ = after(RETRY_NANOS, handOver);
            LOG.warn("cannot start a thread for a lane; retrying", e);
        }
    }

    /** Lets all threads end. No lane may have a task or a timer. */
    void end() {
        pool.end();
        timers.shutdownNow();
    }

    /** Waits for the threads if {@link #end} was called, also if the caller is interrupted. */
    void awaitIfEnded() {
        if (!timers.isShutdown()) {
            return;
        }
        long until = System.nanoTime() + END_NANOS_MAX;
        boolean isInterrupted = false;
        for (Thread thread : created) {
            while (thread.isAlive() && until - System.nanoTime() > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedJoin(thread, until - System.nanoTime());
                } catch (InterruptedException _) {
                    isInterrupted = true;
                }
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
