// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.Bytes;
import io.consenso.internal.calls.WaitingReplies;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.CloseWait;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes the ended requests to the executor for callbacks, many at a time. The futures of the library itself complete on
 * another lane, which no callback blocks.
 *
 * <p>Replies can have any size, and the connection cannot wait for the callbacks, because it also carries renewals. So large
 * replies are dropped while those that wait fill a third of the heap.
 */
final class Completions {
    private final Callbacks callbacks;
    private final Submissions submissions;
    private final Host.Lane libraryLane;
    private final WaitingReplies memory;
    private final Surroundings surroundings = Surroundings.capture();
    private final Consumer<Request<?>> release = this::release;

    // Client lane only.
    private final List<Request<?>> finished = new ArrayList<>();
    private final List<Request<?>> finishedOfLibrary = new ArrayList<>();

    Completions(String name, Host host, Callbacks callbacks, Submissions submissions, AtomicLong sharedBytes) {
        this.callbacks = callbacks;
        this.submissions = submissions;
        libraryLane = host.lane(name + "-library");
        memory = new WaitingReplies(MemoryBudget.defaultBytes(), sharedBytes);
        callbacks.executor().batchWith(submissions);
    }

    /** Ends a request with a value, or with a failure if there is one. Takes effect at {@link #flush}. Client lane. */
    <T> void add(Request<T> request, @Nullable T value, @Nullable Throwable failure) {
        int bytes = value instanceof Bytes reply && !request.isOfLibrary() ? reply.length() : 0;
        if (bytes <= WaitingReplies.SMALL_BYTES || tryHold(request, bytes)) {
            request.setOutcome(value, failure, release);
        } else {
            String reason = memory.bytes() + " bytes of replies wait for slow callbacks in this client; "
                    + WaitingReplies.REMEDY;
            request.setOutcome(null, WaitingReplies.dropped(request.isCommand(), reason), release);
        }
        (request.isOfLibrary() ? finishedOfLibrary : finished).add(request);
    }

    private boolean tryHold(Request<?> request, int bytes) {
        if (!memory.hasRoom(0)) {
            return false;
        }
        request.replyBytes = bytes;
        memory.add(bytes);
        return true;
    }

    private void release(Request<?> request) {
        submissions.release(request);
        if (request.replyBytes > 0) {
            memory.add(-request.replyBytes);
            request.replyBytes = 0;
        }
    }

    /** Lets the futures of the ended requests complete. Client lane. */
    void flush() {
        if (!finishedOfLibrary.isEmpty()) {
            List<Request<?>> requests = List.copyOf(finishedOfLibrary);
            finishedOfLibrary.clear();
            libraryLane.execute(() -> requests.forEach(surroundings::run));
        }
        if (!finished.isEmpty()) {
            callbacks.executor().execute(finished);
            finished.clear();
        }
    }

    /**
     * Waits for the callbacks as long as time is left, but not for one that calls this method. The remaining futures keep
     * their deadlines. Call it after the client lane has ended.
     */
    void close(CloseWait wait) {
        wait.close(libraryLane);
        callbacks.close(wait);
    }
}
