// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import io.consenso.coordination.mutex.MutexGrant;
import io.consenso.coordination.mutex.ReplicatedMutex;
import io.consenso.coordination.service.Grant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A grant that a user has: a {@link Grant}, or the {@link MutexGrant} of a {@link ReplicatedMutex}.
 *
 * @param token the fencing token
 * @param holding whether the grant is still valid
 * @param lost completes when the grant is lost; empty for a mutex, which does not report this
 * @param releasing releases the grant
 * @param released completes when the user releases the grant
 */
record HeldGrant(
        long token,
        BooleanSupplier holding,
        Optional<CompletableFuture<Void>> lost,
        Supplier<CompletableFuture<Void>> releasing,
        CompletableFuture<Void> released) {
    static HeldGrant of(Grant hold) {
        return new HeldGrant(
                hold.token(), hold::isHeld, Optional.of(hold.lost()), hold::release, new CompletableFuture<>());
    }

    static HeldGrant of(ReplicatedMutex mutex, MutexGrant grant) {
        return new HeldGrant(
                grant.token(),
                () -> mutex.isHeld(grant),
                Optional.empty(),
                () -> mutex.release(grant),
                new CompletableFuture<>());
    }

    boolean isHeld() {
        return holding.getAsBoolean();
    }

    CompletableFuture<Void> release() {
        released.complete(null);
        return releasing.get();
    }
}
