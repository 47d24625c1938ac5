// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** Runs blocking tasks in the order of their arrival, on a bounded number of lanes. Thread-safe. */
public final class WorkQueue {
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private final Queue<Host.Lane> idle = new ArrayDeque<>();
    private boolean isClosed;

    WorkQueue(Host host, String name, int lanes) {
        for (int i = 0; i < lanes; i++) {
            idle.add(host.lane(name + "-" + i));
        }
    }

    /** Adds a task, which must not throw. It never runs on the calling thread. */
    public void add(Runnable task) {
        Host.Lane lane;
        synchronized (this) {
            waiting.add(task);
            lane = idle.poll();
        }
        if (lane != null) {
            lane.defer(() -> drain(lane));
        }
    }

    private void drain(Host.Lane lane) {
        while (true) {
            Runnable task;
            synchronized (this) {
                if (isClosed) {
                    break;
                } else if (waiting.isEmpty()) {
                    idle.add(lane);
                    return;
                }
                task = waiting.remove();
            }
            task.run();
        }
        lane.close();
    }

    /** Drops the waiting tasks. Does not wait for a running one, which may hang; its lane ends after it. */
    void close() {
        List<Host.Lane> lanes;
        synchronized (this) {
            isClosed = true;
            lanes = List.copyOf(idle);
            idle.clear();
            waiting.clear();
        }
        lanes.forEach(Host.Lane::close);
    }
}
