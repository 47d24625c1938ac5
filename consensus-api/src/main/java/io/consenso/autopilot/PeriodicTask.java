// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.spi.Host;
import java.time.Duration;
import org.slf4j.Logger;

/** Runs a task again and again until its lane is closed. No error ends that, because the replica would run on without it. */
record PeriodicTask(String name, Host.Lane lane, Duration interval, Runnable task) {
    private static final Logger LOG = ForeignText.logger(Autopilot.class);

    void start() {
        lane.defer(this::run);
    }

    private void run() {
        try {
            attempt(name, task);
        } finally {
            after(lane, interval.toNanos(), this::run);
        }
    }

    /** Runs the task. Returns false if it has failed, which is logged. */
    static boolean attempt(String name, Runnable task) {
        try {
            task.run();
            return true;
        } catch (RuntimeException | VirtualMachineError e) {
            LOG.error("{}: the autopilot has failed, and tries again", name, e);
            return false;
        }
    }

    /** Runs the task after the delay, or at once if there is no memory for a timer. */
    static void after(Host.Lane lane, long delayNanos, Runnable task) {
        try {
            lane.after(delayNanos, task);
        } catch (OutOfMemoryError _) {
            lane.defer(task);
        }
    }
}
