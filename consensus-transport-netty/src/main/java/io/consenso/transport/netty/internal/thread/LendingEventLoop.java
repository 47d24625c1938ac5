// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.transport.netty.internal.thread;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SelectStrategyFactory;
import io.netty.channel.SingleThreadIoEventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that lends its thread to lanes: after each pass over the sockets, the thread runs one task of a lane,
 * for example a write to the disk. If the task takes longer than a few milliseconds, a second thread runs the event
 * loop until the task ends. So a disk that hangs, or application code that blocks, does not stop the connections.
 */
final class LendingEventLoop extends SingleThreadIoEventLoop {
    /** If a task takes longer, it blocks the thread, and the second thread runs the event loop. */
    private static final long BLOCKED_MILLIS = 5;

    private static final long BLOCKED_NANOS = Duration.ofMillis(BLOCKED_MILLIS).toNanos();
    /** In the long run, the thread is not lent for this multiple of the time for which tasks have blocked it. */
    private static final int PAUSE_FACTOR = 10;

    /** Shorter pauses are skipped if they are rare. On a busy machine, any task may wait 5 ms for a processor. */
    private static final long SKIPPED_PAUSE_NANOS = Duration.ofMillis(500).toNanos();

    /** Each task costs a pass over the sockets, and a thread of its own if an earlier task blocks. */
    private static final int WAITING_TASKS_MAX = 4;

    /** With more tasks than that, the threads of the lanes are awake anyway. Lending would only delay the sockets. */
    private static final long CROWDED_PAUSE_NANOS = Duration.ofMillis(50).toNanos();

    private final Executor threads;
    private final LongSupplier clock;
    private final Object lock = new Object();

    /** The second thread, when it is ready. */
    private volatile @Nullable Thread second;

    /** The second thread while the first one is lent, otherwise null. */
    private volatile @Nullable Thread substitute;

    // Guarded by the lock.
    private final ArrayDeque<Runnable> lent = new ArrayDeque<>();
    private long lentAtNanos;
    private long lendings;
    private boolean isTakenBack = true;
    private boolean isWatched;
    private boolean isSubstituteRunning;
    private boolean isEnded;

    // First thread only.
    private @Nullable Thread first;
    private long lendAgainAtNanos;

    LendingEventLoop(@Nullable IoEventLoopGroup parent, Executor threads, IoHandlerFactory io, LongSupplier clock) {
        super(parent, threads, io);
        this.threads = threads;
        this.clock = clock;
        lendAgainAtNanos = clock.getAsLong();
    }

    /** A group of such event loops. */
    static final class Group extends MultiThreadIoEventLoopGroup {
        /** @param polling how long each event loop polls before it sleeps */
        Group(
                int count,
                Duration polling,
                ThreadFactory factory,
                Function<SelectStrategyFactory, IoHandlerFactory> io) {
            super(
                    count,
                    factory,
                    loop -> io.apply(() -> ((LendingEventLoop) loop).newPolling(polling))
                            .newHandler(loop));
        }

        @Override
        protected IoEventLoop newChild(Executor threads, IoHandlerFactory io, Object... unused) {
            return new LendingEventLoop(this, threads, io, System::nanoTime);
        }
    }

    private BusyPolling newPolling(Duration max) {
        return new BusyPolling(max.toNanos(), System::nanoTime, this::hasTasks);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        Thread now = substitute;
        return now == null ? super.inEventLoop(thread) : thread == now;
    }

    @Override
    protected void run() {
        try {
            first = Thread.currentThread();
            // Netty also starts an unused event loop, only to end it.
            if (first instanceof LoopThread thread && !isShuttingDown()) {
                thread.lendWith(this, this::lend);
                threads.execute(this::runSecond);
            }
        } catch (Throwable _) {
            // The process is out of memory or threads. Without a second thread, the first one is never lent.
        }
        try {
            super.run();
        } finally {
            end();
        }
    }

    /** Delivers the frames of all ready sockets. The frames that are sent meanwhile leave in the tasks that follow. */
    @Override
    protected int runIo() {
        Thread other = substitute;
        if (!((other == null ? first : other) instanceof LoopThread thread)) {
            return super.runIo();
        }
        thread.pass().begin();
        try {
            return super.runIo();
        } finally {
            thread.pass().end();
        }
    }

    private boolean lend(Runnable task) {
        synchronized (lock) {
            if (second == null || substitute != null || isEnded || clock.getAsLong() - lendAgainAtNanos < 0) {
                return false;
            }
            if (lent.size() == WAITING_TASKS_MAX) {
                lendAgainAtNanos = clock.getAsLong() + CROWDED_PAUSE_NANOS;
                return false;
            }
            return lent.add(task);
        }
    }

    /** Runs one task of a lane. Netty calls this method at the end of each pass. It must not throw. */
    @Override
    protected void afterRunningAllTasks() {
        LoopThread.reset();
        if (substitute != null) {
            return;
        }
        Runnable task = take();
        if (task == null) {
            return;
        }
        try {
            task.run();
        } catch (Throwable _) {
            // Lanes handle the exceptions of their tasks.
        }
        LoopThread.reset();
        takeBack();
    }

    private @Nullable Runnable take() {
        synchronized (lock) {
            Runnable task = lent.poll();
            if (task != null) {
                lentAtNanos = clock.getAsLong();
                lendings++;
                isTakenBack = false;
                substitute = second;
                if (!isWatched) {
                    lock.notifyAll();
                }
            }
            return task;
        }
    }

    /** Continues on the first thread, as soon as the second one has finished its pass. */
    private void takeBack() {
        synchronized (lock) {
            long took = clock.getAsLong() - lentAtNanos;
            if (took >= BLOCKED_NANOS) {
                // More tasks of this kind may follow, and changing the thread takes time.
                long skipped = Math.min(lentAtNanos - lendAgainAtNanos, SKIPPED_PAUSE_NANOS);
                lendAgainAtNanos = lentAtNanos + (1 + PAUSE_FACTOR) * took - skipped;
            }
            isTakenBack = true;
            while (isSubstituteRunning) {
                beginPass();
                await(BLOCKED_MILLIS);
            }
            substitute = null;
            if (!lent.isEmpty()) {
                beginPass();
            }
        }
    }

    private static void doNothing() {}

    /** Lets the next pass begin without waiting for data. */
    private void beginPass() {
        try {
            execute(LendingEventLoop::doNothing);
        } catch (Throwable _) {
            // The event loop is closing, or the process is out of memory.
        }
    }

    private void runSecond() {
        second = Thread.currentThread();
        while (awaitBlocked()) {
            while (!isTakenBack()) {
                try {
                    runIo();
                    runAllTasks(BLOCKED_NANOS);
                } catch (Throwable _) {
                    // Like the first thread, it continues after an error.
                }
            }
            synchronized (lock) {
                isSubstituteRunning = false;
                lock.notifyAll();
            }
        }
    }

    /** Waits until a task of a lane blocks the first thread. Returns false if the event loop has ended. */
    private boolean awaitBlocked() {
        synchronized (lock) {
            long seen = lendings;
            while (!isEnded) {
                if (!isTakenBack && clock.getAsLong() - lentAtNanos >= BLOCKED_NANOS) {
                    runOthersElsewhere();
                    isSubstituteRunning = true;
                    return true;
                }
                // Without any tasks in the meantime, sleep until the next one.
                isWatched = !isTakenBack || lendings != seen;
                seen = lendings;
                await(isWatched ? BLOCKED_MILLIS : 0);
            }
            return false;
        }
    }

    /** Gives the tasks behind the one that blocks threads of their own. The caller holds the lock. */
    private void runOthersElsewhere() {
        try {
            while (!lent.isEmpty()) {
                threads.execute(lent.element());
                lent.remove();
            }
        } catch (Throwable _) {
            // The process is out of memory or threads. The tasks run when the first thread is free.
        }
    }

    private boolean isTakenBack() {
        synchronized (lock) {
            return isTakenBack;
        }
    }

    /** Waits for a signal. The caller holds the lock. */
    @SuppressWarnings("WaitNotInLoop") // the callers check their conditions in a loop
    private void await(long millis) {
        try {
            lock.wait(millis);
        } catch (InterruptedException _) {
            // These threads ignore interrupts.
        }
    }

    /** Runs the tasks that were accepted last, and ends the second thread. */
    private void end() {
        synchronized (lock) {
            isEnded = true;
            lock.notifyAll();
        }
        for (Runnable task = lent.poll(); task != null; task = lent.poll()) {
            task.run();
        }
    }
}
