// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.spi.Host;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs tasks that must pass the callbacks that block all ordinary lanes. If such a task blocks too, another lane takes the
 * next ones, up to a limit. No lane exists while no task does, so nothing must be closed. Thread-safe.
 */
public final class SpareLanes implements Executor {
    private static final int LANES_MAX = 16;
    private static final long CHECK_NANOS = Duration.ofMillis(10).toNanos();

    private final String name;
    private final Host host;

    // Guarded by this.
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
    private int lanes;
    private boolean hasAdvanced;
    private boolean isWatched;

    public SpareLanes(String name, Host host) {
        this.name = name;
        this.host = host;
    }

    /** Adds a task, which must not throw. */
    @Override
    public synchronized void execute(Runnable task) {
        waiting.add(task);
        if (lanes == 0) {
            addLane();
        }
        if (!isWatched) {
            checkLater(host.lightLane(name + "-spare-timer"));
            isWatched = true;
        }
    }

    private void addLane() {
        Host.Lane lane = host.lane(name + "-spare-callbacks");
        lane.defer(() -> {
            try (lane) {
                for (Runnable task = next(); task != null; task = next()) {
                    task.run();
                }
            }
        });
        lanes++;
    }

    /** Returns the next task, or null if the lane must end. */
    private synchronized @Nullable Runnable next() {
        hasAdvanced = true;
        if (waiting.isEmpty()) {
            lanes--;
        }
        return waiting.poll();
    }

    private void checkLater(Host.Lane timer) {
        timer.after(CHECK_NANOS, () -> {
            if (check()) {
                checkLater(timer);
            } else {
                timer.close();
            }
        });
    }

    /** Returns whether tasks still wait. */
    private synchronized boolean check() {
        isWatched = !waiting.isEmpty();
        if (isWatched && !hasAdvanced && lanes < LANES_MAX) {
            addLane();
        }
        hasAdvanced = false;
        return isWatched;
    }
}
