// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** The request of a closing replica for one more snapshot. It either begins or is withdrawn. Thread-safe. */
public final class LastSnapshot {
    private final AtomicBoolean isOpen = new AtomicBoolean(true);
    private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

    /** Returns whether the snapshot has neither begun nor been withdrawn. */
    public boolean isOpen() {
        return isOpen.get();
    }

    /** Returns true only for the first call. The caller then begins the snapshot, or has withdrawn the request. */
    public boolean tryClaim() {
        return isOpen.getAndSet(false);
    }

    /** Reports that the snapshot is stored, has failed or is not taken. */
    public void end() {
        isOpen.set(false);
        ended.complete(true);
    }

    public CompletableFuture<?> ended() {
        return ended;
    }
}
