// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Bytes;
import io.consenso.ConsensusException.Rejected;
import java.util.concurrent.CompletableFuture;

/**
 * The outcome of a command, equal on all replicas.
 *
 * @param bytes the state machine's reply, or a description of the exception that it threw
 * @param isRejection whether the state machine threw an exception
 */
record Reply(Bytes bytes, boolean isRejection) {
    static Reply of(Bytes bytes) {
        return new Reply(bytes, false);
    }

    static Reply rejection(Bytes description) {
        return new Reply(description, true);
    }

    static Reply rejection(Exception thrown) {
        return rejection(describe(thrown));
    }

    /** Returns the description of an exception that is stored in entries and snapshots. */
    static Bytes describe(Exception thrown) {
        RuntimeException unchecked = thrown instanceof RuntimeException same
                ? same
                : new Rejected(thrown.getClass().getName() + ": " + thrown.getMessage());
        return Bytes.ofUtf8(String.valueOf(Rejected.by(unchecked).getMessage()));
    }

    void complete(CompletableFuture<Bytes> future) {
        if (isRejection) {
            future.completeExceptionally(new Rejected(bytes.toUtf8()));
        } else {
            future.complete(bytes);
        }
    }
}
