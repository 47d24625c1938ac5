// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.apply;

import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.spi.Host;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Submits the tasks of the apply lane that call the application's code, and measures their duration. Thread-safe. */
final class ApplyTasks {
    private static final long QUICK_NANOS = 500_000;

    private final Host host;
    private final ReplicaHost.HaltingLane lane;
    private final Runnable afterHandedOver;
    private final Runnable afterLast;
    private final Runnable runningHandedOver;
    private final Queue<Runnable> handedOver = new ConcurrentLinkedQueue<>();

    /** Whether the last task was short. */
    private volatile boolean isQuick = true;

    /** Apply lane only. */
    private boolean isUnmeasured;

    private volatile long busySinceNanos = Long.MAX_VALUE;
    private volatile boolean isClosed;

    /**
     * @param afterHandedOver runs after each task of {@link #handOver}
     * @param afterLast runs when no such task is left
     */
    ApplyTasks(Host host, ReplicaHost.HaltingLane lane, Runnable afterHandedOver, Runnable afterLast) {
        this.host = host;
        this.lane = lane;
        this.afterHandedOver = afterHandedOver;
        this.afterLast = afterLast;
        runningHandedOver = timed(this::runHandedOver);
    }

    /** Returns a task for {@link #submit}. */
    Runnable timed(Runnable task) {
        return lane.repeated(() -> {
            long start = host.nanoTime();
            busySinceNanos = start;
            task.run();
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
        submit(runningHandedOver, false);
        if (isClosed) {
            runAfterClose();
        }
    }

    /** Runs the remaining tasks of {@link #handOver}. The last task of the lane calls this. */
    void close() {
        isClosed = true;
        runAfterClose();
    }

    private synchronized void runAfterClose() {
        runHandedOver();
    }

    private void runHandedOver() {
        for (Runnable task = handedOver.poll(); task != null; task = handedOver.poll()) {
            task.run();
            afterHandedOver.run();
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
}
