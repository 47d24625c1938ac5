// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.spi.Host;
import io.consenso.spi.LendingThread;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/** Runs the loop of a replica when it has an input or a timer is due, until the replica stops. */
public final class LoopLane {
    private static final AtomicIntegerFieldUpdater<LoopLane> SCHEDULED =
            AtomicIntegerFieldUpdater.newUpdater(LoopLane.class, "scheduled");

    private final ReplicaHost.HaltingLane lane;
    private final Inbox inbox;
    private final Runnable running;
    private final Runnable passEnded = this::onPassEnded;
    private volatile int scheduled;
    private volatile boolean awaitsPass;

    /** Whether the next run must leave the {@link ShortPath}. */
    private volatile boolean isDisturbed;

    private Runnable step = () -> {};
    private volatile boolean stopped;
    private long timerAtNanos = Long.MAX_VALUE;

    public LoopLane(ReplicaContext context) {
        lane = context.host().lightLane(context.name() + "-loop");
        running = lane.repeated(this::run);
        inbox = new Inbox(context.node().budget());
    }

    /** Sets what each run does. Call it before the first {@link #wake}. */
    void drive(Runnable oneRun) {
        step = oneRun;
    }

    Inbox inbox() {
        return inbox;
    }

    /** Returns the lane for tasks that must also run after {@link #stop}. */
    Host.Lane lane() {
        return lane;
    }

    /** Adds an input for the next run. Any thread. */
    void submit(Inbox.Input input) {
        if (!stopped) {
            inbox.add(input);
            wakeForRoutine();
        }
    }

    /** Adds an input that only concerns commands. Any thread. */
    void submitRoutine(Inbox.Input input) {
        if (!stopped) {
            inbox.addRoutine(input);
            wakeForRoutine();
        }
    }

    /** Schedules a run that looks at everything. Any thread. */
    public void wake() {
        isDisturbed = true;
        wakeForRoutine();
    }

    /** Does the same as {@link #wake}, but never runs the loop on the calling thread. */
    void wakeApart() {
        isDisturbed = true;
        wakeApartForRoutine();
    }

    /** Schedules a run for inputs, commands, queries or timeouts. Any thread. */
    public void wakeForRoutine() {
        if (trySchedule()) {
            lane.execute(running);
        }
    }

    /**
     * Does the same as {@link #wakeForRoutine}, but never runs the loop on the calling thread. A thread of the application
     * may propose further commands. These share a batch while another thread wakes up.
     */
    public void wakeApartForRoutine() {
        if (trySchedule()) {
            lane.defer(running);
        }
    }

    /**
     * Schedules a run for a frame. A thread of the transport first delivers the other frames of its pass, so the loop runs
     * once for all of them. Any other wake-up overtakes this one, in case that thread blocks.
     */
    void wakeAfterPass() {
        if (awaitsPass) {
            return;
        }
        if (Thread.currentThread() instanceof LendingThread thread && thread.afterPass(passEnded)) {
            awaitsPass = true;
        } else {
            wakeForRoutine();
        }
    }

    private void onPassEnded() {
        awaitsPass = false;
        if (!inbox.isDrained()) {
            wakeForRoutine();
        }
    }

    private boolean trySchedule() {
        return !stopped && scheduled == 0 && SCHEDULED.compareAndSet(this, 0, 1);
    }

    /** Returns whether {@link #wake} or {@link #wakeApart} was called since the last call. Loop lane. */
    boolean takeDisturbance() {
        if (!isDisturbed) {
            return false;
        }
        isDisturbed = false;
        return true;
    }

    /** Runs the loop at this time at the latest. Loop lane. */
    void wakeAt(long atNanos, long nowNanos) {
        if (atNanos < timerAtNanos) {
            timerAtNanos = atNanos;
            lane.after(Math.max(0, atNanos - nowNanos), () -> {
                // Otherwise an earlier timer has replaced this one, and its run has set the next timer.
                if (atNanos == timerAtNanos) {
                    timerAtNanos = Long.MAX_VALUE;
                    wakeForRoutine();
                }
            });
        }
    }

    private void run() {
        scheduled = 0;
        if (!stopped) {
            step.run();
            if (!inbox.isEmpty()) {
                wakeForRoutine();
            }
        }
    }

    /** Begins no further run. Any thread. */
    void stop() {
        stopped = true;
    }

    boolean isStopped() {
        return stopped;
    }
}
