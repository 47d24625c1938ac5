// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.spi.Host;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.springframework.integration.leader.Context;

/**
 * The callbacks and events of one leadership. They run in order on one thread as long as no other process can lead. When the
 * role is lost and one of them blocks, other threads revoke it.
 */
final class TermCalls {
    private static final Logger LOG = ForeignText.logger(ConsensoLeaderInitiator.class);

    /** How long a call may hold up the next one. The other processes wait a quarter of a lease, 2.5 s by default. */
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** How long the listeners of the grant may go on after a yield or a stop. No other process leads meanwhile. */
    private static final long FINISH_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final LeaderCallbacks callbacks;
    private final Context context;
    private final Executor threads;
    private final CompletableFuture<Void> over;
    private final CompletableFuture<Void> lost;
    private final Thread thread = Thread.currentThread();
    private final CompletableFuture<Void> grantPublished = new CompletableFuture<>();
    private final CompletableFuture<Void> returned = new CompletableFuture<>();
    private final Once onRevoked;
    private final Once publishRevoked;

    // Guarded by this.
    private Stage stage = Stage.IN_LISTENERS;
    private boolean hasCalledCandidate;

    private enum Stage {
        IN_LISTENERS,
        IN_CANDIDATE,
        ELSEWHERE
    }

    /** A call that the first of several threads makes. */
    private record Once(Runnable call, AtomicBoolean hasBegun, CompletableFuture<Void> ended) {
        Once(Runnable call) {
            this(call, new AtomicBoolean(), new CompletableFuture<>());
        }

        void run() {
            if (hasBegun.compareAndSet(false, true)) {
                call.run();
                ended.complete(null);
            }
        }
    }

    /**
     * Creates the calls for the calling thread.
     *
     * @param threads starts a thread for each task
     * @param over completes when the leadership ends
     * @param lost completes when another process may lead soon
     */
    TermCalls(
            LeaderCallbacks callbacks,
            Context context,
            Executor threads,
            CompletableFuture<Void> over,
            CompletableFuture<Void> lost) {
        this.callbacks = callbacks;
        this.context = context;
        this.threads = threads;
        this.over = over;
        this.lost = lost;
        onRevoked = new Once(() -> callbacks.onRevoked(context));
        publishRevoked = new Once(() -> callbacks.publishRevoked(context));
    }

    /** Returns when the leadership has ended and all calls have returned, so that none reaches the next leadership. */
    void run() {
        CompletableFuture<Void> guard = over.thenRunAsync(this::guard, threads);
        callbacks.publishGranted(context);
        leaveStage();
        boolean isOvertaken = publishRevoked.hasBegun().get();
        grantPublished.complete(null);
        if (lead()) {
            if (onRevoked.hasBegun().get()) {
                // It has overtaken onGranted, which may have begun the work afterwards.
                callbacks.onRevoked(context);
            } else {
                onRevoked.run();
            }
        }
        over.complete(null);
        if (isOvertaken) {
            // Listeners after the one that blocked have got the two events in the wrong order.
            callbacks.publishRevoked(context);
        } else {
            publishRevoked.run();
        }
        returned.complete(null);
        guard.join();
    }

    /** Returns false without calling the candidate if the leadership has ended while the listeners ran. */
    private boolean lead() {
        boolean isHeld = context.isLeader();
        synchronized (this) {
            if (!isHeld || over.isDone()) {
                return false;
            }
            stage = Stage.IN_CANDIDATE;
            hasCalledCandidate = true;
        }
        boolean isWilling = callbacks.onGranted(context);
        leaveStage();
        if (isWilling) {
            over.join();
        }
        over.complete(null);
        return true;
    }

    private synchronized void leaveStage() {
        stage = Stage.ELSEWHERE;
        var _ = Thread.interrupted();
    }

    private synchronized void interruptIn(Stage interruptible) {
        if (stage == interruptible) {
            thread.interrupt();
        }
    }

    private synchronized boolean hasCalledCandidate() {
        return hasCalledCandidate;
    }

    /** Runs when the leadership has ended. Calls no code of the application itself. */
    private void guard() {
        interruptIn(Stage.IN_CANDIDATE);
        Host.system().awaitUninterruptibly(CompletableFuture.anyOf(grantPublished, lost), FINISH_NANOS);
        interruptIn(Stage.IN_LISTENERS);
        CompletableFuture.anyOf(returned, lost).join();
        if (!endsInTime(returned)) {
            revokeApart();
        }
    }

    private void revokeApart() {
        Throwable stack = UserData.stack("the stack of " + thread.getName(), thread.getStackTrace());
        CompletableFuture<Void> endpoints = CompletableFuture.runAsync(this::keepEndpointsStopped, threads);
        LOG.warn(
                "The role {} has ended, but a callback blocks. Revoking it on other threads. This process becomes a"
                        + " candidate again when all callbacks have returned",
                callbacks.quotedRole(),
                stack);
        CompletableFuture<Void> candidate = CompletableFuture.completedFuture(null);
        if (hasCalledCandidate()) {
            candidate = CompletableFuture.runAsync(onRevoked::run, threads);
            Host.system().awaitUninterruptibly(onRevoked.ended(), GRACE_NANOS);
        }
        List.of(endpoints, candidate, CompletableFuture.runAsync(publishRevoked::run, threads))
                .forEach(CompletableFuture::join);
    }

    /** The event of the grant may still reach the listener that starts them, and then another one that blocks. */
    private void keepEndpointsStopped() {
        boolean isLast = false;
        callbacks.stopEndpoints();
        while (!isLast) {
            isLast = endsInTime(grantPublished);
            interruptIn(Stage.IN_LISTENERS);
            callbacks.stopEndpoints();
        }
    }

    private static boolean endsInTime(CompletableFuture<?> future) {
        Host.system().awaitUninterruptibly(future, GRACE_NANOS);
        return future.isDone();
    }
}
