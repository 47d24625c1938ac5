// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The threads that all lanes share. Tasks may block, so their number has no limit. But only one thread is woken at a
 * time: it takes a task and wakes the next thread if more tasks wait. Running threads take short tasks faster than
 * that, so thousands of lanes need few threads, and no task waits for one that blocks.
 */
final class LanePool implements Executor {
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    private final ThreadFactory threads;
    private final Executor retrying;
    private final Runnable waking = this::wakeOne;

    // Guarded by this.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final ArrayDeque<Worker> idle = new ArrayDeque<>();
    private boolean isWaking;

    private volatile boolean isEnded;

    /** @param retrying runs an action now, and again later if it throws an error */
    LanePool(ThreadFactory threads, Executor retrying) {
        this.threads = threads;
        this.retrying = retrying;
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            tasks.add(task);
        }
        wakeIfNeeded();
    }

    /** Lets each thread end as soon as it is idle. */
    synchronized void end() {
        isEnded = true;
        idle.forEach(worker -> LockSupport.unpark(worker.thread));
    }

    /** Never throws: the caller would lose the task that it has taken, or submit one twice. */
    private void wakeIfNeeded() {
        try {
            retrying.execute(waking);
        } catch (Error _) {
            // There is no memory for a retry. The next task that is submitted or ends does it.
        }
    }

    /** Wakes the thread that ran last, so that the others can end, or starts a new one. */
    private void wakeOne() {
        Worker worker;
        synchronized (this) {
            if (isWaking || tasks.isEmpty()) {
                return;
            }
            isWaking = true;
            worker = idle.poll();
        }
        if (worker == null) {
            startThread();
        } else {
            worker.wake();
        }
    }

    private void startThread() {
        try {
            threads.newThread(new Worker()).start();
        } catch (Error e) {
            woken();
            throw e;
        }
    }

    private synchronized void woken() {
        isWaking = false;
    }

    /** Returns the next task. If there is none, the worker is idle from now on. */
    private synchronized @Nullable Runnable next(Worker worker) {
        Runnable task = tasks.poll();
        if (task == null) {
            idle.push(worker);
        }
        return task;
    }

    /** Returns false if another thread is about to wake the worker. */
    private synchronized boolean retire(Worker worker) {
        return idle.removeLastOccurrence(worker);
    }

    private final class Worker implements Runnable {
        private volatile @Nullable Thread thread;
        private volatile boolean isCalled;

        @Override
        public void run() {
            thread = Thread.currentThread();
            do {
                isCalled = false;
                woken();
                for (Runnable task = next(this); task != null; task = next(this)) {
                    wakeIfNeeded();
                    // What one lane has left on the thread must not reach another one.
                    Surroundings.library().reset();
                    task.run();
                }
            } while (awaitCall());
        }

        void wake() {
            isCalled = true;
            LockSupport.unpark(thread);
        }

        /** Returns false if this thread must end, because the pool has ended or has not needed it for a while. */
        private boolean awaitCall() {
            Surroundings.library().reset();
            long since = System.nanoTime();
            while (!isCalled) {
                if ((isEnded || System.nanoTime() - since >= IDLE_NANOS) && retire(this)) {
                    return false;
                }
                Thread.interrupted();
                LockSupport.parkNanos(IDLE_NANOS);
            }
            return true;
        }
    }
}
