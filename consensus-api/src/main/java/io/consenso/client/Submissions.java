// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ConsensusException;
import io.consenso.spi.Host;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests of the application, and passes them to the client lane. All requests that arrive before the lane
 * runs share one wake-up, and their commands share frames. Thread-safe.
 */
final class Submissions {
    private final ClientOptions options;
    private final int requestBytesMax;
    private final Host.Lane lane;
    private final Runnable begin;

    // Guarded by this.
    private List<Request<?>> waiting = new ArrayList<>();
    private int pending;
    private long pendingBytes;
    private boolean isLaneWoken;
    private boolean isClosed;

    /** The requests of this thread wait until it calls {@link #wake}. */
    private @Nullable Thread collector;

    /** @param begin calls {@link #take} on the lane */
    Submissions(ClientOptions options, int requestBytesMax, Host.Lane lane, Runnable begin) {
        this.options = options;
        this.requestBytesMax = requestBytesMax;
        this.lane = lane;
        this.begin = begin;
    }

    static ConsensusException closed() {
        return new ConsensusException.Halted("this client is closed");
    }

    /** Accepts the request, or fails its future at once. Returns whether it was accepted. */
    boolean add(Request<?> request) {
        boolean mustWake;
        synchronized (this) {
            ConsensusException refusal = refusal(request);
            if (refusal != null) {
                // The future has no callbacks yet.
                request.future.completeExceptionally(refusal);
                return false;
            }
            waiting.add(request);
            if (!request.isReleased) {
                pending++;
                pendingBytes += request.bytes;
            }
            mustWake = !Thread.currentThread().equals(collector) && needsWakeUp();
        }
        if (mustWake) {
            // On the calling thread, the lane would send each command of a loop in its own frame.
            lane.defer(begin);
        }
        return true;
    }

    private @Nullable ConsensusException refusal(Request<?> request) {
        int bytes = request.bytes;
        if (isClosed) {
            return closed();
        } else if (request.isReleased) {
            return null;
        } else if (bytes > requestBytesMax) {
            return new ConsensusException.TooLarge("a request of " + bytes + " bytes is longer than a frame");
        } else if (pending >= options.pendingMax()
                || (pending > 0 && pendingBytes + bytes > options.pendingBytesMax())) {
            return new ConsensusException.Overloaded(
                    pending + " requests of " + pendingBytes + " bytes are unanswered in this client");
        }
        return null;
    }

    /** Returns true once for the waiting requests. The caller must then wake the lane. */
    private synchronized boolean needsWakeUp() {
        boolean isNeeded = !isLaneWoken && !waiting.isEmpty();
        isLaneWoken |= isNeeded;
        return isNeeded;
    }

    /** Lets the requests of this thread wait for {@link #wake}, or those of no thread. */
    synchronized void collectFrom(@Nullable Thread thread) {
        collector = thread;
    }

    /** Begins the collected requests, on the calling thread if the lane is idle. */
    void wake() {
        if (needsWakeUp()) {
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

    /** Makes room for another request. Calling it again has no effect. */
    synchronized void release(Request<?> request) {
        if (!request.isReleased) {
            request.isReleased = true;
            pending--;
            pendingBytes -= request.bytes;
        }
    }

    /** Refuses further requests. Returns false if it was closed before. */
    synchronized boolean close() {
        boolean wasOpen = !isClosed;
        isClosed = true;
        return wasOpen;
    }
}
