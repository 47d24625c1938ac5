// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.runtime.internal.node.Steps;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings.Action;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Submits the tasks of the apply lane that call the application's code, and measures their duration. Thread-safe. */
final class ApplyTasks {
    private static final long QUICK_NANOS = 500_000;

    private final Host host;
    private final ReplicaHost.HaltingLane lane;
    private final Runnable afterHandedOver;
    private final Runnable afterLast;
    private final Runnable runningHandedOver;
    private final Queue<Runnable> handedOver = new ConcurrentLinkedQueue<>();

    /** Whether a run of the handed-over tasks is submitted and has not begun. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    /** Whether the last task was short. */
    private volatile boolean isQuick = true;

    /** Apply lane only. */
    private boolean isUnmeasured;

    private volatile long busySinceNanos = Long.MAX_VALUE;
    private volatile long featureSinceNanos = Long.MAX_VALUE;
    private volatile @Nullable Runnable beforeTask;
    private volatile boolean isClosed;

    /**
     * @param afterHandedOver runs after each task of {@link #handOver}
     * @param afterLast runs after each run of such tasks
     */
    ApplyTasks(Host host, ReplicaHost.HaltingLane lane, Runnable afterHandedOver, Runnable afterLast) {
        this.host = host;
        this.lane = lane;
        this.afterHandedOver = afterHandedOver;
        this.afterLast = afterLast;
        runningHandedOver = timed(this::runHandedOver);
    }

    /** Returns a task for {@link #submit}. */
    Runnable timed(Action<RuntimeException> task) {
        return lane.repeated(() -> {
            long start = host.nanoTime();
            busySinceNanos = start;
            reportTask();
            Steps.run(task);
            busySinceNanos = Long.MAX_VALUE;
            isQuick = isUnmeasured ? isQuick : host.nanoTime() - start < QUICK_NANOS;
            isUnmeasured = false;
        });
    }

    /** Submits a task of {@link #timed}. Only quick code may run on the thread that received a frame. */
    void submit(Runnable timed, boolean readsDisk) {
        if (isQuick && !readsDisk) {
            lane.execute(timed);
        } else {
            lane.defer(timed);
        }
    }

    /**
     * Submits a task that must run even if the lane is closing. If the lane drops it, the last task of the lane runs
     * it, or the calling thread after the lane has ended.
     */
    void handOver(Runnable task) {
        handedOver.add(task);
        schedule();
        if (isClosed) {
            runAfterClose();
        }
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            submit(runningHandedOver, false);
        }
    }

    /** Submits a run in any case. A lane that fails to take a run halts the replica, and no later task would submit one. */
    void scheduleAgain() {
        submit(runningHandedOver, false);
    }

    /** Runs the remaining tasks of {@link #handOver}. The last task of the lane calls this. */
    void close() {
        isClosed = true;
        runAfterClose();
    }

    private synchronized void runAfterClose() {
        runHandedOver();
    }

    /** Runs only the tasks that wait now. Otherwise a steady stream of queries would keep entries from being applied. */
    private void runHandedOver() {
        isScheduled.set(false);
        try {
            for (int left = handedOver.size(); left > 0; left--) {
                Runnable task = handedOver.poll();
                if (task != null) {
                    task.run();
                    afterHandedOver.run();
                }
            }
        } catch (Throwable t) {
            // The replica halts, and the other tasks must end their futures.
            schedule();
            throw t;
        }
        afterLast.run();
    }

    /** Notes that the task in progress does not call the state machine, so its duration says nothing about the next. */
    void leaveUnmeasured() {
        isUnmeasured = true;
    }

    /** Notes that the task in progress, which must be one of {@link #timed}, begins its next step. */
    void stepBegins(long nowNanos) {
        busySinceNanos = nowNanos;
    }

    /** Returns whether the step in progress began before this time. */
    boolean isBusySince(long nanos) {
        return busySinceNanos < nanos;
    }

    long stepBeganAt() {
        return busySinceNanos;
    }

    long featureBeganAt() {
        return featureSinceNanos;
    }

    void setBeforeTask(@Nullable Runnable listener) {
        beforeTask = listener;
    }

    private void reportTask() {
        Runnable listener = beforeTask;
        if (listener != null) {
            listener.run();
        }
    }

    /** The lane as features see it. Their tasks can hang too, for example in the capture of a snapshot. */
    final class FeatureLane implements Host.Lane {
        @Override
        public void execute(Runnable task) {
            lane.execute(() -> run(task));
        }

        @Override
        public void defer(Runnable task) {
            lane.defer(() -> run(task));
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            lane.after(delayNanos, () -> run(task));
        }

        @Override
        public void close() {
            throw new UnsupportedOperationException("only the core closes the apply lane");
        }

        private void run(Runnable task) {
            featureSinceNanos = host.nanoTime();
            reportTask();
            task.run();
            featureSinceNanos = Long.MAX_VALUE;
        }
    }
}
