// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.Bytes;
import io.consenso.ConsensusException.Rejected;
import java.util.concurrent.CompletableFuture;

/**
 * The outcome of a command, equal on all replicas.
 *
 * @param bytes the state machine's reply, or a description of the exception that it threw
 * @param isRejection whether the state machine threw an exception
 */
public record Reply(Bytes bytes, boolean isRejection) {
    /** Replies are passed on as soon as they take this much memory. */
    public static final long HELD_BYTES_MAX = 1 << 20;

    private static final int OVERHEAD_BYTES = 80;

    public static Reply of(Bytes bytes) {
        return new Reply(bytes, false);
    }

    public static Reply rejection(Bytes description) {
        return new Reply(description, true);
    }

    public static Reply rejection(Exception thrown) {
        return rejection(describe(thrown));
    }

    /** Returns the description of an exception that is stored in entries and snapshots. */
    public static Bytes describe(Exception thrown) {
        return Bytes.ofUtf8(String.valueOf(Rejected.by(thrown).getMessage()));
    }

    /** Returns the approximate memory of this reply and its objects. */
    public long heapBytes() {
        return heapBytes(bytes.length());
    }

    static long heapBytes(int length) {
        return (long) length + OVERHEAD_BYTES;
    }

    void complete(CompletableFuture<Bytes> future) {
        if (isRejection) {
            future.completeExceptionally(new Rejected(bytes.toUtf8()));
        } else {
            future.complete(bytes);
        }
    }
}
