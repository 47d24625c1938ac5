// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Converts the result of a request, and keeps the behaviour of its future.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class MappedFuture {
    private MappedFuture() {}

    /**
     * Returns a future with the converted result. Unlike that of {@code thenApply}, it fails without a wrapper around the
     * exception, and cancelling it cancels the request.
     */
    public static <A, B> CompletableFuture<B> of(
            CompletableFuture<A> request, Function<? super A, ? extends B> convert) {
        return of(request, convert, _ -> {});
    }

    /** Also passes the failure of the request, or null, to an action that runs before all callbacks and must not throw. */
    public static <A, B> CompletableFuture<B> of(
            CompletableFuture<A> request,
            Function<? super A, ? extends B> convert,
            Consumer<@Nullable Throwable> first) {
        Converted<B> converted = new Converted<>();
        RequestFuture.whenDone(request, (value, failure) -> {
            if (failure != null) {
                boolean isWrapped = failure instanceof CompletionException && failure.getCause() != null;
                Throwable cause = isWrapped ? failure.getCause() : failure;
                first.accept(cause);
                converted.completeExceptionally(cause);
                return;
            }
            first.accept(null);
            try {
                converted.complete(convert.apply(value));
            } catch (Throwable t) {
                converted.completeExceptionally(t);
            }
        });
        converted.follow(request);
        return converted;
    }

    /** Its callbacks count as those of the request. It is its own first callback, which saves an object. */
    private static final class Converted<B> extends RequestFuture<B> implements BiConsumer<B, Throwable> {
        /** Null once this future is done, so that it does not keep the raw reply in memory. */
        private volatile @Nullable CompletableFuture<?> request;

        void follow(CompletableFuture<?> source) {
            request = source;
            whenDone(this, this);
        }

        @Override
        void noteCallback() {
            super.noteCallback();
            if (request instanceof RequestFuture<?> source) {
                source.noteCallback();
            }
        }

        @Override
        public void accept(@Nullable B value, @Nullable Throwable failure) {
            CompletableFuture<?> source = request;
            request = null;
            if (source != null && !source.isDone()) {
                RequestFuture.abandon(source);
            }
        }
    }
}
