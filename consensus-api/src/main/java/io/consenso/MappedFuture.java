// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/** Converts the result of a request, and keeps the behaviour of its future. */
@Internal
public final class MappedFuture {
    private MappedFuture() {}

    /**
     * Returns a future with the converted result. Unlike that of {@code thenApply}, it fails without a wrapper around the
     * exception, and cancelling it cancels the request.
     */
    public static <A, B> CompletableFuture<B> of(
            CompletableFuture<A> request, Function<? super A, ? extends B> convert) {
        CompletableFuture<B> converted = new CompletableFuture<>();
        var unused = request.whenComplete((value, failure) -> {
            if (failure != null) {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                converted.completeExceptionally(isWrapped ? failure.getCause() : failure);
                return;
            }
            try {
                converted.complete(convert.apply(value));
            } catch (Throwable t) {
                converted.completeExceptionally(t);
            }
        });
        var unusedToo = converted.whenComplete((value, failure) -> {
            if (!request.isDone()) {
                request.cancel(false);
            }
        });
        return converted;
    }
}
