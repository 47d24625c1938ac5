// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.spi.Host;
import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The lanes on which all groups of a node read rows ahead of their commands. They exist only while a group has {@linkplain
 * Queue#join joined}. The groups take turns. No task runs code of the application. Still, no group gets all lanes,
 * because its disk may be slower than that of the others. Thread-safe.
 */
public final class PrefetchLanes {
    private static final int LANES_MAX = 64;
    private static final int LANES_OF_GROUP_MAX = 48;

    // The groups divide the first number of waiting tasks among them, but each may have the second.
    private static final int TASKS_MAX = 16_384;
    private static final int TASKS_OF_GROUP_MIN = 256;

    private final Host host;

    // Guarded by this.
    private final ArrayDeque<Host.Lane> idle = new ArrayDeque<>(0);
    private int lanes;

    /** The queues that have tasks and may use another lane, in the order of their turns. */
    private final LinkedHashSet<Queue> ready = new LinkedHashSet<>();

    /** Whether a lane was woken that has not taken a task yet. It wakes the next one if there are more. */
    private boolean isStarting;

    /** Written under the lock. */
    private volatile int groups;

    PrefetchLanes(Host host) {
        this.host = host;
    }

    /** The tasks of one group. Its fields are guarded by the {@link PrefetchLanes}. */
    public final class Queue {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>(0);
        private int running;
        private boolean hasJoined;

        private Queue() {}

        /** Counts the group as one that prefetches. It must call {@link #leave} later. */
        public void join() {
            synchronized (PrefetchLanes.this) {
                hasJoined = true;
                groups++;
            }
        }

        /** Drops the waiting tasks. After the last group, ends the lanes. */
        public void leave() {
            List<Host.Lane> unused;
            synchronized (PrefetchLanes.this) {
                hasJoined = false;
                tasks.clear();
                ready.remove(this);
                if (--groups > 0) {
                    return;
                }
                unused = List.copyOf(idle);
                lanes -= idle.size();
                idle.clear();
            }
            unused.forEach(Host.Lane::close);
        }

        /** Returns how many groups of the node prefetch now. */
        public int groups() {
            return groups;
        }

        /** Runs a task that does not throw. Returns false and drops it if too many wait. */
        public boolean offer(Runnable task) {
            synchronized (PrefetchLanes.this) {
                if (!hasJoined || tasks.size() >= Math.max(TASKS_OF_GROUP_MIN, TASKS_MAX / groups)) {
                    return false;
                }
                tasks.add(task);
                awaitTurn();
                wakeLane();
                return true;
            }
        }

        private void awaitTurn() {
            if (!tasks.isEmpty() && running < LANES_OF_GROUP_MAX) {
                ready.add(this);
            }
        }
    }

    /** Returns the queue for a new group. */
    public Queue newQueue() {
        return new Queue();
    }

    private void wakeLane() {
        if (isStarting || ready.isEmpty()) {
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
        } catch (OutOfMemoryError _) {
            // The apply lane reads the rows itself, so no replica needs to halt. The next task tries again.
        }
    }

    private void work(Host.Lane lane) {
        for (Turn turn = next(lane, null); turn != null; turn = next(lane, turn.queue())) {
            turn.task().run();
        }
    }

    private record Turn(Queue queue, Runnable task) {}

    /**
     * Returns the next task. If there is none, the lane becomes idle, or ends if no group is left.
     *
     * @param served the queue whose task the lane has just run, or null if it was just woken
     */
    private @Nullable Turn next(Host.Lane lane, @Nullable Queue served) {
        synchronized (this) {
            if (served == null) {
                isStarting = false;
            } else {
                served.running--;
                served.awaitTurn();
            }
            if (!ready.isEmpty()) {
                Queue queue = ready.iterator().next();
                var turn = new Turn(queue, queue.tasks.removeFirst());
                ready.remove(queue);
                queue.running++;
                queue.awaitTurn();
                wakeLane();
                return turn;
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
