// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.RequestFuture;
import java.util.concurrent.CompletableFuture;

/** Who has made a request. The method that receives it calls {@link LibraryCalls#origin} once, and passes this on. */
public enum Origin {
    APPLICATION,

    /** The future has only callbacks of the library. */
    LIBRARY,

    /** A lease depends on this request of the library. */
    RENEWAL,

    /** A renewal that has passed through code of the application, which may add callbacks that block. */
    WRAPPED_RENEWAL;

    public boolean isRenewal() {
        return this == RENEWAL || this == WRAPPED_RENEWAL;
    }

    /** Returns whether the future can have callbacks of the application. */
    public boolean mayBlock() {
        return this == APPLICATION || this == WRAPPED_RENEWAL;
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
