// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.internal.disk.RowPrefetch;
import io.consenso.runtime.internal.node.PrefetchLanes;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands whose rows are being read ahead, and that are not applied yet. Each has a <em>place</em> of two numbers, such as
 * the index of its entry and its position in there. Commands are added and applied in the order of their places. Apply lane
 * only, but any thread may use the tasks of a command.
 */
final class PrefetchWindow {
    /** Ends a chain of reads that never ends, such as one that follows a cycle of rows. */
    private static final int READS_OF_COMMAND_MAX = 4_096;

    /** The decoded form of a command takes heap until its tasks have run. Meanwhile, so many bytes count as one read. */
    private static final int BYTES_PER_READ = 64;

    private final PrefetchLanes.Queue lanes;
    private final HintLane hintLane;
    private final Consumer<Runnable> runner;
    private final ArrayDeque<Reads> commands = new ArrayDeque<>(0);
    private final AtomicInteger load = new AtomicInteger();

    /** The moving average of the reads of a command. A new command counts as that many, until it has named its own. */
    private double usualReads = 16;

    /** @param runner runs a read on the calling thread, and does not throw */
    PrefetchWindow(PrefetchLanes.Queue lanes, HintLane hintLane, Consumer<Runnable> runner) {
        this.lanes = lanes;
        this.hintLane = hintLane;
        this.runner = runner;
    }

    /** Returns whether the commands in the window have fewer reads than this. */
    boolean hasRoom(int readsMax) {
        return load.get() < readsMax;
    }

    boolean isEmpty() {
        return commands.isEmpty();
    }

    /** Adds a command, and returns what runs its tasks. */
    RowPrefetch.Tasks add(long major, long minor, int bytes) {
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
     * drop them, and the queues of the lanes only get a reference to this object.
     */
    private final class Reads implements RowPrefetch.Tasks {
        private final long major;
        private final long minor;

        // Guarded by this.
        private final ArrayDeque<Runnable> reads = new ArrayDeque<>(4);
        private final ArrayDeque<Runnable> hints = new ArrayDeque<>(1);

        /** How many of the waiting reads the lanes know of. */
        private int offered;

        /** What this command adds to the load: its reads, or the estimate while that is higher and a task is left. */
        private int weight;

        private int count;
        private int runningReads;
        private boolean isHintRunning;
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
        public synchronized void read(Runnable read) {
            if (isOver || count == READS_OF_COMMAND_MAX) {
                return;
            }
            // A dropped read counts too, or wide hints would look narrow and even more of them would enter the window.
            setWeight(Math.max(weight, ++count));
            reads.add(read);
            offerReads();
        }

        /**
         * Passes the new reads to the lanes, unless a hint is running. The stack of a hint may overflow in any method, which
         * must not happen while it changes the lanes of all groups or starts a thread.
         */
        private void offerReads() {
            while (!isHintRunning && offered < reads.size()) {
                if (lanes.offer(this::runRead)) {
                    offered++;
                } else {
                    reads.removeLast();
                }
            }
        }

        private void runRead() {
            Runnable read = beginRead();
            if (read != null) {
                runner.accept(read);
                endRead();
            }
        }

        private synchronized @Nullable Runnable beginRead() {
            if (reads.isEmpty()) {
                return null;
            }
            offered--;
            runningReads++;
            return reads.removeFirst();
        }

        private synchronized void endRead() {
            runningReads--;
            dropEstimateIfIdle();
        }

        @Override
        public synchronized void hint(Runnable hint) {
            if (!isOver && hintLane.offer(this::runHint)) {
                hints.add(hint);
            }
        }

        private void runHint() {
            Runnable hint = beginHint();
            try {
                if (hint != null) {
                    hint.run();
                }
            } finally {
                endHint();
            }
        }

        private synchronized @Nullable Runnable beginHint() {
            isHintRunning = true;
            return hints.poll();
        }

        private synchronized void endHint() {
            isHintRunning = false;
            offerReads();
            dropEstimateIfIdle();
        }

        private void dropEstimateIfIdle() {
            if (!isOver && !isHintRunning && runningReads == 0 && reads.isEmpty() && hints.isEmpty()) {
                setWeight(Math.max(1, count));
            }
        }

        private synchronized void setWeight(int next) {
            load.addAndGet(next - weight);
            weight = next;
        }

        /** Drops the tasks that have not begun, and returns how many reads there were in all. */
        synchronized int end() {
            isOver = true;
            reads.clear();
            hints.clear();
            setWeight(0);
            return count;
        }
    }
}
