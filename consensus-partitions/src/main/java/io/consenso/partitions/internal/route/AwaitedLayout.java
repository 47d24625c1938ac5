// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.route;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.RequestFuture;
import io.consenso.client.ClientOptions;
import io.consenso.internal.advice.Silence;
import io.consenso.internal.calls.WaitedTime;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Lanes;
import io.consenso.partitions.internal.base.Layouts;
import io.consenso.partitions.proto.Located;
import io.consenso.spi.BudgetCut;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;

/** Holds the calls of a remote client, in order, until a node has told the number of partitions. Thread-safe. */
final class AwaitedLayout {
    /** The objects of a waiting call, with its future and its task. */
    private static final int CALL_COST_BYTES = 256;

    private final Channel channel;
    private final Locator locator;
    private final Host host;
    private final ClientOptions options;
    private final MemoryBudget budget;
    private final Executor callbacks;
    private final Queue<Call<?>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger calls = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    private volatile int count;
    private volatile boolean isClosed;
    private volatile boolean isUnused;

    // Lane only.
    private boolean isAsking;

    /** Empty until a node answers or refuses the connection. */
    private String blocker = "";

    private final class Call<T> {
        private final CompletableFuture<T> future = new RequestFuture<>();
        private final AtomicBoolean isTaken = new AtomicBoolean();
        private final IntFunction<CompletableFuture<T>> submit;
        private final int size;
        private final long timeoutNanos;
        private final long beganNanos = host.nanoTime();

        Call(int size, long timeoutNanos, IntFunction<CompletableFuture<T>> submit) {
            this.size = size;
            this.timeoutNanos = timeoutNanos;
            this.submit = submit;
        }

        private boolean tryTake() {
            if (isTaken.getAndSet(true)) {
                return false;
            }
            calls.decrementAndGet();
            bytes.addAndGet(-size);
            return true;
        }

        void begin() {
            if (tryTake()) {
                CompletableFuture<T> submitted =
                        WaitedTime.deduct(host.nanoTime() - beganNanos, () -> submit(submit, count));
                // The callbacks of the application must not run on the lane of the channel.
                callbacks.execute(() -> Futures.pass(submitted, future));
            }
        }

        void fail(ConsensusException failure) {
            if (tryTake()) {
                future.completeExceptionally(failure);
            }
        }
    }

    /** @param count 0 if it is unknown */
    AwaitedLayout(
            int count,
            Channel channel,
            Locator locator,
            Host host,
            ClientOptions options,
            MemoryBudget budget,
            Executor callbacks) {
        this.count = count;
        this.channel = channel;
        this.locator = locator;
        this.host = host;
        this.options = options;
        this.budget = budget;
        this.callbacks = callbacks;
    }

    /** Keeps no number until the first call, because the partitions may be founded again with another one. */
    void ignoreUntilCalled() {
        isUnused = true;
    }

    /** Returns the number of partitions, or 0 if it is unknown. */
    int count() {
        return count;
    }

    /** Gives the number of partitions to the function, at once if it is known and no earlier call waits. */
    <T> CompletableFuture<T> call(int size, Duration timeout, IntFunction<CompletableFuture<T>> submit) {
        int known = count;
        if (known != 0 && waiting.isEmpty()) {
            return submit(submit, known);
        }
        Surroundings.requireStack();
        Call<T> call = new Call<>(size, TimeUnit.NANOSECONDS.convert(timeout), submit);
        long bytesBefore = bytes.getAndAdd(size);
        if (!hasRoom(calls.incrementAndGet(), bytesBefore)) {
            call.fail(new ConsensusException.Overloaded("too many requests wait until this client has reached a node"));
            return call.future;
        }
        waiting.add(call);
        if (isClosed) {
            close();
        }
        channel.lane().defer(() -> Lanes.runLogged(this::proceed));
        return call.future;
    }

    /** The calls may be for many partitions, so the default limits of one partition do not cut them. */
    private boolean hasRoom(int callCount, long bytesBefore) {
        if (callCount <= options.pendingMax() && bytesBefore <= options.pendingBytesMax()) {
            return true;
        }
        ClientOptions defaults = ClientOptions.defaults();
        MemoryBudget.Use use = MemoryBudget.Use.LOCAL_REQUESTS;
        long heldBytes = budget.usedBytes(use) + bytesBefore + (long) callCount * CALL_COST_BYTES;
        return options.pendingMax() == defaults.pendingMax()
                && options.pendingBytesMax() == defaults.pendingBytesMax()
                && heldBytes <= budget.bytesMax(use) * BudgetCut.QUEUE_PART;
    }

    private static <T> CompletableFuture<T> submit(IntFunction<CompletableFuture<T>> submit, int count) {
        try {
            return submit.apply(count);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void proceed() {
        // A call leaves the queue only after it has begun, so that no later one overtakes it.
        for (Call<?> call = waiting.peek(); call != null && count != 0; call = waiting.peek()) {
            call.begin();
            waiting.remove(call);
        }
        if (!isAsking && count == 0 && !waiting.isEmpty()) {
            isAsking = true;
            isUnused = false;
            channel.lane().after(Locator.RETRY_NANOS / 4, () -> Lanes.runLogged(this::expire));
            locator.askAllForLayout();
        }
    }

    private void expire() {
        isAsking = false;
        long nowNanos = host.nanoTime();
        String reason = "cannot use the partitions '" + channel.names().set() + "': "
                + (blocker.isEmpty()
                        ? "no node answers; "
                                + Silence.explain(
                                        channel.transport(),
                                        channel.transport().peers(),
                                        "check the addresses, the name, TLS and servesClients")
                        : blocker);
        for (Iterator<Call<?>> all = waiting.iterator(); all.hasNext(); ) {
            Call<?> call = all.next();
            if (nowNanos - call.beganNanos >= call.timeoutNanos) {
                all.remove();
                callbacks.execute(() -> call.fail(new ConsensusException.NotLeader(reason, Optional.empty())));
            }
        }
        proceed();
    }

    void onLocated(Located answer) {
        if (count != 0 || isUnused) {
            return;
        } else if (!answer.hasLayout()) {
            blocker = "they are not founded yet; see the health of the nodes";
        } else if (!answer.getLayout().getHash().equals(Layouts.HASH)) {
            blocker = "they divide the keys by "
                    + ForeignText.quoted(answer.getLayout().getHash()) + "; upgrade this client";
        } else {
            count = Layouts.requireCount(answer.getLayout().getCount());
            proceed();
        }
    }

    void onRefusal(String reason) {
        blocker = "cannot connect: " + ForeignText.line(reason);
    }

    void close() {
        isClosed = true;
        for (Call<?> call = waiting.poll(); call != null; call = waiting.poll()) {
            call.fail(Router.closed());
        }
    }
}
