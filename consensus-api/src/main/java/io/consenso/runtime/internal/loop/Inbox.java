// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.runtime.internal.snapshot.FetchWindow;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** The inputs that wait for the loop lane of a replica. Any thread adds them, and the loop lane does the rest. */
final class Inbox {
    /** The queue node, the input and the headers of the frame's objects. */
    private static final int FRAME_COST_BYTES = 160;

    /** Heartbeats, votes and acknowledgements are shorter. */
    private static final int SMALL_FRAME_BYTES = 512;

    /** Small frames pass whatever the budget says. Only a loop that does not run collects more of them. */
    private static final int SMALL_FRAMES_BYTES_MAX = 256 << 10;

    private static final int INPUTS_PER_RUN = 256;

    private final Queue<Input> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<Input> taken = new ArrayDeque<>();
    private final Account small;
    private final Account large;
    private final Account chunks;
    private final Account served;
    private int chunkRequests;
    private volatile boolean isClosed;
    private long smallBytesHandled;
    private long largeBytesHandled;

    /** An input for the engine. */
    interface Input {
        void run() throws Exception;

        /** Called in place of {@link #run} if the replica has stopped. */
        default void discard() {}
    }

    Inbox(MemoryBudget budget) {
        small = budget.open(Use.INBOX);
        large = budget.open(Use.INBOX);
        chunks = budget.open(Use.INBOX);
        served = budget.open(Use.INBOX);
    }

    void add(Input input) {
        waiting.add(input);
        if (isClosed) {
            discard(waiting);
        }
    }

    /** Adds the input for a frame of a member. Returns false if the budget has no room for it. */
    boolean addFrame(Bytes frame, Input input) {
        long bytes = (long) frame.length() + FRAME_COST_BYTES;
        // A fetch does not ask for less than the shortest chunks, and a lost chunk stops it for a timeout.
        int chunkBytes = Envelope.Kind.SNAPSHOT_CHUNK.isOf(frame) ? FetchWindow.CHUNK_BYTES_MIN : 0;
        boolean isSmall =
                frame.length() <= SMALL_FRAME_BYTES + chunkBytes && small.heldBytes() < SMALL_FRAMES_BYTES_MAX;
        if (isSmall) {
            small.acquire(bytes);
        } else if (!large.tryAcquire(bytes)) {
            return false;
        }
        add(() -> {
            smallBytesHandled += isSmall ? bytes : 0;
            largeBytesHandled += isSmall ? 0 : bytes;
            input.run();
        });
        return true;
    }

    /**
     * Takes memory for a request for a chunk of a snapshot, if there is room. Returns what releases it. One lane reads
     * these chunks, one at a time, so all waiting requests share the memory of the longest.
     */
    synchronized Optional<Runnable> tryHoldChunk(int length) {
        long missing = (long) Math.max(0, length) + FRAME_COST_BYTES - served.heldBytes();
        if (missing > 0 && !served.tryAcquire(missing)) {
            return Optional.empty();
        }
        chunkRequests++;
        return Optional.of(this::chunkServed);
    }

    private synchronized void chunkServed() {
        if (--chunkRequests == 0) {
            served.release(served.heldBytes());
        }
    }

    /**
     * Keeps the memory of a received chunk that another lane will write. Returns what releases it. It is never refused,
     * because its own frame may fill the share.
     */
    Runnable keepChunk(int length) {
        long bytes = (long) length + FRAME_COST_BYTES;
        chunks.acquire(bytes);
        return () -> chunks.release(bytes);
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    /** Takes the inputs of one run. */
    void take() {
        Input input = waiting.poll();
        while (input != null) {
            taken.add(input);
            input = taken.size() < INPUTS_PER_RUN ? waiting.poll() : null;
        }
    }

    /** Runs the inputs that were taken. If one throws, the others stay for the next run. */
    void runTaken() throws Exception {
        try {
            while (!taken.isEmpty()) {
                taken.remove().run();
            }
        } finally {
            if (smallBytesHandled > 0) {
                small.release(smallBytesHandled);
                smallBytesHandled = 0;
            }
            if (largeBytesHandled > 0) {
                large.release(largeBytesHandled);
                largeBytesHandled = 0;
            }
        }
    }

    /** Discards all inputs, also later ones. */
    void close() {
        isClosed = true;
        discard(taken);
        discard(waiting);
        small.close();
        large.close();
        chunks.close();
        served.close();
    }

    private static void discard(Queue<Input> inputs) {
        for (Input input = inputs.poll(); input != null; input = inputs.poll()) {
            input.discard();
        }
    }
}
