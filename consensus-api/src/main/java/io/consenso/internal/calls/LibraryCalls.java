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
    /** A call may pass through a wrapper of the application, so its origin cannot be an argument. */
    private static final ScopedValue<Call> CALL = ScopedValue.newInstance();

    /** @param renewal the request on which the lease depends, if the origin is a renewal */
    private record Call(Origin origin, @Nullable Bytes renewal) {}

    private LibraryCalls() {}

    /** Returns the origin of a request that this thread makes now. A call without bytes passes null. */
    @SuppressWarnings("ReferenceEquality") // another request may have the same bytes as the renewal
    public static Origin originOf(@Nullable Bytes request) {
        if (!CALL.isBound()) {
            return Origin.APPLICATION;
        }
        Call call = CALL.get();
        return call.renewal() == null || call.renewal() == request ? call.origin() : Origin.BESIDE_RENEWAL;
    }

    /** Marks the request that the call makes on this thread. */
    public static <T> CompletableFuture<T> make(Supplier<CompletableFuture<T>> call) {
        Bytes renewal = CALL.isBound() ? CALL.get().renewal() : null;
        return inside(renewal == null ? Origin.LIBRARY : Origin.RENEWAL, renewal, call);
    }

    /**
     * Does the same for a small request on which a lease depends. If a queue is full, it gets a {@link RenewalReserve}. The
     * query of a remote client also passes the other queries on the replica.
     */
    public static <T> CompletableFuture<T> renew(Bytes request, Function<Bytes, CompletableFuture<T>> call) {
        return inside(Origin.RENEWAL, request, () -> call.apply(request));
    }

    /**
     * Renews through code of the application, which may add callbacks that block. The request is admitted as with {@link
     * #renew}, but a replica does not complete it on the apply lane.
     */
    public static <T> CompletableFuture<T> renewIndirectly(Bytes request, Function<Bytes, CompletableFuture<T>> call) {
        return inside(Origin.WRAPPED_RENEWAL, request, () -> call.apply(request));
    }

    private static <T> CompletableFuture<T> inside(
            Origin origin, @Nullable Bytes renewal, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<T> future =
                ScopedValue.where(CALL, new Call(origin, renewal)).call(call::get);
        if (!origin.mayBlock()) {
            // The caller may get a future that is derived from that of the request.
            RequestFuture.markAsOfLibrary(future);
        }
        return future;
    }
}
