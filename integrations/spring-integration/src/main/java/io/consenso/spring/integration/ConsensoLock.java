// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import io.consenso.coordination.service.CoordinationException;
import io.consenso.coordination.service.FencedLock;
import io.consenso.coordination.service.Grant;
import io.consenso.spi.Host;
import io.consenso.spring.integration.LocalLocks.Local;
import java.time.Duration;
import java.util.ConcurrentModificationException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.dao.CannotAcquireLockException;

/**
 * A reentrant lock that one thread of one process holds at a time. Objects for the same key of one {@link
 * ConsensoLockRegistry} are equal and interchangeable.
 *
 * <p>The lock is lost if the group does not hear from this process for a lease. The thread is not interrupted then, but
 * {@link #isHeldByCurrentThread} returns false and {@link #unlock} throws. To protect a resource against a paused
 * process, give it the {@link #token}.
 *
 * <p>The methods that acquire throw {@link CannotAcquireLockException} if the client is closed, if its replica has
 * stopped, if the group refuses the request, or if this thread has lost the lock and not unlocked it yet. They then
 * acquire nothing.
 */
public final class ConsensoLock implements Lock {
    /** The wait for a reply that does not depend on another holder. It covers an election with the default options. */
    private static final Duration REPLY_TIME = Duration.ofSeconds(5);

    private static final Duration FOREVER = Duration.ofNanos(Long.MAX_VALUE);

    private final String name;
    private final FencedLock shared;
    private final LocalLocks locals;

    private interface LocalAttempt<E extends Exception> {
        boolean acquire(ReentrantLock threads) throws E;
    }

    private interface SharedAttempt<E extends Exception> {
        Optional<Grant> acquire() throws E;
    }

    ConsensoLock(String name, FencedLock shared, LocalLocks locals) {
        this.name = name;
        this.shared = shared;
        this.locals = locals;
    }

    /** Waits for the lock without a limit, also while the group cannot be reached. */
    @Override
    public void lock() {
        boolean isHeld = false;
        while (!isHeld) {
            isHeld = acquire(
                    ConsensoLock::lockLocally,
                    () -> result(shared.acquire(FOREVER).thenApply(Optional::of)));
        }
    }

    @SuppressWarnings("LockNotBeforeTry") // acquire unlocks
    private static boolean lockLocally(ReentrantLock threads) {
        threads.lock();
        return true;
    }

    /** Waits like {@link #lock}. An interrupt withdraws the request. */
    @Override
    public void lockInterruptibly() throws InterruptedException {
        boolean isHeld = false;
        while (!isHeld) {
            isHeld = tryLock(FOREVER.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    /** Acquires the lock if nobody holds it or waits for it. Returns false if the group does not answer in 5 seconds. */
    @Override
    public boolean tryLock() {
        return acquire(ReentrantLock::tryLock, () -> result(shared.tryAcquire(REPLY_TIME)));
    }

    /**
     * Waits for the lock for this time. However short that is, a free lock is acquired: the call waits up to 5 seconds for
     * the first answer of the group.
     */
    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long start = System.nanoTime();
        long nanos = Math.max(0, unit.toNanos(time));
        return acquire(threads -> threads.tryLock(nanos, TimeUnit.NANOSECONDS), () -> {
            if (nanos - (System.nanoTime() - start) < REPLY_TIME.toNanos()) {
                Optional<Grant> free = interruptibly(shared.tryAcquire(REPLY_TIME), grant -> grant);
                if (free.isPresent()) {
                    return free;
                }
            }
            long left = nanos - (System.nanoTime() - start);
            return left > 0 ? interruptibly(shared.acquire(Duration.ofNanos(left)), Optional::of) : Optional.empty();
        });
    }

    private <E extends Exception> boolean acquire(LocalAttempt<E> locally, SharedAttempt<E> inGroup) throws E {
        Local local = locals.enter(name);
        boolean isLocal = false;
        boolean isHeld = false;
        try {
            isLocal = locally.acquire(local.threads);
            if (isLocal && local.grant == null) {
                // A grant can be lost before this thread wakes up.
                local.grant = inGroup.acquire().filter(Grant::isHeld).orElse(null);
                isHeld = local.grant != null;
            } else if (isLocal) {
                requireNotLost(local);
                isHeld = true;
            }
            return isHeld;
        } finally {
            if (!isHeld) {
                if (isLocal) {
                    local.threads.unlock();
                }
                locals.leave(name, local);
            }
        }
    }

    /** With false as the result, a {@code LockRegistryLeaderInitiator} would never unlock, and so never lead again. */
    private void requireNotLost(Local local) {
        if (!grantOf(local).isHeld()) {
            throw new CannotAcquireLockException("this thread has lost " + this + " and must unlock it first");
        }
    }

    private <T> Optional<Grant> interruptibly(CompletableFuture<T> request, Function<T, Optional<Grant>> grantOf)
            throws InterruptedException {
        try {
            return grantOf.apply(request.get());
        } catch (ExecutionException e) {
            return failed(e.getCause());
        } catch (InterruptedException e) {
            request.cancel(false);
            var _ = request.thenApply(grantOf).thenAccept(grant -> grant.ifPresent(ConsensoLock::release));
            throw e;
        }
    }

    private static void release(Grant grant) {
        var _ = grant.release();
    }

    private Optional<Grant> result(CompletableFuture<Optional<Grant>> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            return failed(e.getCause());
        }
    }

    private Optional<Grant> failed(@Nullable Throwable cause) {
        if (cause instanceof CoordinationException.DeadlinePassed) {
            return Optional.empty();
        }
        Throwable known = Objects.requireNonNull(cause);
        throw new CannotAcquireLockException("cannot acquire " + this + ": " + ForeignText.reason(known), known);
    }

    /**
     * Undoes one acquisition. The last one releases the lock, and waits up to 5 seconds for the group. After that, the
     * release continues in the background.
     *
     * @throws ConcurrentModificationException if the lock was lost, so that another process may have held it. The
     *     acquisition is undone nevertheless, and the lock can be used again
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    @Override
    public void unlock() {
        Local local = requireOwn();
        Grant grant = grantOf(local);
        boolean isLost = !grant.isHeld();
        try {
            if (local.threads.getHoldCount() == 1) {
                local.grant = null;
                Host.system().awaitUninterruptibly(grant.release(), isLost ? 0 : REPLY_TIME.toNanos());
            }
        } finally {
            local.threads.unlock();
            locals.leave(name, local);
        }
        if (isLost) {
            throw new ConcurrentModificationException(
                    this + " was lost, because its lease expired or its client was closed; others may have held it");
        }
    }

    /**
     * Returns the fencing token, which is larger than those of all earlier holders. It stays the same until the last
     * {@link #unlock}, also if the lock is lost.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    public long token() {
        return grantOf(requireOwn()).token();
    }

    /** Returns whether this thread has acquired the lock and has not lost it. */
    public boolean isHeldByCurrentThread() {
        Local local = locals.heldByCurrentThread(name);
        return local != null && grantOf(local).isHeld();
    }

    private Local requireOwn() {
        Local local = locals.heldByCurrentThread(name);
        if (local == null) {
            throw new IllegalMonitorStateException("this thread does not hold " + this);
        }
        return local;
    }

    private static Grant grantOf(Local held) {
        return Objects.requireNonNull(held.grant);
    }

    /** Throws {@link UnsupportedOperationException}, because a signal would not reach other processes. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("a lock that processes share has no conditions");
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ConsensoLock that && locals.equals(that.locals) && name.equals(that.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public String toString() {
        return "the lock " + ForeignText.quoted(name);
    }
}
