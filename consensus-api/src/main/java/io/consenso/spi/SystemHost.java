// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The host for production. All lanes share a pool of daemon threads.
 * A separate thread handles all timers, and never runs the tasks of a lane.
 */
final class SystemHost implements Host {
    static final Host INSTANCE = new SystemHost(Thread::new);

    private static final Logger LOG = LoggerFactory.getLogger(Host.class);
    private static final long RETRY_NANOS = Duration.ofMillis(10).toNanos();

    private final SecureRandom seeds = new SecureRandom();

    private final ScheduledThreadPoolExecutor timers;
    private final LanePool pool;

    /**
     * @param threads creates the threads for lanes; their names are set here
     */
    SystemHost(ThreadFactory threads) {

        timers = new ScheduledThreadPoolExecutor(1, task -> named("consenso-timers", new Thread(task)));
        timers.setRemoveOnCancelPolicy(true);
        // Create the thread now: it retries when the process cannot create more threads.
        timers.prestartCoreThread();
        pool = new LanePool(task -> named("consenso-lanes", threads.newThread(task)), this::handOver);
    }

    private static Thread named(String name, Thread thread) {
        thread.setName(name);
        thread.setDaemon(true);
        return thread;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random() {
        return new SplittableRandom(seeds.nextLong());
    }

    @Override
    public Lane lane(String name) {
        return new SharedLane(name, false);
    }

    @Override
    public Lane lightLane(String name) {
        return new SharedLane(name, true);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // timers are never cancelled, and their tasks catch all exceptions
    private void runAfter(long delayNanos, Runnable handOver) {
        timers.schedule(() -> handOver(handOver), Math.max(0, delayNanos), TimeUnit.NANOSECONDS);
    }

    /**
     * Runs {@code handOver}, which submits work to a thread. If the process cannot create threads or allocate memory,
     * tries again later, so that no task is lost.
     */
    private void handOver(Runnable handOver) {
        try {
            handOver.run();
        } catch (Error e) {
            runAfter(RETRY_NANOS, handOver);
            LOG.warn("cannot start a thread for a lane; retrying", e);
        }
    }

    private void runOne(String lane, Runnable task) {
        try {
            task.run();
        } catch (Throwable t) {
            LOG.error("a task on lane {} threw", lane, t);
        }
    }

    /** Waits until the condition holds. The caller holds the lock and other threads notify it. */
    private static void await(Object lock, BooleanSupplier condition) {
        boolean interrupted = false;
        while (!condition.getAsBoolean()) {
            try {
                lock.wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * A lane without its own thread. An idle light lane runs a task at once on the thread that submits it. Another idle
     * lane borrows that thread if it is a {@link LendingThread}. The thread also runs tasks that others submit in the
     * meantime, up to a limit. All other tasks run in the pool.
     */
    private final class SharedLane implements Lane {
        private static final int LIGHT_TASKS_MAX = 16;
        private static final int LATER_TASKS_MAX = 4;

        private final String name;
        private final boolean isLight;

        /** Created in advance: if an allocation failed after the lane has become busy, it would never run again. */
        private final Runnable toPool = this::submit;

        // Guarded by this.
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(2);
        private @Nullable Thread runner;
        private boolean closed;

        /** Whether a thread runs the tasks or will do so soon. */
        private boolean busy;

        /** Whether a borrowed thread will run the tasks but has not begun. */
        private boolean isBorrowed;

        SharedLane(String name, boolean isLight) {
            this.name = name;
            this.isLight = isLight;
        }

        @Override
        public void execute(Runnable task) {
            if (!add(task)) {
                return;
            }
            if (isLight) {
                run(LIGHT_TASKS_MAX);
            } else if (!borrow()) {
                continueInPool();
            }
        }

        @Override
        public void defer(Runnable task) {
            if (add(task)) {
                continueInPool();
            }
        }

        /** Adds a task. Returns whether the lane was idle, so that the caller must find a thread for it. */
        private synchronized boolean add(Runnable task) {
            if (closed) {
                return false;
            }
            waiting.add(task);
            boolean wasIdle = !busy;
            busy = true;
            return wasIdle;
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            runAfter(delayNanos, () -> defer(task));
        }

        @Override
        public synchronized void close() {
            closed = true;
            if (isBorrowed) {
                // The borrowed thread may be the one that waits here.
                isBorrowed = false;
                continueInPool();
            }
            await(this, () -> !busy || runner == Thread.currentThread());
        }

        private synchronized boolean borrow() {
            try {
                isBorrowed = !closed
                        && Thread.currentThread() instanceof LendingThread lender
                        && lender.lend(this::runBorrowed);
            } catch (OutOfMemoryError e) {
                // The pool runs the task.
            }
            return isBorrowed;
        }

        private void runBorrowed() {
            int tasksMax;
            synchronized (this) {
                if (!isBorrowed) {
                    return;
                }
                isBorrowed = false;
                tasksMax = waiting.size() + LATER_TASKS_MAX;
            }
            run(tasksMax);
        }

        private void continueInPool() {
            handOver(toPool);
        }

        private void submit() {
            pool.execute(() -> run(Integer.MAX_VALUE));
        }

        private void run(int tasksMax) {
            for (int i = 0; i < tasksMax; i++) {
                Runnable task = next();
                if (task == null) {
                    return;
                }
                runOne(name, task);
            }
            synchronized (this) {
                runner = null;
            }
            continueInPool();
        }

        /** Returns the next task. If there is none, the lane is idle from now on. */
        private synchronized @Nullable Runnable next() {
            Runnable task = waiting.poll();
            busy = task != null;
            runner = busy ? Thread.currentThread() : null;
            if (closed) {
                notifyAll();
            }
            return task;
        }
    }
}
