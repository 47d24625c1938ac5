// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.ForeignText;
import io.consenso.internal.calls.Callback;
import io.consenso.internal.calls.Origin;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A request of the application, from its submission until its future completes. */
abstract class Request<T> extends Callback {
    private static final Logger LOG = ForeignText.logger(Client.class);

    final Origin origin;
    final CompletableFuture<T> future;
    final int bytes;
    final long deadlineNanos;

    // Guarded by the Submissions.
    boolean holdsPlace;

    /** Whether it needs no place among the pending requests, or none any more. It never becomes false again. */
    boolean isReleased;

    /** What its reply takes of the room for replies that wait. Set before the request is passed to another lane. */
    int replyBytes;

    private @Nullable T value;
    private @Nullable Throwable failure;
    private Consumer<Request<?>> release = _ -> {};

    /** @param isCounted whether it takes a place among the pending requests */
    Request(Origin origin, int bytes, boolean isCounted, long deadlineNanos) {
        this.origin = origin;
        future = origin.newFuture();
        this.bytes = bytes;
        this.deadlineNanos = deadlineNanos;
        isReleased = !isCounted;
    }

    /** Begins the work. Client lane. */
    abstract void begin(long nowNanos);

    final boolean isOfLibrary() {
        return origin != Origin.APPLICATION;
    }

    boolean isCommand() {
        return false;
    }

    @Override
    protected final CompletableFuture<T> target() {
        return future;
    }

    @Override
    protected final boolean isDue(long nowNanos) {
        return deadlineNanos - nowNanos <= 0;
    }

    /** Sets the outcome, and the action that frees the place of the request and the memory of its reply. */
    final void setOutcome(@Nullable T result, @Nullable Throwable thrown, Consumer<Request<?>> releasing) {
        release = releasing;
        value = result;
        failure = thrown;
    }

    /** Completes the future with the outcome, which runs the callbacks of the application. */
    @Override
    public final void run() {
        try {
            // First, so that a callback finds room for the next request.
            release.accept(this);
            if (failure == null) {
                future.complete(value);
            } else {
                future.completeExceptionally(failure);
            }
        } catch (Throwable t) {
            // A future keeps what its callbacks throw, so memory or stack has run out. The others must still complete.
            LOG.error("a future of a client could not be completed", t);
        }
    }
}
