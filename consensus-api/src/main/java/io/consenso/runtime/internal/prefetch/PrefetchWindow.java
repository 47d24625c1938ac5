// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.runtime.internal.node.PrefetchLanes;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands whose rows are being read ahead, and that are not applied yet. Each has a <em>place</em> of two numbers, such as
 * the index of its entry and its position in there. Commands are added and applied in the order of their places. Apply lane
 * only, but any thread may use the executor of a command.
 */
final class PrefetchWindow {
    /** Ends a chain of reads that never ends, such as one that follows a cycle of rows. */
    private static final int TASKS_OF_COMMAND_MAX = 4_096;

    /** A command counts as one read for each so many bytes, because its reads are known only later. */
    private static final int BYTES_PER_READ = 64;

    private final PrefetchLanes lanes;
    private final Consumer<Runnable> runner;
    private final ArrayDeque<Reads> commands = new ArrayDeque<>(0);
    private final AtomicInteger load = new AtomicInteger();

    /** @param runner runs a task on the calling thread, and does not throw */
    PrefetchWindow(PrefetchLanes lanes, Consumer<Runnable> runner) {
        this.lanes = lanes;
        this.runner = runner;
    }

    /** Returns whether the commands in the window have fewer reads than this. */
    boolean hasRoom(int readsMax) {
        return load.get() < readsMax;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Adds a command, and returns the executor for its reads. */
    Executor add(long major, long minor, int bytes) {
        var reads = new Reads(major, minor, 1 + bytes / BYTES_PER_READ);
        commands.add(reads);
        return reads;
    }

    /** Removes the commands before a place, and drops their reads that have not begun. */
    void dropBefore(long major, long minor) {
        while (!commands.isEmpty() && commands.getFirst().isBefore(major, minor)) {
            commands.removeFirst().end();
        }
    }

    void clear() {
        while (!commands.isEmpty()) {
            commands.removeFirst().end();
        }
    }

    /** The tasks wait here and not in the queue of the node, so that an applied command leaves nothing large in there. */
    private final class Reads implements Executor {
        private final long major;
        private final long minor;
        private final int weight;

        // Guarded by this.
        private final Queue<Runnable> waiting = new ArrayDeque<>(4);
        private int count;
        private boolean isOver;

        Reads(long major, long minor, int weight) {
            this.major = major;
            this.minor = minor;
            this.weight = weight;
            load.addAndGet(weight);
        }

        boolean isBefore(long otherMajor, long otherMinor) {
            return major != otherMajor ? major < otherMajor : minor < otherMinor;
        }

        @Override
        public void execute(Runnable task) {
            synchronized (this) {
                if (isOver || count == TASKS_OF_COMMAND_MAX) {
                    return;
                }
                waiting.add(task);
                count++;
                load.incrementAndGet();
            }
            lanes.offer(this::runNext);
        }

        private void runNext() {
            Runnable task = next();
            if (task != null) {
                runner.accept(task);
            }
        }

        private synchronized @Nullable Runnable next() {
            return waiting.poll();
        }

        synchronized void end() {
            isOver = true;
            waiting.clear();
            load.addAndGet(-weight - count);
        }
    }
}
