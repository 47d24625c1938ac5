// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import io.consenso.internal.race.Racy;
import io.consenso.internal.stack.StackProbe;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The future of a request, which notes whether the application has added a callback. A future without one can complete
 * while all threads for callbacks block. A thread that waits in {@code get} or {@code join} is no callback.
 *
 * <p>The note is only a hint: it misses a callback that is being added, and those of combinations such as {@code allOf}.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public class RequestFuture<T> extends CompletableFuture<T> {
    @Racy("it is only a hint")
    private boolean hasCallbacks;

    /** The thread that adds a callback of the library now. */
    @Racy("a thread only asks whether it finds itself")
    private @Nullable Thread ownCallbackAdder;

    private volatile boolean isOfLibrary;

    public RequestFuture() {}

    /** Returns whether completing the future probably runs code of the application. */
    public static boolean mayBlock(CompletableFuture<?> future) {
        return future instanceof RequestFuture<?> request
                ? request.hasCallbacks && !request.isOfLibrary
                : future.getNumberOfDependents() > 0;
    }

    /** Declares that no callback of this future blocks. */
    public static void markAsOfLibrary(CompletableFuture<?> future) {
        if (future instanceof RequestFuture<?> request) {
            request.isOfLibrary = true;
        }
    }

    /** Returns whether {@link #markAsOfLibrary} was called. */
    public static boolean isOfLibrary(CompletableFuture<?> future) {
        return future instanceof RequestFuture<?> request && request.isOfLibrary;
    }

    /** Adds a callback of the library, which never blocks. */
    public static <T> void whenDone(CompletableFuture<T> future, BiConsumer<? super T, ? super Throwable> action) {
        if (future instanceof RequestFuture<?> request) {
            request.ownCallbackAdder = Thread.currentThread();
            var _ = future.whenComplete(action);
            request.ownCallbackAdder = null;
        } else {
            var _ = future.whenComplete(action);
        }
    }

    /** Cancels a future as part of another cancellation. Unlike {@link #cancel}, it does not check the stack first. */
    public static void abandon(CompletableFuture<?> future) {
        if (future instanceof RequestFuture<?> request) {
            request.cancelUnchecked();
        } else {
            future.cancel(false);
        }
    }

    /** The callbacks of the library release the request, and the future would swallow an overflow in them. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        if (!isDone()) {
            StackProbe.CALL.require();
        }
        return super.cancel(mayInterruptIfRunning);
    }

    private void cancelUnchecked() {
        super.cancel(false);
    }

    /** Each method that adds a callback calls this one. */
    @Override
    public final <U> CompletableFuture<U> newIncompleteFuture() {
        if (!Thread.currentThread().equals(ownCallbackAdder)) {
            noteCallback();
        }
        return new CompletableFuture<>();
    }

    void noteCallback() {
        hasCallbacks = true;
    }
}
