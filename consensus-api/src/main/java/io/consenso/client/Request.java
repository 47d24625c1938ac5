// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A request of the application, from its submission until its future completes. */
abstract class Request<T> implements Surroundings.Action<RuntimeException> {
    final CompletableFuture<T> future = new CompletableFuture<>();
    final int bytes;

    /** Whether it no longer counts against the limits. Guarded by the {@link Submissions}. */
    boolean isReleased;

    private @Nullable T value;
    private @Nullable Throwable failure;

    Request(int bytes) {
        this(bytes, true);
    }

    /** @param isCounted whether it takes a place among the pending requests */
    Request(int bytes, boolean isCounted) {
        this.bytes = bytes;
        isReleased = !isCounted;
    }

    /** Begins the work. Client lane. */
    abstract void begin(long nowNanos);

    final void setOutcome(@Nullable T result, @Nullable Throwable thrown) {
        value = result;
        failure = thrown;
    }

    /** Completes the future with the outcome, which runs the callbacks of the application. */
    @Override
    public final void run() {
        if (failure == null) {
            future.complete(value);
        } else {
            future.completeExceptionally(failure);
        }
    }
}
