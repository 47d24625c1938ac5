// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.runtime.internal.core.AuditingHost;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.ForwardingHost;
import java.util.function.BooleanSupplier;

/**
 * A host that runs out of memory: once in the life of a process, handing over a task throws {@link OutOfMemoryError}.
 * This affects only tasks of this host, not the application or the transport. An error that a task throws ends only
 * this task, as on {@link Host#system()}.
 */
final class ScarceThreads extends ForwardingHost implements AuditingHost {
    /** Bound while this thread runs a task of such a host. */
    private static final ScopedValue<Boolean> IN_TASK = ScopedValue.newInstance();

    private final BooleanSupplier isScarce;
    private boolean isOver;

    /** Creates a host. The condition is evaluated for each task that is handed over. */
    ScarceThreads(Host host, BooleanSupplier isScarce) {
        super(host);
        this.isScarce = isScarce;
    }

    @Override
    public Lane lane(String name) {
        return new ScarceLane(super.lane(name));
    }

    @Override
    public Lane lightLane(String name) {
        return new ScarceLane(super.lightLane(name));
    }

    private final class ScarceLane implements Lane {
        private final Lane lane;

        ScarceLane(Lane lane) {
            this.lane = lane;
        }

        @Override
        public void execute(Runnable task) {
            requireThread();
            lane.execute(() -> run(task));
        }

        @Override
        public void defer(Runnable task) {
            requireThread();
            lane.defer(() -> run(task));
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            requireThread();
            lane.after(delayNanos, () -> run(task));
        }

        @Override
        public void close() {
            lane.close();
        }

        private void requireThread() {
            if (!isOver && IN_TASK.isBound() && isScarce.getAsBoolean()) {
                isOver = true;
                throw new OutOfMemoryError("no thread for a task (injected by the trial)");
            }
        }

        private void run(Runnable task) {
            try {
                ScopedValue.where(IN_TASK, true).run(task);
            } catch (OutOfMemoryError _) {
                // The lane continues with the next task.
            }
        }
    }
}
