// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.ForeignText;
import io.consenso.internal.stack.StackProbe;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A lane without its own thread. An idle light lane runs a task at once on the thread that submits it. Another idle
 * lane borrows that thread if it is a {@link LendingThread}. The thread also runs tasks that others submit in the
 * meantime, up to a limit. All other tasks run in the pool. A virtual thread never takes the lock of a lane; see
 * {@link Relay}.
 *
 * <p>A repeated task stores no reference in its lane. With thousands of lanes, the collector's work for such stores
 * would cost more than the tasks.
 */
final class SharedLane implements Host.Lane {
    private static final Logger LOG = ForeignText.logger(Host.class);
    private static final long EXIT_CHECK_NANOS = Duration.ofMillis(100).toNanos();
    private static final AtomicReferenceFieldUpdater<SharedLane, @Nullable Relayed> RELAYED =
            AtomicReferenceFieldUpdater.newUpdater(SharedLane.class, Relayed.class, "relayed");
    private static final int LIGHT_TASKS_MAX = 16;
    private static final int LATER_TASKS_MAX = 4;

    private final SystemHost host;
    private final String name;
    private final boolean isLight;

    /** Created in advance: if an allocation failed after the lane has become busy, it would never run again. */
    private final Runnable toPool = this::submit;

    private final Runnable inPool = this::runAll;
    private final Runnable borrowed = this::runBorrowed;

    /** The tasks of virtual threads that are not added yet, the newest first. */
    private volatile @Nullable Relayed relayed;

    // Guarded by this.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(2);
    private int count;

    /** The task before those that wait, if {@code hasFirst}. Otherwise the last repeated task, or null. */
    private @Nullable Runnable first;

    private boolean hasFirst;

    /** The id of the thread that runs a task, or 0. */
    private long runner;

    private final Set<Timer> timers = new HashSet<>(2);
    private boolean closed;
    private boolean hasEnded;

    /** Set by the first task or timer, so that a lane that is never used needs no {@link #close}. */
    private @Nullable HostThreads threads;

    /** Whether a thread runs the tasks or will do so soon. */
    private boolean busy;

    /** Whether a borrowed thread will run the tasks but has not begun. */
    private boolean isBorrowed;

    SharedLane(SystemHost host, String name, boolean isLight) {
        this.host = host;
        this.name = name;
        this.isLight = isLight;
    }

    @Override
    public void execute(Runnable task) {
        StackProbe.SUBMISSION.require();
        if (host.isCallerVirtual()) {
            relay(task);
        } else if (add(task)) {
            begin();
        }
    }

    /** Finds a thread for the lane. One with a low priority or little stack could stop in the middle of a task. */
    private void begin() {
        if (isLight && Thread.currentThread().getPriority() >= Thread.NORM_PRIORITY && StackProbe.TASKS.fits()) {
            runOnCaller();
        } else if (isLight || !borrow()) {
            continueInPool();
        }
    }

    /** An interrupt of the caller must not reach the tasks, where it could close a channel. */
    private void runOnCaller() {
        boolean wasInterrupted = Thread.interrupted();
        try {
            run(LIGHT_TASKS_MAX);
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    @Override
    public void defer(Runnable task) {
        StackProbe.SUBMISSION.require();
        if (host.isCallerVirtual()) {
            relay(task);
        } else if (add(task)) {
            continueInPool();
        }
    }

    private void relay(Runnable task) {
        Relayed added = new Relayed(task);
        Relayed before;
        do {
            before = relayed;
            added.next = before;
        } while (!RELAYED.compareAndSet(this, before, added));
        if (before == null) {
            host.relay(this::runRelayed);
        }
    }

    private void runRelayed() {
        if (addRelayed()) {
            continueInPool();
        }
    }

    /** Adds the tasks of virtual threads, the oldest first. Returns the same as {@link #add}. */
    private synchronized boolean addRelayed() {
        Relayed oldest = null;
        for (Relayed each = RELAYED.getAndSet(this, null); each != null; ) {
            Relayed older = each.next;
            each.next = oldest;
            oldest = each;
            each = older;
        }
        boolean wasIdle = false;
        for (; oldest != null; oldest = oldest.next) {
            wasIdle |= append(oldest.task);
        }
        return wasIdle;
    }

    /** Adds a task. Returns whether the lane was idle, so that the caller must find a thread for it. */
    private synchronized boolean add(Runnable task) {
        boolean wasIdle = relayed != null && addRelayed();
        return append(task) || wasIdle;
    }

    /** The caller holds the lock. */
    @SuppressWarnings("ReferenceEquality") // saves the store
    private boolean append(Runnable task) {
        if (closed) {
            return false;
        }
        use();
        if (busy) {
            waiting.add(task);
            count++;
        } else {
            hasFirst = true;
            if (first != task) {
                first = task;
            }
        }
        boolean wasIdle = !busy;
        busy = true;
        return wasIdle;
    }

    /** The caller holds the lock. */
    private void use() {
        if (threads == null) {
            threads = host.acquire();
        }
    }

    private HostThreads threads() {
        return Objects.requireNonNull(threads);
    }

    @Override
    public void after(long delayNanos, Runnable task) {
        StackProbe.SUBMISSION.require();
        if (host.isCallerVirtual()) {
            host.relay(() -> schedule(delayNanos, task));
        } else {
            schedule(delayNanos, task);
        }
    }

    private synchronized void schedule(long delayNanos, Runnable task) {
        if (!closed) {
            use();
            Timer timer = new Timer(task);
            timers.add(timer);
            timer.scheduled = threads().after(delayNanos, timer);
        }
    }

    @Override
    public void close() {
        close(Long.MAX_VALUE);
    }

    @Override
    public void close(long nanosMax) {
        Surroundings.runOnPlatformThread(host, () -> end(nanosMax));
    }

    private void end(long nanosMax) {
        HostThreads used;
        synchronized (this) {
            runRelayed();
            closed = true;
            // A timer would keep its task in memory, and with it the classes of the application.
            timers.forEach(Timer::cancel);
            timers.clear();
            if (isBorrowed) {
                // The borrowed thread may be the one that waits here.
                isBorrowed = false;
                continueInPool();
            }
            awaitIdle(nanosMax);
            endIfIdle();
            used = threads;
        }
        if (used != null) {
            used.awaitIfEnded();
        }
    }

    /** Waits in spite of interrupts. The caller holds the lock. */
    private void awaitIdle(long nanosMax) {
        long start = System.nanoTime();
        boolean isInterrupted = false;
        while (busy && runner != Thread.currentThread().threadId()) {
            long waited = System.nanoTime() - start;
            if (waited >= nanosMax || (waited >= EXIT_CHECK_NANOS && isExiting(runner))) {
                break;
            }
            try {
                TimeUnit.NANOSECONDS.timedWait(this, Math.min(nanosMax - waited, EXIT_CHECK_NANOS));
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** The lane is closed, and the caller holds the lock. */
    private void endIfIdle() {
        if (!busy && !hasEnded && threads != null) {
            hasEnded = true;
            first = null;
            host.release(threads);
        }
    }

    private synchronized boolean borrow() {
        try {
            isBorrowed = !closed && Thread.currentThread() instanceof LendingThread lender && lender.lend(borrowed);
        } catch (OutOfMemoryError _) {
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
            tasksMax = 1 + count + LATER_TASKS_MAX;
        }
        run(tasksMax);
    }

    private void continueInPool() {
        threads().handOver(toPool);
    }

    private void submit() {
        threads().execute(inPool);
    }

    private void runAll() {
        run(Integer.MAX_VALUE);
    }

    private void run(int tasksMax) {
        for (int i = 0; i < tasksMax; i++) {
            Runnable task = next();
            if (task == null) {
                return;
            }
            runOne(task);
        }
        synchronized (this) {
            runner = 0;
        }
        continueInPool();
    }

    /** Returns the next task. If there is none, the lane is idle from now on. */
    private synchronized @Nullable Runnable next() {
        Runnable task = null;
        if (hasFirst) {
            hasFirst = false;
            task = first;
            if (!(task instanceof RepeatedTask)) {
                first = null;
            }
        } else if (count > 0) {
            count--;
            task = waiting.poll();
        }
        busy = task != null;
        runner = busy ? Thread.currentThread().threadId() : 0;
        if (closed) {
            notifyAll();
            endIfIdle();
        }
        return task;
    }

    private void runOne(Runnable task) {
        try {
            task.run();
        } catch (Throwable t) {
            LOG.error("a task on lane {} threw", name, t);
        }
    }

    /** Returns whether the thread is in {@link System#exit}. It never returns, and waits for all shutdown hooks. */
    private static boolean isExiting(long threadId) {
        return Thread.getAllStackTraces().entrySet().stream()
                .filter(thread -> thread.getKey().threadId() == threadId)
                .flatMap(thread -> Arrays.stream(thread.getValue()))
                .anyMatch(frame -> frame.getClassName().equals(Runtime.class.getName())
                        && frame.getMethodName().equals("exit"));
    }

    /** A task of a virtual thread, in a list. */
    private static final class Relayed {
        private final Runnable task;
        private @Nullable Relayed next;

        Relayed(Runnable task) {
            this.task = task;
        }
    }

    /** A task that waits for its time. */
    private final class Timer implements Runnable {
        private final Runnable task;
        private @Nullable Future<?> scheduled;

        Timer(Runnable task) {
            this.task = task;
        }

        @Override
        public void run() {
            synchronized (SharedLane.this) {
                timers.remove(this);
            }
            defer(task);
        }

        void cancel() {
            if (scheduled != null) {
                scheduled.cancel(false);
            }
        }
    }
}
