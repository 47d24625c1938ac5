// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import io.consenso.coordination.ApplicationCalls;
import io.consenso.coordination.service.internal.state.QueueKey;
import io.consenso.coordination.service.internal.state.QueuedRequest;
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

/**
 * Elects a leader among the candidates. The candidates wait in a queue. The first one leads until it resigns or its
 * lease expires; then the next one leads. The epoch of the leader is a fencing token.
 *
 * <p>All processes can observe the election. They learn changes when their replica applies the log, so they may know an
 * old leader. Only the leader itself knows, from its lease, whether it still leads.
 */
public final class LeaderLatch implements AutoCloseable {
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
        this.client = client;
        this.key = key;
        unwatch = client.watchers().first(key, this::reportChange);
        client.execute(this::reportChange);
    }

    /**
     * Makes this process a candidate until {@link #resign}. If it loses the leadership, it becomes a candidate again.
     * Does nothing if it is a candidate already, or if the latch is closed.
     */
    public void campaign() {
        client.execute(() -> {
            if (candidacy == null && !isClosed) {
                becomeCandidate();
            }
        });
    }

    /** @deprecated Use {@link #campaign}. */
    @Deprecated
    public void stand() {
        campaign();
    }

    private void becomeCandidate() {
        CompletableFuture<Grant> mine = client.acquire(key, 1, 1, false, FOREVER);
        candidacy = mine;
        CompletableFuture<Grant> unused = mine.whenComplete((grant, failure) -> {
            if (grant != null) {
                lead(mine, grant);
            } else if (failure instanceof CoordinationException.Refused) {
                // A limit was reached, so try again later.
                client.later(() -> campaignAgain(mine));
            }
        });
    }

    private void campaignAgain(CompletableFuture<Grant> ended) {
        if (candidacy == ended) {
            becomeCandidate();
        }
    }

    private void lead(CompletableFuture<Grant> mine, Grant grant) {
        leading = grant;
        CompletableFuture<Void> unused = grant.lost().thenRun(() -> {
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
        CompletableFuture<Void> resigned = new CompletableFuture<>();
        client.execute(() -> {
            CompletableFuture<Grant> mine = candidacy;
            Grant grant = leading;
            candidacy = null;
            leading = null;
            if (mine != null) {
                mine.cancel(false);
            }
            CompletableFuture<Void> released =
                    grant == null ? CompletableFuture.completedFuture(null) : grant.release();
            CompletableFuture<Void> unused = released.thenRun(() -> ApplicationCalls.complete(resigned));
        });
        return resigned;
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
     * Adds a listener. It is called at once with the current leader, and then after each change, on the client's lane.
     * It may miss intermediate leaders if changes follow each other quickly. Must not block. An exception is logged.
     *
     * <p>In a process that is not a member, the first call waits for the query of a new latch, but at most a third of a
     * lease.
     */
    public void listen(Consumer<Optional<Leader>> listener) {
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
            Consumer<Optional<Leader>> listener = next;
            listeners.add(listener);
            ApplicationCalls.tell(() -> listener.accept(leader()));
        }
    }

    private void reportChange() {
        boolean isKnown = client.state().knowsFirst(key);
        first = client.state().first(key);
        Optional<Leader> leader = leader();
        if (!isClosed && !leader.equals(reported)) {
            reported = leader;
            ApplicationCalls.tellAll(listeners, listener -> listener.accept(leader));
        }
        if (isKnown || isClosed || client.isClosed()) {
            callNewListeners();
        }
    }

    /** Resigns and stops the notifications. The latch cannot be used again. */
    @Override
    public void close() {
        isClosed = true;
        unwatch.run();
        CompletableFuture<Void> unused = resign();
    }
}
