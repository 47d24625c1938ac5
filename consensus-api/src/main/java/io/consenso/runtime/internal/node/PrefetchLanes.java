// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lanes on which all groups of a node read rows ahead of their commands. They exist only while a group has {@linkplain
 * #join joined}. Nothing waits for a task, so a task that hangs only keeps its lane. Thread-safe.
 */
public final class PrefetchLanes {
    private static final int LANES_MAX = 64;
    private static final int TASKS_MAX = 16_384;

    private final Host host;

    // Guarded by this.
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(0);
    private final ArrayDeque<Host.Lane> idle = new ArrayDeque<>(0);
    private int lanes;

    /** Whether a lane was woken that has not taken a task yet. It wakes the next one if there are more. */
    private boolean isStarting;

    /** Written under the lock. */
    private volatile int groups;

    PrefetchLanes(Host host) {
        this.host = host;
    }

    /** Counts a group that begins to prefetch. It must call {@link #leave} later. */
    public synchronized void join() {
        groups++;
    }

    /** Counts a group that stops. After the last one, drops the waiting tasks and ends the lanes. */
    public void leave() {
        List<Host.Lane> unused;
        synchronized (this) {
            if (--groups > 0) {
                return;
            }
            tasks.clear();
            unused = List.copyOf(idle);
            lanes -= idle.size();
            idle.clear();
        }
        unused.forEach(Host.Lane::close);
    }

    /** Returns how many groups prefetch now. */
    public int groups() {
        return groups;
    }

    /** Runs a task that does not throw, or drops it if too many wait. */
    public void offer(Runnable task) {
        synchronized (this) {
            if (groups > 0 && tasks.size() < TASKS_MAX) {
                tasks.add(task);
            }
        }
        wakeLane();
    }

    private synchronized void wakeLane() {
        if (isStarting || tasks.isEmpty()) {
            return;
        }
        try {
            if (idle.isEmpty() && lanes < LANES_MAX) {
                idle.push(host.lane("prefetch-" + (lanes + 1)));
                lanes++;
            }
            Host.Lane lane = idle.peek();
            if (lane != null) {
                lane.defer(() -> work(lane));
                idle.pop();
                isStarting = true;
            }
        } catch (OutOfMemoryError e) {
            // The apply lane reads the rows itself, so no replica needs to halt. The next task tries again.
        }
    }

    private void work(Host.Lane lane) {
        synchronized (this) {
            isStarting = false;
        }
        for (Runnable task = next(lane); task != null; task = next(lane)) {
            task.run();
        }
    }

    /** Returns the next task. If there is none, the lane becomes idle, or ends if no group is left. */
    private @Nullable Runnable next(Host.Lane lane) {
        synchronized (this) {
            Runnable task = tasks.poll();
            if (task != null) {
                wakeLane();
                return task;
            } else if (groups > 0) {
                idle.push(lane);
                return null;
            }
            lanes--;
        }
        lane.close();
        return null;
    }
}
