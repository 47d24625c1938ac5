// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The places of a full queue for {@linkplain LibraryCalls#renew renewals}. They are small, so only their number is limited.
 * The lock of the queue guards it.
 */
public final class RenewalReserve {
    /** A coordination client needs up to five, and a lock of ShedLock one for each extension without a reply. */
    public static final int PLACES = 64;

    private final List<CompletableFuture<?>> holders = new ArrayList<>(0);

    /** Takes a place until the future is done. Returns false if none is free. */
    public boolean tryTake(CompletableFuture<?> future) {
        holders.removeIf(CompletableFuture::isDone);
        return holders.size() < PLACES && holders.add(future);
    }
}
