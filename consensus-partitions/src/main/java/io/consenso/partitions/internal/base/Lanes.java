// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.base;

import io.consenso.ForeignText;
import io.consenso.spi.Host;
import org.slf4j.Logger;

/** Runs tasks whose failure must end neither their lane nor their repetition. */
public final class Lanes {
    private static final Logger LOG = ForeignText.logger(Lanes.class);

    private Lanes() {}

    public static void runLogged(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | VirtualMachineError e) {
            LOG.error("a task of the partitions has failed; they try again", e);
        }
    }

    /** Runs the task now and after each interval, until the lane is closed. */
    public static void repeat(Host.Lane lane, long intervalNanos, Runnable task) {
        lane.defer(new Runnable() {
            @Override
            public void run() {
                try {
                    runLogged(task);
                } finally {
                    lane.after(intervalNanos, this);
                }
            }
        });
    }
}
