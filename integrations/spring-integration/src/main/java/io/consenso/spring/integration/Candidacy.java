// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.integration;

import io.consenso.ForeignText;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.integration.leader.Context;

/**
 * The thread of a {@link ConsensoLeaderInitiator} from one start to its stop.
 *
 * <p>Each term has a latch of its own. A latch that has lost its lease would campaign again at once, and could win while
 * the callbacks of the last term still block.
 */
final class Candidacy {
    private static final Logger LOG = ForeignText.logger(ConsensoLeaderInitiator.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long STOP_SECONDS_MAX = 20;

    /** The last part of a stop that callbacks hold up. In it, other threads revoke the role. */
    private static final long REVOKE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Coordination coordination;
    private final String role;
    private final LeaderCallbacks callbacks;
    private final LongSupplier releaseNanos;
    private final Surroundings surroundings = Surroundings.capture();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();
    private volatile @Nullable Term term;

    /** @param releaseNanos how long to wait until the group has released a leadership */
    Candidacy(Coordination coordination, String role, LeaderCallbacks callbacks, LongSupplier releaseNanos) {
        this.coordination = coordination;
        this.role = role;
        this.callbacks = callbacks;
        this.releaseNanos = releaseNanos;
    }

    /** Starts the thread. It waits for the last callback of the previous candidacy, so that events stay in order. */
    void startAfter(@Nullable Candidacy previous) {
        CompletableFuture<Void> before = previous == null ? CompletableFuture.completedFuture(null) : previous.ended;
        Thread started = new Thread(marked(() -> run(before)), threadName());
        started.setDaemon(true);
        started.start();
    }

    private String threadName() {
        return "consenso-leader-" + ForeignText.line(role);
    }

    private void startThread(Runnable task) {
        surroundings.newThread(threadName(), marked(task)).start();
    }

    private Runnable marked(Runnable task) {
        return () -> {
            threads.add(Thread.currentThread());
            try {
                task.run();
            } finally {
                threads.remove(Thread.currentThread());
            }
        };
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
                new TermCalls(callbacks, next, this::startThread, next.over, next.lost).run();
            }
        } finally {
            next.end();
            Host.system().awaitUninterruptibly(next.latch.resign(), releaseNanos.getAsLong());
            next.latch.close();
            clearInterrupt();
        }
    }

    private static void clearInterrupt() {
        var _ = Thread.interrupted();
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

    /** Waits for the callbacks and the release, unless a callback calls it. */
    void awaitEnd() {
        if (!threads.contains(Thread.currentThread())) {
            awaitOrGiveUp();
        }
    }

    /** Runs the action when {@link #awaitEnd} would return. */
    void afterEnd(Runnable action) {
        if (threads.contains(Thread.currentThread())) {
            action.run();
        } else {
            startThread(() -> {
                awaitOrGiveUp();
                action.run();
            });
        }
    }

    private void awaitOrGiveUp() {
        Host.system().awaitUninterruptibly(ended, TimeUnit.SECONDS.toNanos(STOP_SECONDS_MAX) - REVOKE_NANOS);
        Term current = term;
        if (!ended.isDone() && current != null) {
            current.lost.complete(null);
            Host.system().awaitUninterruptibly(ended, REVOKE_NANOS);
            if (!ended.isDone()) {
                LOG.warn(
                        "Giving up the role {}, although a callback still runs after {} s",
                        callbacks.quotedRole(),
                        STOP_SECONDS_MAX);
                current.latch.close();
            }
        }
    }

    /** One wait for the leadership, and the leadership. */
    final class Term implements Context {
        private final LeaderLatch latch;
        private final CompletableFuture<Grant> elected = new CompletableFuture<>();
        private final CompletableFuture<Void> over = new CompletableFuture<>();
        private final CompletableFuture<Void> lost = new CompletableFuture<>();

        private Term(LeaderLatch latch) {
            this.latch = latch;
        }

        private boolean awaitElection() {
            latch.listen(_ -> latch.leadership().ifPresent(this::won));
            latch.campaign();
            CompletableFuture.anyOf(elected, over).join();
            return isLeader();
        }

        private void won(Grant grant) {
            if (elected.complete(grant)) {
                var _ = grant.lost().thenRun(() -> {
                    lost.complete(null);
                    end();
                    latch.close();
                });
            }
        }

        private void end() {
            over.complete(null);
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
