// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.spi.Host;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.integration.leader.Context;

/**
 * The thread of a {@link ConsensoLeaderInitiator} from one start to its stop.
 *
 * <p>Each term has a latch of its own. A latch that has lost its lease would campaign again at once, and could win while
 * the callbacks of the last term still block.
 */
final class Candidacy {
    private static final Logger LOG = LoggerFactory.getLogger(ConsensoLeaderInitiator.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long RESIGN_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);
    private static final long STOP_SECONDS_MAX = 20;

    private final Coordination coordination;
    private final String role;
    private final LeaderCallbacks callbacks;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable Thread thread;
    private volatile @Nullable Term term;

    Candidacy(Coordination coordination, String role, LeaderCallbacks callbacks) {
        this.coordination = coordination;
        this.role = role;
        this.callbacks = callbacks;
    }

    /** Starts the thread. It waits for the last callback of the previous candidacy, so that events stay in order. */
    void startAfter(@Nullable Candidacy previous) {
        CompletableFuture<Void> before = previous == null ? CompletableFuture.completedFuture(null) : previous.ended;
        Thread started = new Thread(() -> run(before), "consenso-leader-" + role);
        started.setDaemon(true);
        thread = started;
        started.start();
    }

    private void run(CompletableFuture<Void> before) {
        try {
            before.join();
            while (!isStopped()) {
                serve(new Term(coordination.leaderLatch(role)));
                Host.system().awaitUninterruptibly(stopped, PAUSE_NANOS);
            }
        } finally {
            stopped.complete(null);
            ended.complete(null);
        }
    }

    private void serve(Term next) {
        term = next;
        try {
            // Either this thread sees the stop, or the stop sees this term.
            if (!isStopped() && next.awaitElection()) {
                callbacks.publishGranted(next);
                if (next.lead()) {
                    callbacks.onRevoked(next);
                }
                callbacks.publishRevoked(next);
            }
        } finally {
            next.end();
            Host.system().awaitUninterruptibly(next.latch.resign(), RESIGN_NANOS_MAX);
            next.latch.close();
            clearInterrupt();
        }
    }

    private static void clearInterrupt() {
        var unused = Thread.interrupted();
    }

    @Nullable
    Term term() {
        return term;
    }

    boolean isStopped() {
        return stopped.isDone();
    }

    void stop() {
        stopped.complete(null);
        Term current = term;
        if (current != null) {
            current.end();
        }
    }

    void awaitEnd() {
        if (Thread.currentThread().equals(thread)) {
            return;
        }
        Host.system().awaitUninterruptibly(ended, TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX));
        Term current = term;
        if (!ended.isDone() && current != null) {
            LOG.warn("Giving up the role '{}', although a callback still runs after {} s", role, STOP_SECONDS_MAX);
            current.latch.close();
        }
    }

    /** One wait for the leadership, and the leadership. */
    final class Term implements Context {
        private final LeaderLatch latch;
        private final CompletableFuture<Grant> elected = new CompletableFuture<>();
        private final CompletableFuture<Void> over = new CompletableFuture<>();
        private @Nullable Thread inOnGranted;

        private Term(LeaderLatch latch) {
            this.latch = latch;
        }

        private boolean awaitElection() {
            latch.listen(leader -> latch.leadership().ifPresent(this::won));
            latch.campaign();
            CompletableFuture.anyOf(elected, over).join();
            return isLeader();
        }

        private void won(Grant grant) {
            if (elected.complete(grant)) {
                var unused = grant.lost().thenRun(() -> {
                    end();
                    latch.close();
                });
            }
        }

        /**
         * Returns when the leadership has ended and the candidate has returned. Returns false without calling the
         * candidate if the leadership has ended while the listeners ran.
         */
        private boolean lead() {
            boolean isHeld = isLeader();
            synchronized (this) {
                if (!isHeld || over.isDone()) {
                    return false;
                }
                inOnGranted = Thread.currentThread();
            }
            boolean isWilling = callbacks.onGranted(this);
            synchronized (this) {
                inOnGranted = null;
                clearInterrupt();
            }
            if (!isWilling) {
                end();
            }
            over.join();
            return true;
        }

        private synchronized void end() {
            if (over.complete(null) && inOnGranted != null) {
                inOnGranted.interrupt();
            }
        }

        long token() {
            return elected.join().token();
        }

        @Override
        public boolean isLeader() {
            return !over.isDone() && elected.isDone() && elected.join().isHeld();
        }

        @Override
        public void yield() {
            if (elected.isDone()) {
                end();
            }
        }

        @Override
        public String getRole() {
            return role;
        }

        @Override
        public String toString() {
            return "Context{role=" + role + ", isLeader=" + isLeader() + "}";
        }
    }
}
