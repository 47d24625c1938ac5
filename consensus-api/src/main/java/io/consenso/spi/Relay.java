// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.ForeignText;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes short tasks from virtual threads without a lock, and runs them on a platform thread, which ends when it is idle.
 *
 * <p>It is not enough that a virtual thread never blocks while it holds a lock. If it has to wait for the lock, it loses its
 * carrier. The lock then wakes only this thread, and all other waiters stay asleep until it has a carrier again. That holds
 * for the locks of {@code java.util.concurrent} and for monitors.
 */
final class Relay implements Executor {
    private static final Logger LOG = ForeignText.logger(Host.class);
    private static final long IDLE_NANOS = Duration.ofMillis(500).toNanos();

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final AtomicReference<@Nullable Thread> worker = new AtomicReference<>();

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        Thread running = worker.get();
        if (running == null) {
            start();
        } else {
            LockSupport.unpark(running);
        }
    }

    private void start() {
        Thread thread = null;
        try {
            thread = Surroundings.library().newThread("consenso-relay", this::work);
            if (worker.compareAndSet(null, thread)) {
                thread.start();
            }
        } catch (OutOfMemoryError _) {
            // The process cannot create a thread, and no task may be lost.
            worker.compareAndSet(thread, null);
            runAll();
        }
    }

    private void work() {
        do {
            long lastNanos = System.nanoTime();
            while (System.nanoTime() - lastNanos < IDLE_NANOS) {
                if (runAll()) {
                    lastNanos = System.nanoTime();
                }
                Thread.interrupted();
                LockSupport.parkNanos(IDLE_NANOS - (System.nanoTime() - lastNanos));
            }
            worker.set(null);
        } while (!tasks.isEmpty() && worker.compareAndSet(null, Thread.currentThread()));
    }

    /** Returns whether there was a task. */
    private boolean runAll() {
        boolean hasRun = false;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            hasRun = true;
            try {
                task.run();
            } catch (Throwable t) {
                LOG.error("a task of a virtual thread did not reach its lane", t);
            }
        }
        return hasRun;
    }
}
