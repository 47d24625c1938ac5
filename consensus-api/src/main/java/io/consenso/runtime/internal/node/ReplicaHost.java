// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;
import io.consenso.spi.RepeatedTask;
import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The host of one replica. It halts the replica if one of its tasks throws or cannot be started, for example because
 * the process has no memory or no thread left. Otherwise the replica would stop without reporting a fault.
 *
 * <p>Lanes that may run application code do so in the {@link Surroundings} of the thread that has created this host.
 */
public final class ReplicaHost implements Host {
    private final Host host;
    private final Surroundings surroundings = Surroundings.capture();
    private volatile @Nullable Consumer<Throwable> halting;

    public ReplicaHost(Host host) {
        this.host = host;
    }

    /** Sets what halts the replica. */
    public void started(Consumer<Throwable> halt) {
        halting = halt;
    }

    /** Releases the replica, so that remaining timers do not keep it in memory. */
    public void closed() {
        halting = null;
    }

    @Override
    public long nanoTime() {
        return host.nanoTime();
    }

    @Override
    public long wallMillis() {
        return host.wallMillis();
    }

    @Override
    public RandomGenerator random() {
        return host.random();
    }

    @Override
    public HaltingLane lane(String name) {
        return new HaltingLane(host.lane(name), true);
    }

    @Override
    public HaltingLane lightLane(String name) {
        return new HaltingLane(host.lightLane(name), false);
    }

    @Override
    public String jdkVersion() {
        return host.jdkVersion();
    }

    @Override
    public boolean showsUserData() {
        return host.showsUserData();
    }

    @Override
    public boolean isCallerVirtual() {
        return host.isCallerVirtual();
    }

    /** Waits in spite of interrupts, so that a leader hands over even if the thread that closes it is interrupted. */
    @Override
    public void await(CompletableFuture<?> future, long nanosMax) {
        host.awaitUninterruptibly(future, nanosMax);
    }

    /** Halts the replica. Throws the error if the replica has not started or is closed. */
    void halt(Throwable thrown) {
        Consumer<Throwable> halt = halting;
        if (halt != null) {
            halt.accept(thrown);
        } else if (thrown instanceof Error error) {
            throw error;
        } else if (thrown instanceof RuntimeException unchecked) {
            throw unchecked;
        } else {
            throw new IllegalStateException(thrown);
        }
    }

    private class Guarded implements Runnable {
        private final Runnable task;
        private final boolean runsApplication;

        Guarded(Runnable task, boolean runsApplication) {
            this.task = task;
            this.runsApplication = runsApplication;
        }

        @Override
        public void run() {
            try {
                if (runsApplication) {
                    surroundings.run(task::run);
                } else {
                    task.run();
                }
            } catch (Throwable t) {
                halt(t);
            }
        }
    }

    private final class Repeated extends Guarded implements RepeatedTask {
        Repeated(Runnable task, boolean runsApplication) {
            super(task, runsApplication);
        }
    }

    /** A lane of the replica. */
    public final class HaltingLane implements Lane {
        private final Lane lane;
        private final boolean runsApplication;

        private HaltingLane(Lane lane, boolean runsApplication) {
            this.lane = lane;
            this.runsApplication = runsApplication;
        }

        /** Returns the task in a form that this lane takes again and again without allocating. */
        public Runnable repeated(Runnable task) {
            return new Repeated(task, runsApplication);
        }

        private Runnable guarded(Runnable task) {
            return task instanceof Repeated ? task : new Guarded(task, runsApplication);
        }

        @Override
        public void execute(Runnable task) {
            try {
                lane.execute(guarded(task));
            } catch (Throwable t) {
                halt(t);
            }
        }

        /** Submits a task. If that fails, it throws to the caller instead of halting the replica, which may be halting. */
        public void executeOrThrow(Runnable task) {
            lane.execute(guarded(task));
        }

        @Override
        public void defer(Runnable task) {
            try {
                lane.defer(guarded(task));
            } catch (Throwable t) {
                halt(t);
            }
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            try {
                lane.after(delayNanos, guarded(task));
            } catch (Throwable t) {
                halt(t);
            }
        }

        @Override
        public void close() {
            lane.close();
        }

        @Override
        public void close(long nanosMax) {
            lane.close(nanosMax);
        }
    }
}
