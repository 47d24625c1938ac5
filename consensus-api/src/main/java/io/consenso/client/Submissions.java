// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.internal.calls.CallbackExecutor;
import io.consenso.internal.calls.RenewalReserve;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.VirtualCallers;
import io.consenso.spi.BudgetCut;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests of the application, and passes them to the client lane. All requests that arrive before the lane
 * runs share one wake-up, and their commands share frames. Thread-safe.
 */
final class Submissions implements CallbackExecutor.Batch {
    /** Enough for a coordination client to acquire and release. */
    private static final int LIBRARY_RESERVE = 8;

    /** What the budget counts for a request besides its bytes. */
    private static final int REQUEST_COST_BYTES = 192;

    /** A client that holds less may use the part of a shared budget that long queues must leave. */
    private static final int SHORT_QUEUE_BYTES = 128 << 10;

    private final ClientOptions options;
    private final MemoryBudget budget;
    private final int requestBytesMax;
    private final Host host;
    private final Host.Lane lane;
    private final VirtualCallers virtualCallers;
    private final Runnable begin;

    // Guarded by this.
    private final MemoryBudget.Account memory;
    private final RenewalReserve renewals = new RenewalReserve();
    private List<Request<?>> waiting = new ArrayList<>();
    private int pending;
    private int pendingOfLibrary;
    private long pendingBytes;
    private boolean isLaneWoken;
    private boolean isClosed;

    /** The requests of this thread wait for the {@link #end} of its batch. */
    private @Nullable Thread collector;

    /** @param begin calls {@link #take} on the lane */
    Submissions(
            ClientOptions options,
            MemoryBudget budget,
            int requestBytesMax,
            Host host,
            Host.Lane lane,
            Callbacks callbacks,
            Runnable begin) {
        this.options = options;
        this.budget = budget;
        this.requestBytesMax = requestBytesMax;
        this.host = host;
        this.lane = lane;
        this.begin = begin;
        memory = budget.open(MemoryBudget.Use.LOCAL_REQUESTS);
        virtualCallers = new VirtualCallers(
                host, lane, callbacks, options.pendingMax(), options.pendingBytesMax(), Runnable::run);
    }

    static ConsensusException closed() {
        return new ConsensusException.Halted("this client is closed");
    }

    /** Takes the request, or fails its future at once. Returns whether it was taken. */
    boolean add(Request<?> request) {
        try {
            if (request.bytes > requestBytesMax) {
                throw new ConsensusException.TooLarge(
                        "a request of " + request.bytes + " bytes is longer than a frame");
            }
            if (virtualCallers.tryEnter(request.origin)) {
                admit(request);
            } else {
                virtualCallers.add(request.bytes, request.future, request.origin, () -> admit(request));
            }
            return true;
        } catch (ConsensusException refusal) {
            // The future has no callbacks yet.
            request.future.completeExceptionally(refusal);
            return false;
        }
    }

    private void admit(Request<?> request) {
        boolean mustWake;
        synchronized (this) {
            takeRoom(request);
            waiting.add(request);
            if (!request.isReleased) {
                request.holdsPlace = true;
                pending++;
                pendingOfLibrary += request.isOfLibrary() ? 1 : 0;
                pendingBytes += request.bytes;
            }
            mustWake = !Thread.currentThread().equals(collector) && needsWakeUp();
        }
        if (mustWake) {
            // On the calling thread, the lane would send each command of a loop in its own frame.
            lane.defer(begin);
        }
    }

    private void takeRoom(Request<?> request) {
        boolean isFull = pending >= options.pendingMax()
                || (pending > 0 && pendingBytes + request.bytes > options.pendingBytesMax());
        if (isClosed) {
            throw closed();
        } else if (request.isReleased
                || (!isFull && leavesRoomForOthers(request) && memory.tryAcquire(cost(request)))) {
            return;
        } else if (!tryReserve(request)) {
            throw new ConsensusException.Overloaded(
                    pending + " requests of " + pendingBytes + " bytes are unanswered in this client"
                            + (isFull ? "" : ", and the memory budget that all partitions share has no room for more"));
        }
        memory.acquire(cost(request));
    }

    /** The budget alone would let each partition without a leader take eight ninths of what is left. */
    private boolean leavesRoomForOthers(Request<?> request) {
        MemoryBudget.Use use = MemoryBudget.Use.LOCAL_REQUESTS;
        return memory.heldBytes() < SHORT_QUEUE_BYTES
                || budget.usedBytes(use) + cost(request) <= budget.bytesMax(use) * BudgetCut.QUEUE_PART;
    }

    private static long cost(Request<?> request) {
        return (long) request.bytes + REQUEST_COST_BYTES;
    }

    /** Replies that wait behind a callback keep their places. They must not stop the coordination client. */
    private boolean tryReserve(Request<?> request) {
        return (request.origin.hasReserve() && renewals.tryTake(request.future))
                || (request.isOfLibrary()
                        && pendingOfLibrary < pending
                        && pendingOfLibrary < Math.min(LIBRARY_RESERVE, options.pendingMax()));
    }

    /** Returns true once for the waiting requests. The caller must then wake the lane. */
    private synchronized boolean needsWakeUp() {
        boolean isNeeded = !isLaneWoken && !waiting.isEmpty();
        isLaneWoken |= isNeeded;
        return isNeeded;
    }

    @Override
    public synchronized void begin() {
        collector = Thread.currentThread();
    }

    /** Begins the collected requests, on the calling thread if the lane is idle. */
    @Override
    public void end() {
        boolean mustWake;
        synchronized (this) {
            collector = null;
            mustWake = needsWakeUp();
        }
        if (mustWake) {
            lane.execute(begin);
        }
    }

    /** Removes and returns the requests that have not begun, in the order of the calls. */
    synchronized List<Request<?>> take() {
        isLaneWoken = false;
        if (waiting.isEmpty()) {
            return List.of();
        }
        List<Request<?>> taken = waiting;
        waiting = new ArrayList<>(taken.size());
        return taken;
    }

    /** Makes room for another request, because the future is done. Any thread, also a virtual one. */
    void drop(Request<?> request) {
        if (!host.isCallerVirtual()) {
            release(request);
        } else if (!request.isReleased) {
            virtualCallers.runAfterRequests(request.future, () -> release(request));
        }
    }

    /** Makes room for another request. Calling it again has no effect. */
    synchronized void release(Request<?> request) {
        request.isReleased = true;
        if (request.holdsPlace) {
            request.holdsPlace = false;
            pending--;
            pendingOfLibrary -= request.isOfLibrary() ? 1 : 0;
            pendingBytes -= request.bytes;
            memory.release(cost(request));
        }
    }

    /** Refuses further requests. Returns false if it was closed before. */
    boolean close() {
        virtualCallers.submitWaiting();
        virtualCallers.close(closed());
        return tryClose();
    }

    private synchronized boolean tryClose() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        return wasOpen;
    }
}
