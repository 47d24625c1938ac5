// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Limits the bytes of the answers that wait for callbacks. The replica or client no longer counts them.
 *
 * <p>An answer that finds no room is dropped, and its read is <em>postponed</em>: it is sent again when there is room for
 * that length. The thread that brings the answer cannot wait instead, because it also brings the renewals of the lease.
 *
 * <p>Thread-safe. Takes no lock, because virtual threads call it.
 */
final class WaitingAnswers {
    /** A twelfth of the heap, which a node also has by default for the requests of its process. */
    static final long BYTES_MAX = MemoryBudget.defaultBytes() / 4;

    /** The default timeout of a request. */
    private static final long WAIT_NANOS_MAX = Duration.ofSeconds(10).toNanos();

    private static final long CHECK_NANOS = Duration.ofMillis(100).toNanos();

    private final CallbackLanes callbacks;
    private final Host host;
    private final long bytesMax;
    private final AtomicLong bytes = new AtomicLong();
    private final Queue<Read<?>> postponed = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** The calls of {@link #proceed} that are not served yet. Only the first caller works. */
    private final AtomicInteger proceedCalls = new AtomicInteger();

    WaitingAnswers(CallbackLanes callbacks, Host host, long bytesMax) {
        this.callbacks = callbacks;
        this.host = host;
        this.bytesMax = bytesMax;
    }

    /** Sends a query, perhaps more than once, and returns a future for the application. */
    <T> CompletableFuture<T> read(
            Supplier<CompletableFuture<CoordinationReply>> query, Function<CoordinationReply, T> convert) {
        Read<T> read = new Read<>(query, convert);
        read.send();
        return callbacks.handOver(read.answered, () -> {
            read.hold(0);
            proceed();
        });
    }

    /** Sends the postponed reads that have room, and fails those that cannot wait any longer. */
    private void proceed() {
        if (postponed.isEmpty() || proceedCalls.getAndIncrement() > 0) {
            return;
        }
        for (int calls = 1; calls > 0; calls = proceedCalls.addAndGet(-calls)) {
            while (!postponed.isEmpty() && postponed.element().tryResume()) {
                postponed.remove();
            }
        }
    }

    /** The timer exists only while reads are postponed, because reads also work after the client has closed. */
    private void watch() {
        if (!postponed.isEmpty() && isWatched.compareAndSet(false, true)) {
            Host.Lane timer = host.lane("coordination-reads");
            timer.after(CHECK_NANOS, () -> {
                try (timer) {
                    isWatched.set(false);
                    proceed();
                    watch();
                }
            });
        }
    }

    /** One thread at a time uses it. */
    private final class Read<T> {
        private final Supplier<CompletableFuture<CoordinationReply>> query;
        private final Function<CoordinationReply, T> convert;
        private final CompletableFuture<T> answered = new CompletableFuture<>();
        private final long beganNanos = host.nanoTime();
        private int answerBytes;
        private int heldBytes;

        Read(Supplier<CompletableFuture<CoordinationReply>> query, Function<CoordinationReply, T> convert) {
            this.query = query;
            this.convert = convert;
        }

        void send() {
            var unused = query.get().thenAccept(this::receive).whenComplete((nothing, failure) -> {
                if (failure != null) {
                    answered.completeExceptionally(failure);
                }
            });
        }

        private void receive(CoordinationReply reply) {
            answerBytes = reply.getSerializedSize();
            if (answerBytes <= heldBytes || bytes.get() - heldBytes < bytesMax) {
                hold(answerBytes);
                answered.complete(convert.apply(reply));
            } else {
                hold(0);
                postponed.add(this);
                proceed();
                watch();
            }
        }

        void hold(int wanted) {
            bytes.addAndGet((long) wanted - heldBytes);
            heldBytes = wanted;
        }

        /** Returns false if the read stays postponed. */
        boolean tryResume() {
            if (bytes.get() < bytesMax) {
                hold(answerBytes);
                send();
            } else if (host.nanoTime() - beganNanos >= WAIT_NANOS_MAX
                    || callbacks.problem().isPresent()) {
                String reason = " bytes of answers wait for slow callbacks; move their work to an executor of your own";
                // Wrapped like each other failure of a read.
                answered.completeExceptionally(
                        new CompletionException(new ConsensusException.Overloaded(bytes + reason)));
            } else {
                return false;
            }
            return true;
        }
    }
}
