// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.RequestFuture;
import java.util.concurrent.CompletableFuture;

/** Who has made a request. The method that receives it calls {@link LibraryCalls#originOf} once, and passes this on. */
public enum Origin {
    APPLICATION,

    /** The future has only callbacks of the library. */
    LIBRARY,

    /** A lease depends on this request of the library. */
    RENEWAL,

    /** A renewal that has passed through code of the application, which may add callbacks that block. */
    WRAPPED_RENEWAL,

    /** Another request that such code makes during a renewal. The renewal may depend on it. */
    BESIDE_RENEWAL;

    /** Returns whether the request may take a place of the {@link RenewalReserve} if its queue is full. */
    public boolean hasReserve() {
        return isRenewal() || this == BESIDE_RENEWAL;
    }

    /** Returns whether the request passes others that must wait. */
    public boolean isRenewal() {
        return this == RENEWAL || this == WRAPPED_RENEWAL;
    }

    /** Returns whether the future can have callbacks of the application. */
    public boolean mayBlock() {
        return this != LIBRARY && this != RENEWAL;
    }

    /** Returns the future for a request. */
    public <T> CompletableFuture<T> newFuture() {
        CompletableFuture<T> future = new RequestFuture<>();
        if (!mayBlock()) {
            RequestFuture.markAsOfLibrary(future);
        }
        return future;
    }
}
