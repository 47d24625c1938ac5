// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.node.ReplicaHost;
import io.consenso.runtime.internal.node.Steps;
import io.consenso.spi.Host;
import io.consenso.spi.LendingThread;
import io.consenso.spi.Surroundings.Action;
import java.util.concurrent.atomic.AtomicIntegerFieldUpdater;

/** Runs the loop of a replica when it has an input or a timer is due, until the replica stops. */
public final class LoopLane {
    private static final AtomicIntegerFieldUpdater<LoopLane> SCHEDULED =
            AtomicIntegerFieldUpdater.newUpdater(LoopLane.class, "scheduled");
    private static final AtomicIntegerFieldUpdater<LoopLane> RUNS =
            AtomicIntegerFieldUpdater.newUpdater(LoopLane.class, "runs");

    private final ReplicaHost.HaltingLane lane;
    private final Inbox inbox;
    private final LoopTimer timer;
    private final Runnable running;
    private final Runnable passEnded = this::onPassEnded;
    private final Action<RuntimeException> step;

    /** 1 while a run is scheduled and has not begun, and before the start. */
    private volatile int scheduled = 1;

    private volatile boolean awaitsPass;

    private volatile int runs;
    private volatile boolean stopped;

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

    LoopLane(ReplicaContext context, Action<RuntimeException> step) {
        this.step = step;
        lane = context.host().lightLane(context.name() + "-loop");
        running = lane.repeated(this::run);
        inbox = new Inbox(context.node().budget());
        timer = new LoopTimer(context.node().host()::nanoTime, lane, () -> wake(Place.HERE));
    }

    /** Begins the first run. Earlier inputs have waited for it. */
    void start() {
        scheduled = 0;
        wake(Place.HERE);
    }

    public Inbox inbox() {
        return inbox;
    }

    /** Returns the lane for tasks that must also run after {@link #stop}. */
    public Host.Lane lane() {
        return lane;
    }

    /** Returns an action that submits the task without allocating. If it fails, it throws and does not halt the replica. */
    Runnable submitterOf(Runnable task) {
        Runnable repeated = lane.repeated(task);
        return () -> lane.executeOrThrow(repeated);
    }

    /** Adds an input for the next run. Any thread. */
    public void submit(Inbox.Input input) {
        submit(input, Place.HERE);
    }

    public void submit(Inbox.Input input, Place place) {
        if (!stopped) {
            inbox.add(input);
            wake(place);
        }
    }

    /** Returns the number of the current run, or of the last one. */
    int runNumber() {
        return runs;
    }

    /** Adds an input that can wait for the run after the given one. If that has begun already, runs the loop. Any thread. */
    void submitForRunAfter(int runNumber, Inbox.Input input) {
        // In this order, either the next run finds the input, or this thread finds the run.
        inbox.add(input);
        if (runs != runNumber) {
            wake(Place.HERE);
        }
    }

    /** Schedules a run, unless one is scheduled. Any thread. */
    public void wake(Place place) {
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
            wake(Place.HERE);
        }
    }

    private boolean trySchedule() {
        return !stopped && scheduled == 0 && SCHEDULED.compareAndSet(this, 0, 1);
    }

    /** Runs the loop at this time at the latest, unless another run sets a new one. Loop lane. */
    void setTimer(long atNanos, long nowNanos) {
        timer.set(atNanos, nowNanos);
    }

    private void run() {
        // The volatile store that follows keeps this one before the reads of the inbox.
        RUNS.lazySet(this, runs + 1);
        scheduled = 0;
        if (!stopped) {
            Steps.run(step);
            if (!inbox.isEmpty()) {
                wake(Place.HERE);
            }
        }
    }

    /** Begins no further run. Any thread. */
    void stop() {
        stopped = true;
    }

    public boolean isStopped() {
        return stopped;
    }
}
