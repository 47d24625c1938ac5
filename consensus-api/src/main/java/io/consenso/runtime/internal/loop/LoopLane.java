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
    private final LoopTimer timer;
    private final Runnable running;
    private final Runnable passEnded = this::onPassEnded;
    private volatile int scheduled;
    private volatile boolean awaitsPass;

    /** Whether the next run must leave the {@link ShortPath}. */
    private volatile boolean isDisturbed;

    private Runnable step = () -> {};
    private volatile boolean stopped;

    /** Why the loop must run. */
    public enum Reason {
        /** Frames, commands, queries or timeouts. The run may take the {@link ShortPath}. */
        ROUTINE,

        /** Anything else. The run is a full one. */
        DUTY
    }

    /** Where the loop runs. */
    public enum Place {
        /** On the calling thread, if the lane is idle. The caller must hold no lock. */
        HERE,

        /** Never on the calling thread. That may go on and submit more requests, which then share a batch. */
        APART,

        /**
         * As {@link #HERE}, but a thread of the transport first delivers the other frames of its pass, so the loop runs
         * once for all of them. Only for an item of the inbox. Any other wake-up overtakes this one, in case that thread
         * blocks.
         */
        AFTER_PASS
    }

    public LoopLane(ReplicaContext context) {
        lane = context.host().lightLane(context.name() + "-loop");
        running = lane.repeated(this::run);
        inbox = new Inbox(context.node().budget());
        timer = new LoopTimer(context.node().host()::nanoTime, lane, () -> wake(Reason.ROUTINE, Place.HERE));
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
    void submit(Reason reason, Inbox.Input input) {
        if (!stopped) {
            // The input keeps the reason, because the next run may have no time for it.
            inbox.add(reason, input);
            wake(Reason.ROUTINE, Place.HERE);
        }
    }

    /** Schedules a run, unless one is scheduled. Any thread. */
    public void wake(Reason reason, Place place) {
        if (reason == Reason.DUTY) {
            isDisturbed = true;
        }
        if ((place == Place.AFTER_PASS && tryAwaitPass()) || !trySchedule()) {
            return;
        }
        if (place == Place.APART) {
            lane.defer(running);
        } else {
            lane.execute(running);
        }
    }

    private boolean tryAwaitPass() {
        if (awaitsPass) {
            return true;
        }
        if (Thread.currentThread() instanceof LendingThread thread && thread.afterPass(passEnded)) {
            awaitsPass = true;
            return true;
        }
        return false;
    }

    private void onPassEnded() {
        awaitsPass = false;
        if (!inbox.isDrained()) {
            wake(Reason.ROUTINE, Place.HERE);
        }
    }

    private boolean trySchedule() {
        return !stopped && scheduled == 0 && SCHEDULED.compareAndSet(this, 0, 1);
    }

    /** Returns whether the loop was woken for a duty since the last call. Loop lane. */
    boolean takeDisturbance() {
        if (!isDisturbed) {
            return false;
        }
        isDisturbed = false;
        return true;
    }

    /** Runs the loop at this time at the latest, unless another run sets a new one. Loop lane. */
    void setTimer(long atNanos, long nowNanos) {
        timer.set(atNanos, nowNanos);
    }

    private void run() {
        scheduled = 0;
        if (!stopped) {
            step.run();
            if (!inbox.isEmpty()) {
                wake(Reason.ROUTINE, Place.HERE);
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
