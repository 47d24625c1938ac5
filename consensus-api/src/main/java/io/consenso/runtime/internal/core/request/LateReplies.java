// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.internal.calls.WaitingReplies;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Limits the replies that wait for a lane of {@link Callbacks} while the state machine goes on. Refusing new requests limits
 * only their number, because the admitted ones may have replies of any size. So a reply that does not fit into the memory
 * budget is dropped, and its future fails.
 *
 * <p>Each answer of a view waits here for a moment, even if no callback is slow. So each query lane may have one answer outside
 * the budget, and waits until it has room. Then only slow callbacks cause a drop, and a burst does not.
 *
 * <p>Other replies are <em>held</em> until a later turn takes them. If one reaches its deadline before, all of them go to the
 * lanes for callbacks. Thread-safe.
 */
final class LateReplies {
    private static final String NO_ROOM =
            "the replies that wait for slow callbacks have used up the memory budget of the node; "
                    + WaitingReplies.REMEDY + ", or raise NodeOptions.memoryBytesMax";

    private static final long CHECK_NANOS = Duration.ofMillis(50).toNanos();

    private final Host host;
    private final Callbacks callbacks;
    private final int countMax;
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicInteger passed = new AtomicInteger();
    private final Queue<Completion> held = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean isWatched = new AtomicBoolean();
    private final int outsideMax;

    /** The answers of views that the budget does not count yet. Guarded by this. */
    private final ArrayDeque<Outside> outside = new ArrayDeque<>();

    /** Never closed, because the replies may outlast their replica. */
    private final MemoryBudget.Account memory;

    /** An action that completes a future with a reply of this length. */
    record Completion(CompletableFuture<?> future, boolean isCommand, int bytes, long deadlineNanos, Runnable action) {}

    /** @param left completes when the budget counts the answer, or when its action begins */
    private record Outside(int bytes, CompletableFuture<Boolean> left) {}

    LateReplies(ReplicaContext context) {
        host = context.host();
        callbacks = context.callbacks();
        countMax = context.options().pendingCommandsMax();
        outsideMax = context.options().parallelQueriesMax();
        memory = context.node().budget().open(MemoryBudget.Use.LOCAL_REQUESTS);
    }

    void hold(Completion completion) {
        Completion admitted = admit(completion);
        held.add(admitted != null ? admitted : dropped(completion));
        watch();
    }

    boolean hasHeld() {
        return !held.isEmpty();
    }

    @Nullable
    Completion takeHeld() {
        return held.poll();
    }

    /** Lets the held actions run without a turn. */
    void passHeld() {
        for (Completion next = held.poll(); next != null; next = held.poll()) {
            pass(next);
        }
    }

    private void watch() {
        if (hasHeld() && isWatched.compareAndSet(false, true)) {
            callbacks.at(host.nanoTime() + CHECK_NANOS, () -> {
                long nowNanos = host.nanoTime();
                if (held.stream().anyMatch(each -> each.deadlineNanos() - nowNanos <= 0)) {
                    passHeld();
                }
                isWatched.set(false);
                watch();
            });
        }
    }

    /**
     * Adds the answer of a view. If there is no room, waits for it in steps, so that a pause of the process costs only one.
     * Returns whether it has waited.
     */
    boolean addOrWait(Completion completion, long timeoutNanos, long stepNanos) {
        Completion admitted = admit(completion);
        if (admitted != null) {
            pass(admitted);
            return false;
        }
        Outside answer = new Outside(completion.bytes(), new CompletableFuture<>());
        if (!tryKeepOutside(answer)) {
            pass(dropped(completion));
            return false;
        }
        pass(counted(completion, () -> release(tryLeave(answer) ? 0 : answer.bytes()), completion.action()));
        for (long nanos = 0; nanos < timeoutNanos && !answer.left().isDone(); nanos += stepNanos) {
            host.awaitUninterruptibly(answer.left(), stepNanos);
        }
        return true;
    }

    private synchronized boolean tryKeepOutside(Outside answer) {
        return outside.size() < outsideMax && outside.add(answer);
    }

    /** Returns false if the answer is not outside the budget any more. */
    private synchronized boolean tryLeave(Outside answer) {
        return outside.remove(answer) && answer.left().complete(true);
    }

    /** Gives the room to the answers outside. Their lanes must not wait for all the replies before them. */
    private void release(int bytes) {
        memory.release(bytes);
        synchronized (this) {
            while (!outside.isEmpty() && memory.tryAcquire(outside.element().bytes())) {
                outside.remove().left().complete(true);
            }
        }
    }

    /** Returns null if the budget has no room. */
    private @Nullable Completion admit(Completion completion) {
        int bytes = completion.bytes();
        if (bytes <= WaitingReplies.SMALL_BYTES) {
            return counted(completion, () -> {}, completion.action());
        }
        return memory.tryAcquire(bytes) ? counted(completion, () -> release(bytes), completion.action()) : null;
    }

    private Completion dropped(Completion completion) {
        CompletableFuture<?> future = completion.future();
        ConsensusException failure = WaitingReplies.dropped(completion.isCommand(), NO_ROOM);
        return counted(completion, () -> {}, () -> future.completeExceptionally(failure));
    }

    private Completion counted(Completion of, Runnable release, Runnable action) {
        count.incrementAndGet();
        return new Completion(of.future(), of.isCommand(), of.bytes(), of.deadlineNanos(), () -> {
            count.decrementAndGet();
            release.run();
            action.run();
        });
    }

    private void pass(Completion completion) {
        passed.incrementAndGet();
        callbacks.complete(completion.future(), () -> {
            passed.decrementAndGet();
            completion.action().run();
        });
    }

    /** Returns whether actions without a turn wait for a lane. */
    boolean hasPassed() {
        return passed.get() > 0;
    }

    /** Throws if too many replies wait. No other limit counts them. */
    void requireRoom() {
        int now = count.get();
        if (now >= countMax) {
            throw new ConsensusException.Overloaded(now + " replies wait for slow callbacks on this replica");
        }
    }
}
