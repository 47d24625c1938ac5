// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.runtime.internal.node.PrefetchLanes;
import java.util.ArrayDeque;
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

    /** The decoded form of a command takes heap until its tasks have run. Meanwhile, so many bytes count as one read. */
    private static final int BYTES_PER_READ = 64;

    private final PrefetchLanes.Queue lanes;
    private final Consumer<Runnable> runner;
    private final ArrayDeque<Reads> commands = new ArrayDeque<>(0);
    private final AtomicInteger load = new AtomicInteger();

    /** The moving average of the reads of a command. A new command counts as that many, until it has named its own. */
    private double usualReads = 16;

    /** @param runner runs a task on the calling thread, and does not throw */
    PrefetchWindow(PrefetchLanes.Queue lanes, Consumer<Runnable> runner) {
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
        var reads = new Reads(major, minor, (int) Math.max(1, Math.round(usualReads)) + bytes / BYTES_PER_READ);
        commands.add(reads);
        return reads;
    }

    /** Removes the commands before a place, and drops their reads that have not begun. */
    void dropBefore(long major, long minor) {
        while (!commands.isEmpty() && commands.getFirst().isBefore(major, minor)) {
            usualReads += (commands.removeFirst().end() - usualReads) / 8;
        }
    }

    void clear() {
        while (!commands.isEmpty()) {
            commands.removeFirst().end();
        }
    }

    /**
     * The tasks of one command. They refer to the decoded command, which may be large. So they wait here, where {@link #end} can
     * drop them, and the queue of the lanes only gets a reference to this object.
     */
    private final class Reads implements Executor {
        private final long major;
        private final long minor;

        // Guarded by this.
        private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(4);

        /** What this command adds to the load: its tasks, or the estimate while that is higher and a task is left. */
        private int weight;

        private int count;
        private int finished;
        private boolean isOver;

        Reads(long major, long minor, int estimate) {
            this.major = major;
            this.minor = minor;
            setWeight(estimate);
        }

        boolean isBefore(long otherMajor, long otherMinor) {
            return major != otherMajor ? major < otherMajor : minor < otherMinor;
        }

        @Override
        public synchronized void execute(Runnable task) {
            if (isOver || count == TASKS_OF_COMMAND_MAX) {
                return;
            }
            // A dropped task counts too, or wide hints would look narrow and even more of them would enter the window.
            setWeight(Math.max(weight, ++count));
            if (lanes.offer(this::runNext)) {
                waiting.add(task);
            } else {
                finished++;
            }
        }

        private void runNext() {
            Runnable task = next();
            if (task != null) {
                runner.accept(task);
                finish();
            }
        }

        private synchronized @Nullable Runnable next() {
            return waiting.poll();
        }

        private synchronized void finish() {
            if (++finished == count && !isOver) {
                setWeight(count);
            }
        }

        private synchronized void setWeight(int next) {
            load.addAndGet(next - weight);
            weight = next;
        }

        /** Drops the tasks that have not begun, and returns how many there were in all. */
        synchronized int end() {
            isOver = true;
            waiting.clear();
            setWeight(0);
            return count;
        }
    }
}
