// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.mutex;

import io.consenso.coordination.Member;
import io.consenso.coordination.ProcessRunner;
import io.consenso.coordination.internal.CallbackLanes;
import io.consenso.engine.EngineFactory;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * A mutex that runs the process of a message-passing algorithm. A subclass supplies the process and the codec.
 *
 * @param <M> the messages of the algorithm
 */
abstract class MessagePassingMutex<M> implements ExpiringMutex {
    // Ten years. Added to a time of the clock, this does not overflow.
    private static final Duration DEADLINE_MAX = Duration.ofDays(3_650);

    private final Member member;
    private final CallbackLanes callbacks;
    private final PendingGrants pending;
    private final AtomicLong numbers;
    private final ProcessRunner<M, MutexProcess<M>> runner;

    /** Creates the process and starts it. */
    MessagePassingMutex(
            Member member, EngineFactory.Codec<M> codec, Function<MutexObserver, MutexProcess<M>> newProcess) {
        this.member = member;
        callbacks = new CallbackLanes(member.group() + "/" + member.self(), member.host());
        pending = new PendingGrants(callbacks, this::releaseUnwanted);
        // Random, so that a member that restarts does not use the numbers of its earlier requests again.
        numbers = new AtomicLong(member.host().random().nextLong());
        runner = ProcessRunner.start(member, newProcess.apply(pending), codec, pending::end);
    }

    @Override
    public final CompletableFuture<MutexGrant> acquire(String resource, Duration deadline) {
        if (resource.isEmpty() || deadline.isNegative()) {
            throw new IllegalArgumentException("the resource needs a name, and the deadline must not be negative");
        }
        long waitNanos = (deadline.compareTo(DEADLINE_MAX) < 0 ? deadline : DEADLINE_MAX).toNanos();
        Request request =
                new Request(numbers.getAndIncrement(), resource, member.host().nanoTime() + waitNanos);
        CompletableFuture<MutexGrant> future = pending.await(request.number());
        runner.call((process, now) -> process.acquire(now, request));
        return future;
    }

    @Override
    public final CompletableFuture<Void> release(MutexGrant grant) {
        pending.forget(grant);
        CompletableFuture<Void> sent = new CompletableFuture<>();
        long number = pending.awaitRelease(sent);
        runner.call((process, now) -> process.release(now, grant));
        // The messages of a call are sent when it returns, so the release is complete in the next call.
        runner.call((_, _) -> {
            pending.released(number);
            return List.of();
        });
        return callbacks.handOver(sent);
    }

    private void releaseUnwanted(MutexGrant grant) {
        var _ = release(grant);
    }

    @Override
    public final void listen(GrantListener listener) {
        pending.listen(listener);
    }

    @Override
    public final boolean holds(MutexGrant grant) {
        return pending.holds(grant, member.host().nanoTime());
    }

    @Override
    public final long messagesSent() {
        return runner.messagesSent();
    }

    @Override
    public final void close() {
        pending.forgetAll();
        runner.call(MutexProcess::leave);
        runner.close();
        callbacks.closeAndWait();
    }
}
