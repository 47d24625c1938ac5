// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.RequestFuture;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Connects futures without wrapping their exceptions. */
final class Futures {
    private Futures() {}

    /** Completes the target like the source, and cancels the source if the target ends first. */
    static <T> void pass(CompletableFuture<T> source, CompletableFuture<T> target) {
        RequestFuture.whenDone(target, (_, _) -> RequestFuture.abandon(source));
        var _ = source.whenComplete((value, failure) -> complete(target, value, failure));
    }

    static <T> void complete(CompletableFuture<T> target, @Nullable T value, @Nullable Throwable failure) {
        if (failure == null) {
            target.complete(value);
        } else {
            target.completeExceptionally(failure);
        }
    }

    /** Returns the results in order, or the first failure, which cancels the others. */
    static <T> CompletableFuture<List<T>> all(List<CompletableFuture<T>> parts) {
        CompletableFuture<List<T>> all = new RequestFuture<>();
        AtomicInteger missing = new AtomicInteger(parts.size());
        RequestFuture.whenDone(all, (_, _) -> parts.forEach(RequestFuture::abandon));
        for (CompletableFuture<T> part : parts) {
            var _ = part.whenComplete((_, failure) -> {
                if (failure != null) {
                    all.completeExceptionally(failure);
                } else if (missing.decrementAndGet() == 0) {
                    all.complete(parts.stream().map(CompletableFuture::join).toList());
                }
            });
        }
        return all;
    }
}
