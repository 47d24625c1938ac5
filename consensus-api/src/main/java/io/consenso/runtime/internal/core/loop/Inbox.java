// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.internal.node.Steps;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Account;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.spi.Surroundings.Action;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/** The inputs that wait for the loop lane of a replica. Any thread adds them, and the loop lane does the rest. */
public final class Inbox {
    /** The queue node, the input and the headers of the frame's objects. */
    private static final int FRAME_COST_BYTES = 160;

    /** Heartbeats, votes and acknowledgements are shorter. */
    static final int SMALL_FRAME_BYTES = 512;

    /** Small frames pass whatever the budget says. Only a loop that does not run collects more of them. */
    private static final int SMALL_FRAMES_BYTES_MAX = 256 << 10;

    /** The shortest chunk of a snapshot. It counts as a small frame. */
    public static final int CHUNK_BYTES_MIN = 4 << 10;

    private static final int INPUTS_PER_RUN = 256;

    private static final AtomicReferenceFieldUpdater<Inbox, @Nullable Item> NEWEST =
            AtomicReferenceFieldUpdater.newUpdater(Inbox.class, Item.class, "newest");

    /** A stack of the items that have arrived. Adding one stores a single reference. */
    private volatile @Nullable Item newest;

    /** Older items for which a run had no time, in their order. */
    private @Nullable Item left;

    private @Nullable Item lastLeft;

    private final Account small;
    private final Account large;
    private final Account chunks;
    private final Account served;
    private final AtomicLong refusals = new AtomicLong();
    private int chunkRequests;
    private volatile boolean isClosed;

    /** An input for the engine. */
    public interface Input extends Action<Exception> {
        /** Called in place of {@link #run} if the replica has stopped. */
        default void discard() {}
    }

    /** Handles the frames. */
    interface Handler {
        void receive(PeerId from, Bytes frame);
    }

    /** An input, or a frame. */
    abstract static class Item {
        private @Nullable Item next;

        abstract void run(Handler handler) throws Exception;

        void discard() {}
    }

    private static final class Task extends Item {
        private final Input input;

        Task(Input input) {
            this.input = input;
        }

        @Override
        void run(Handler handler) throws Exception {

            Steps.run(input);
        }

        @Override
        void discard() {
            input.discard();
        }
    }

    private static final class Received extends Item {
        private final PeerId from;
        private final Bytes frame;
        private final @Nullable Account account;

        Received(PeerId from, Bytes frame, @Nullable Account account) {
            this.from = from;
            this.frame = frame;
            this.account = account;
        }

        @Override
        void run(Handler handler) {
            handler.receive(from, frame);
        }
    }

    Inbox(MemoryBudget budget) {
        small = budget.open(Use.INBOX);
        large = budget.open(Use.INBOX);
        chunks = budget.open(Use.INBOX);
        served = budget.open(Use.INBOX);
    }

    void add(Input input) {
        push(new Task(input));
    }

    /** Adds a frame of a member. Returns false if the budget has no room for it. */
    boolean addFrame(PeerId from, Bytes frame) {
        // A fetch does not ask for less than the shortest chunks, and a lost chunk stops it for a timeout.
        int chunkBytes = Envelope.Kind.SNAPSHOT_CHUNK.isOf(frame) ? CHUNK_BYTES_MIN : 0;
        Account account = large;
        if (frame.length() <= SMALL_FRAME_BYTES + chunkBytes && small.heldBytes() < SMALL_FRAMES_BYTES_MAX) {
            account = small;
            small.acquire(cost(frame));
        } else if (!large.tryAcquire(cost(frame))) {
            refusals.incrementAndGet();
            return false;
        }
        push(new Received(from, frame, account));
        return true;
    }

    /** Returns how many frames have found no room. */
    public long refusals() {
        return refusals.get();
    }

    private static long cost(Bytes frame) {
        return (long) frame.length() + FRAME_COST_BYTES;
    }

    private void push(Item item) {
        do {
            item.next = newest;
        } while (!NEWEST.compareAndSet(this, item.next, item));
        if (isClosed) {
            discard(takeArrived());
        }
    }

    /** Returns the items that have arrived, the oldest first. */
    private @Nullable Item takeArrived() {
        Item oldest = null;
        Item item = NEWEST.getAndSet(this, null);
        while (item != null) {
            Item older = item.next;
            item.next = oldest;
            oldest = item;
            item = older;
        }
        return oldest;
    }

    /** Returns whether a run has taken all items that have arrived. Any thread. */
    boolean isDrained() {
        return newest == null;
    }

    boolean isEmpty() {
        return newest == null && left == null;
    }

    /** Returns the last item so far, for {@link #runUpTo}. */
    @Nullable
    Item last() {
        Item arrived = newest;
        return arrived != null ? arrived : lastLeft;
    }

    /** Runs the items up to this one, or a limited number. If one throws, the others stay for the next run. */
    @SuppressWarnings("ReferenceEquality") // finds the item, and its account
    void runUpTo(@Nullable Item last, Handler handler) throws Exception {
        if (last == null) {
            return;
        }
        Item next = takeArrived();
        if (lastLeft != null) {
            lastLeft.next = next;
            next = left;
        }
        long smallBytes = 0;
        long largeBytes = 0;
        try {
            Item item = null;
            for (int i = 0; i < INPUTS_PER_RUN && item != last && next != null; i++) {
                item = next;
                next = item.next;
                if (item instanceof Received received) {
                    smallBytes += received.account == small ? cost(received.frame) : 0;
                    largeBytes += received.account == large ? cost(received.frame) : 0;
                }
                item.run(handler);
            }
        } finally {
            keep(next);
            if (smallBytes > 0) {
                small.release(smallBytes);
            }
            if (largeBytes > 0) {
                large.release(largeBytes);
            }
        }
    }

    private void keep(@Nullable Item rest) {
        left = rest;
        Item end = rest;
        while (end != null && end.next != null) {
            end = end.next;
        }
        lastLeft = end;
    }

    /**
     * Takes memory for a request for a chunk of a snapshot, if there is room. Returns what releases it. One lane reads
     * these chunks, one at a time, so all waiting requests share the memory of the longest.
     */
    public synchronized Optional<Runnable> tryHoldChunk(int length) {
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
    public Runnable keepChunk(int length) {
        long bytes = (long) length + FRAME_COST_BYTES;
        chunks.acquire(bytes);
        return () -> chunks.release(bytes);
    }

    /** Discards all inputs, also later ones. */
    void close() {
        isClosed = true;
        discard(left);
        keep(null);
        discard(takeArrived());
        small.close();
        large.close();
        chunks.close();
        served.close();
    }

    private static void discard(@Nullable Item first) {
        for (Item item = first; item != null; item = item.next) {
            item.discard();
        }
    }
}
