// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.coordination.service.proto.CoordinationReply;
import io.consenso.internal.calls.WaitingReplies;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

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

    /** How late a postponed read may fail. */
    private static final long CHECK_NANOS = Duration.ofMillis(25).toNanos();

    private final CallbackLanes callbacks;
    private final Host host;
    private final long bytesMax;
    private final long timeoutNanos;
    private final WaitingReplies memory;
    private final AtomicLong reads = new AtomicLong();

    /** In the order of their deadlines. */
    private final NavigableSet<Read<?>> postponed =
            new ConcurrentSkipListSet<>(Comparator.comparingLong((Read<?> read) -> read.number));

    private final AtomicBoolean isWatched = new AtomicBoolean();

    /** The calls of {@link #proceed} that are not served yet. Only the first caller works. */
    private final AtomicInteger proceedCalls = new AtomicInteger();

    /** @param timeout how long a read may take, however often it is sent */
    WaitingAnswers(CallbackLanes callbacks, Host host, long bytesMax, Duration timeout) {
        this.callbacks = callbacks;
        this.host = host;
        this.bytesMax = bytesMax;
        memory = new WaitingReplies(bytesMax);
        timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    }

    /** Sends a query, perhaps more than once, and returns a future for the application. */
    <T> CompletableFuture<T> read(
            Function<ReadMode, CompletableFuture<CoordinationReply>> query, Function<CoordinationReply, T> convert) {
        Read<T> read = new Read<>(query, convert);
        read.send(ReadMode.LINEARIZABLE);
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
            boolean hasResumed = true;
            while (hasResumed && !postponed.isEmpty()) {
                hasResumed = postponed.first().tryResume();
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
        private final Function<ReadMode, CompletableFuture<CoordinationReply>> query;
        private final Function<CoordinationReply, T> convert;
        private final CompletableFuture<T> answered = new CompletableFuture<>();
        private final long number = reads.incrementAndGet();
        private final long beganNanos = host.nanoTime();
        private int answerBytes;
        private int heldBytes;

        Read(Function<ReadMode, CompletableFuture<CoordinationReply>> query, Function<CoordinationReply, T> convert) {
            this.query = query;
            this.convert = convert;
        }

        void send(ReadMode mode) {
            // With little time left, even a healthy leader cannot confirm the query.
            boolean isShortOfTime = mode.timeout()
                    .filter(left -> left.toNanos() < timeoutNanos / 2)
                    .isPresent();
            var _ = query.apply(mode).thenAccept(this::receive).whenComplete((_, failure) -> {
                if (failure == null) {
                    return;
                }
                if (isShortOfTime && failure.getCause() instanceof ConsensusException.NotLeader) {
                    failForLackOfRoom();
                } else {
                    answered.completeExceptionally(failure);
                }
            });
        }

        private void receive(CoordinationReply reply) {
            answerBytes = reply.getSerializedSize();
            if (answerBytes <= heldBytes || memory.hasRoom(heldBytes)) {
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
            memory.add((long) wanted - heldBytes);
            heldBytes = wanted;
        }

        /** Returns false if the read stays postponed. */
        boolean tryResume() {
            long leftNanos = timeoutNanos - (host.nanoTime() - beganNanos);
            if (leftNanos > 0 && memory.hasRoom(0)) {
                postponed.remove(this);
                hold(answerBytes);
                send(ReadMode.LINEARIZABLE.withTimeout(Duration.ofNanos(leftNanos)));
            } else if (leftNanos <= 0 || callbacks.problem().isPresent()) {
                postponed.remove(this);
                failForLackOfRoom();
            } else {
                return false;
            }
            return true;
        }

        private void failForLackOfRoom() {
            String reason = "the read found no room in time, because up to " + bytesMax
                    + " bytes of answers wait for slow callbacks; " + WaitingReplies.REMEDY;
            // Wrapped like each other failure of a read.
            answered.completeExceptionally(new CompletionException(new ConsensusException.Overloaded(reason)));
        }
    }
}
