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
    /** Set during a call: whether its future has only callbacks of the library. */
    private static final ThreadLocal<@Nullable Boolean> IS_DIRECT = new ThreadLocal<>();

    private static final ThreadLocal<@Nullable Bytes> RENEWAL = new ThreadLocal<>();

    private LibraryCalls() {}

    /** Marks the request that the call makes on this thread. */
    public static <T> CompletableFuture<T> make(Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> future = inside(true, call);
        RequestFuture.markAsOfLibrary(future);
        return future;
    }

    private static <T> CompletableFuture<T> inside(boolean isDirect, Supplier<CompletableFuture<T>> call) {
        IS_DIRECT.set(isDirect);
        try {
            return call.get();
        } finally {
            IS_DIRECT.remove();
        }
    }

    /**
     * Does the same for a small request on which a lease depends. If a queue is full, it gets a {@link RenewalReserve}. The
     * query of a remote client also passes the other queries on the replica.
     */
    public static <T> CompletableFuture<T> renew(Bytes request, Function<Bytes, CompletableFuture<T>> call) {
        return renewing(request, () -> make(() -> call.apply(request)));
    }

    /**
     * Renews through code of the application, which may add callbacks that block. The request is admitted as with {@link
     * #renew}, but a replica does not complete it on the apply lane.
     */
    public static <T> CompletableFuture<T> renewIndirectly(Bytes request, Function<Bytes, CompletableFuture<T>> call) {
        return renewing(request, () -> inside(false, () -> call.apply(request)));
    }

    private static <T> CompletableFuture<T> renewing(Bytes request, Supplier<CompletableFuture<T>> call) {
        Bytes outer = RENEWAL.get();
        RENEWAL.set(request);
        try {
            return call.get();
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

    /** Returns whether the calling thread is inside {@link #renew} or {@link #renewIndirectly}. */
    public static boolean isRenewing() {
        return RENEWAL.get() != null;
    }

    /** Returns whether it renews with this very object. A replica may submit other commands inside that call. */
    @SuppressWarnings("ReferenceEquality")
    public static boolean isRenewal(Bytes request) {
        return RENEWAL.get() == request;
    }

    /** Returns whether the calling thread is inside {@link #make} or {@link #renewIndirectly}. */
    public static boolean isInside() {
        return IS_DIRECT.get() != null;
    }

    /** Returns whether the calling thread is inside {@link #make}. */
    public static boolean isDirect() {
        return Boolean.TRUE.equals(IS_DIRECT.get());
    }
}
