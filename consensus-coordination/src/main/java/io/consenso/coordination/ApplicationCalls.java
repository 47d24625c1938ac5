// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination;

import io.consenso.ForeignText;
import io.consenso.Internal;
import io.consenso.spi.Surroundings;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Calls listeners and completes futures, so that what one of them throws or leaves on the thread reaches no other.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ApplicationCalls {
    private static final Logger LOG = ForeignText.logger(ApplicationCalls.class);

    private ApplicationCalls() {}

    /** Calls a listener. Logs any exception, checked or not. */
    public static void tell(Runnable listener) {
        try {
            Surroundings.isolate(listener::run);
        } catch (Exception e) {
            LOG.warn("a listener threw", e);
        }
    }

    /** Calls each listener like {@link #tell}. */
    public static <L> void tellAll(Iterable<L> listeners, Consumer<L> event) {
        listeners.forEach(listener -> tell(() -> event.accept(listener)));
    }

    /** Completes the future. Returns false if it was complete before. */
    public static <T> boolean complete(CompletableFuture<T> future, T value) {
        return Surroundings.capture().call(() -> future.complete(value));
    }

    /** Completes a future without a value. */
    public static void complete(CompletableFuture<Void> future) {
        Surroundings.isolate(() -> future.complete(null));
    }

    /** Fails the future. */
    public static void fail(CompletableFuture<?> future, Throwable failure) {
        Surroundings.isolate(() -> future.completeExceptionally(failure));
    }
}
