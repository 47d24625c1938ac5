// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Elects a leader among the candidates. The candidates wait in a queue. The first one leads until it resigns or its
 * lease expires; then the next one leads. The epoch of the leader is a fencing token.
 *
 * <p>All processes can observe the election. They learn changes when their replica applies the log, so they may know an
 * old leader. Only the leader itself knows, from its lease, whether it still leads.
 */
public final class LeaderLatch implements AutoCloseable {
    private static final Logger LOG = ForeignText.logger(Coordination.class);
    private static final Duration FOREVER = ChronoUnit.FOREVER.getDuration();

    private final CoordinationClient client;
    private final QueueKey key;
    private final Runnable unwatch;
    private final List<Consumer<Optional<Leader>>> listeners = new CopyOnWriteArrayList<>();
    private final Queue<Consumer<Optional<Leader>>> uncalled = new ConcurrentLinkedQueue<>();
    private Optional<Leader> reported = Optional.empty();
    private volatile Optional<QueuedRequest> first = Optional.empty();
    private volatile @Nullable Grant leading;
    private volatile boolean isClosed;
    private @Nullable CompletableFuture<Grant> candidacy;

    /**
     * The leader of an election.
     *
     * @param owner the process, see {@link CoordinationOptions#owner}
     * @param epoch larger than those of all earlier leaders
     */
    public record Leader(String owner, long epoch) {}

    LeaderLatch(CoordinationClient client, QueueKey key) {
        Surroundings.requireStack();
        this.client = client;
        this.key = key;
        unwatch = client.watchers().first(key, this::reportChange);
        client.execute(this::reportChange);
    }

    /**
     * Makes this process a candidate until {@link #resign}. If it loses the leadership, it becomes a candidate again.
     * Does nothing if it is a candidate already, or if the latch is closed. If it cannot become one, the log and {@link
     * Coordination#health} give the reason, and it tries again while the client is live.
     */
    public void campaign() {
        Surroundings.requireStack();
        client.execute(() -> {
            if (candidacy == null && !isClosed) {
                if (client.isClosed()) {
                    logEnd(PendingAcquires.CLOSED);
                }
                becomeCandidate();
            }
        });
    }

    private void becomeCandidate() {
        CompletableFuture<Grant> mine = client.acquire(key, 1, 1, false, FOREVER);
        candidacy = mine;
        CompletableFuture<Grant> _ = mine.whenComplete((grant, failure) -> {
            if (grant != null) {
                lead(mine, grant);
            } else if (failure != null && !mine.isCancelled() && !client.isClosed()) {
                failed(mine, failure);
            }
        });
    }

    /** A limit was reached, the client has followed a new history, or it has ended. */
    private void failed(CompletableFuture<Grant> mine, Throwable failure) {
        Health health = client.health();
        if (!health.isLive()) {
            logEnd(health.problem().orElse(ForeignText.reason(failure)));
            return;
        }
        client.refusedCandidates().add(key, failure);
        client.later(() -> campaignAgain(mine));
    }

    private void logEnd(String reason) {
        LOG.error("This process will not lead {}: {}", ForeignText.quoted(key.name()), reason);
    }

    @SuppressWarnings("ReferenceEquality") // each candidacy is a future of its own
    private void campaignAgain(CompletableFuture<Grant> ended) {
        if (candidacy == ended) {
            becomeCandidate();
        }
    }

    @SuppressWarnings("ReferenceEquality") // each candidacy is a future of its own
    private void lead(CompletableFuture<Grant> mine, Grant grant) {
        leading = grant;
        client.refusedCandidates().remove(key);
        grant.whenLost(() -> {
            if (candidacy == mine) {
                leading = null;
                becomeCandidate();
            }
        });
    }

    /**
     * Ends the candidacy. If this process leads, the next candidate becomes the leader. The future completes when the
     * leadership is released.
     */
    public CompletableFuture<Void> resign() {
        Surroundings.requireStack();
        return endCandidacy();
    }

    private CompletableFuture<Void> endCandidacy() {
        CompletableFuture<Void> resigned = new CompletableFuture<>();
        client.execute(() -> {
            CompletableFuture<Grant> mine = candidacy;
            Grant grant = leading;
            candidacy = null;
            leading = null;
            if (mine != null) {
                mine.cancel(false);
                client.refusedCandidates().remove(key);
            }
            CompletableFuture<Void> released =
                    grant == null ? CompletableFuture.completedFuture(null) : grant.releaseOnLane();
            CompletableFuture<Void> _ = released.thenRun(() -> resigned.complete(null));
        });
        return client.callbacks().handOver(resigned);
    }

    /** Returns the grant of the leadership while this process leads. */
    public Optional<Grant> leadership() {
        Grant grant = leading;
        return grant != null && grant.isHeld() ? Optional.of(grant) : Optional.empty();
    }

    /**
     * Returns the leader that this process knows. Returns this process itself only while its lease is valid. Always
     * empty if the latch is closed. A process that is not a member learns the leader of a new latch with a query.
     */
    public Optional<Leader> leader() {
        return isClosed
                ? Optional.empty()
                : first.filter(client.acquires()::isCurrent)
                        .map(request -> new Leader(request.owner(), request.token()));
    }

    /**
     * Adds a listener. It is called at once with the current leader, and then after each change.
     * It may miss intermediate leaders if changes follow each other quickly. A call that blocks delays the next call of this
     * listener. An exception is logged.
     *
     * <p>In a process that is not a member, the first call waits for the query of a new latch, but at most a third of a
     * lease.
     */
    public void listen(Consumer<Optional<Leader>> listener) {
        Surroundings.requireStack();
        client.execute(() -> {
            uncalled.add(listener);
            reportChange();
            if (!uncalled.isEmpty()) {
                client.later(this::callNewListeners);
            }
        });
    }

    private void callNewListeners() {
        for (var next = uncalled.poll(); next != null; next = uncalled.poll()) {
            Optional<Leader> leader = leader();
            listeners.add(next);
            client.callbacks().tell(next, listener -> listener.accept(leader));
        }
    }

    private void reportChange() {
        boolean isKnown = client.state().knowsFirst(key);
        first = client.state().first(key);
        Optional<Leader> leader = leader();
        if (!isClosed && !leader.equals(reported)) {
            boolean hasLed = reported.filter(
                            known -> known.owner().equals(client.acquires().owner()))
                    .isPresent();
            reported = leader;
            Consumer<Consumer<Optional<Leader>>> event = listener -> {
                if (!isClosed) {
                    listener.accept(leader);
                }
            };
            for (Consumer<Optional<Leader>> each : listeners) {
                if (hasLed) {
                    client.callbacks().tellUrgently(each, event);
                } else {
                    client.callbacks().tell(each, event);
                }
            }
        }
        if (isKnown || isClosed || client.isClosed()) {
            callNewListeners();
        }
    }

    /** Resigns and stops the notifications. The latch cannot be used again. */
    @Override
    public void close() {
        Surroundings.requireStack();
        isClosed = true;
        unwatch.run();
        CompletableFuture<Void> _ = endCandidacy();
    }
}
