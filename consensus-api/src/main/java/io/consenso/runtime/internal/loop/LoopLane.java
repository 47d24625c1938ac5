// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the loop of a replica when it has an input or a timer is due, until the replica stops. */
public final class LoopLane {
    private final Host.Lane lane;
    private final Inbox inbox;
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Runnable running = this::run;
    private Runnable step = () -> {};
    private volatile boolean stopped;
    private long timerAtNanos = Long.MAX_VALUE;

    public LoopLane(ReplicaContext context) {
        lane = context.host().lightLane(context.name() + "-loop");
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
            wake();
        }
    }

    /** Schedules a run of the loop. Any thread. */
    public void wake() {
        if (!stopped && scheduled.compareAndSet(false, true)) {
            lane.execute(running);
        }
    }

    /**
     * Schedules a run of the loop, but never on the calling thread. For example, a thread of the application may
     * propose further commands. These share a batch while another thread wakes up.
     */
    public void wakeApart() {
        if (!stopped && scheduled.compareAndSet(false, true)) {
            lane.defer(running);
        }
    }

    /** Runs the loop at this time at the latest. Loop lane. */
    void wakeAt(long atNanos, long nowNanos) {
        if (atNanos < timerAtNanos) {
            timerAtNanos = atNanos;
            lane.after(Math.max(0, atNanos - nowNanos), () -> {
                // Otherwise an earlier timer has replaced this one, and its run has set the next timer.
                if (atNanos == timerAtNanos) {
                    timerAtNanos = Long.MAX_VALUE;
                    wake();
                }
            });
        }
    }

    private void run() {
        scheduled.set(false);
        if (!stopped) {
            step.run();
            if (!inbox.isEmpty()) {
                wake();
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
