// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.spi.MemoryBudget;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** Limits the bytes of the answers that wait for slow callbacks. The replica or client no longer counts them. Thread-safe. */
final class WaitingAnswers {
    /** A twelfth of the heap, which a node also has by default for the requests of its process. */
    private static final long BYTES_MAX = MemoryBudget.defaultBytes() / 4;

    private final CallbackLanes callbacks;
    private final AtomicLong bytes = new AtomicLong();

    WaitingAnswers(CallbackLanes callbacks) {
        this.callbacks = callbacks;
    }

    /** Returns a future for the application. It fails with {@code Overloaded} if there is no room for the answer. */
    <T> CompletableFuture<T> handOver(
            CompletableFuture<CoordinationReply> answered, Function<CoordinationReply, T> convert) {
        AtomicInteger held = new AtomicInteger();
        CompletableFuture<T> converted = answered.thenApply(reply -> {
            if (bytes.get() >= BYTES_MAX) {
                throw new ConsensusException.Overloaded(bytes
                        + " bytes of answers wait for slow callbacks; move their work to an executor of your own");
            }
            held.set(reply.getSerializedSize());
            bytes.addAndGet(held.get());
            return convert.apply(reply);
        });
        return callbacks.handOver(converted, () -> bytes.addAndGet(-held.get()));
    }
}
