// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.Bytes;
import io.consenso.RequestFuture;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Marks requests whose futures have only callbacks of the library, which never block. Callbacks of the application that
 * block cause no refusal of them. A remote client also completes them in order on a lane of their own, so that no such
 * callback delays the renewal of a lease.
 */
public final class LibraryCalls {
    private static final ThreadLocal<@Nullable Boolean> IS_INSIDE = new ThreadLocal<>();
    private static final ThreadLocal<@Nullable Bytes> RENEWAL = new ThreadLocal<>();

    private LibraryCalls() {}

    /** Marks the request that the call makes on this thread. */
    public static <T> CompletableFuture<T> make(Supplier<CompletableFuture<T>> call) {
        IS_INSIDE.set(true);
        try {
            CompletableFuture<T> future = call.get();
            RequestFuture.markAsOfLibrary(future);
            return future;
        } finally {
            IS_INSIDE.remove();
        }
    }

    /** Does the same for a small request on which a lease depends. If a queue is full, it gets a {@link RenewalReserve}. */
    public static <T> CompletableFuture<T> renew(Bytes request, Function<Bytes, CompletableFuture<T>> call) {
        Bytes outer = RENEWAL.get();
        RENEWAL.set(request);
        try {
            return make(() -> call.apply(request));
        } finally {
            RENEWAL.set(outer);
        }
    }

    /** Returns a task that submits the renewal of the calling thread on another one. */
    public static Runnable carryRenewal(Runnable submission) {
        Bytes request = RENEWAL.get();
        return () -> {
            Bytes outer = RENEWAL.get();
            RENEWAL.set(request);
            try {
                submission.run();
            } finally {
                RENEWAL.set(outer);
            }
        };
    }

    /** Returns whether the calling thread is inside {@link #renew}. */
    public static boolean isRenewing() {
        return RENEWAL.get() != null;
    }

    /** Returns whether it renews with this very object. A replica may submit other commands inside that call. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isRenewal(Bytes request) {
        return RENEWAL.get() == request;
    }

    /** Returns whether the calling thread is inside {@link #make}. */
    public static boolean isInside() {
        return IS_INSIDE.get() != null;
    }
}
