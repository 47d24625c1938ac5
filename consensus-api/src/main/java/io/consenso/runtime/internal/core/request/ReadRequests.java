// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Requests a read index from the engine for linearizable queries. All waiting queries share one request, and the reply to
 * a request also covers all earlier queries. A repeated request therefore does not invalidate earlier ones, however slow
 * the network is. Loop lane only, unless noted.
 *
 * <p>After 500 ms without an answer, the replica sends another request with a new id. It accepts an answer to any of
 * the ids, because a link can be slower than that. After a refusal, it waits 20 ms.
 *
 * <p>At its deadline, a query fails with {@code NotLeader} if it has no read index yet, and with {@code Overloaded} if
 * the state machine has not reached it.
 */
public final class ReadRequests {
    private static final int BATCHES_MAX = 4;
    private static final long GATHER_NANOS = Duration.ofMillis(50).toNanos();
    private static final long ASK_AGAIN_NANOS = Duration.ofMillis(500).toNanos();
    private static final long REFUSED_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final Reads reads;
    private final Callbacks callbacks;

    /** The queries for the next request. */
    private List<Read> waiting = new ArrayList<>();

    /** The requests without an answer, by rising id. None of them is empty. */
    private final ArrayDeque<Batch> asked = new ArrayDeque<>();

    private long sweepAtNanos = Long.MIN_VALUE;
    private long nextId = 1;
    private long askedAtNanos;
    private boolean isRefused;
    private long pausedUntilNanos = Long.MIN_VALUE;

    /** The last read index. Written by the loop lane, read by any thread. */
    private volatile Optional<Granted> newest = Optional.empty();

    /** The queries that were first requested with this id. */
    private record Batch(long id, long askedAtNanos, List<Read> reads) {
        boolean trustsLease() {
            for (Read read : reads) {
                if (!read.trustsLease) {
                    return false;
                }
            }
            return true;
        }
    }

    /** The state at this index contains every command whose future had completed before the given time. */
    private record Granted(long index, long askedAtNanos) {}

    ReadRequests(Reads reads, Callbacks callbacks) {
        this.reads = reads;
        this.callbacks = callbacks;
    }

    /** Returns the index at which a query may be answered, or empty if the query needs a new read index. Any thread. */
    public OptionalLong knownIndex(ReadMode mode, long nowNanos) {
        if (mode.ageMax().isEmpty()) {
            return OptionalLong.of(mode.indexMin());
        }
        Optional<Granted> last = newest;
        if (last.isEmpty()) {
            return OptionalLong.empty();
        }
        Duration age = Duration.ofNanos(nowNanos - last.get().askedAtNanos());
        // A command that completed in the same nanosecond may be missing, so an equal age is not sufficient.
        return age.compareTo(mode.ageMax().get()) < 0
                ? OptionalLong.of(last.get().index())
                : OptionalLong.empty();
    }

    /** Takes the new queries. The caller reads the clock afterwards, and passes that time to {@link #ask}. */
    public void take() {
        if (reads.isWatched()) {
            reads.takeArrived(waiting);
        }
    }

    /** Returns whether no query needs the loop lane. */
    boolean isIdle() {
        return waiting.isEmpty() && asked.isEmpty() && reads.isIdle();
    }

    /** Returns when the next query expires or needs a request for its read index, or {@link Long#MAX_VALUE}. */
    long dueAt() {
        if (isRefused || !waiting.isEmpty()) {
            return askedAtNanos;
        }
        return reads.isWatched() ? reads.firstDeadline() : Long.MAX_VALUE;
    }

    /**
     * Requests a read index from the engine if queries are waiting for one.
     *
     * @param hasSpace whether the engine may write to the log to renew its lease
     */
    public void ask(Engine<?> engine, boolean hasSpace, long nowNanos) {
        if (nowNanos < pausedUntilNanos || !isDue(nowNanos - askedAtNanos)) {
            return;
        }
        if (!waiting.isEmpty()) {
            asked.add(new Batch(nextId, nowNanos, waiting));
            waiting = new ArrayList<>();
        }
        isRefused = false;
        askedAtNanos = nowNanos;
        // The grant also covers the earlier requests.
        if (hasSpace && trustsLease()) {
            engine.readByLease(nextId++);
        } else {
            engine.read(nextId++);
        }
    }

    private boolean trustsLease() {
        for (Batch batch : asked) {
            if (!batch.trustsLease()) {
                return false;
            }
        }
        return true;
    }

    private boolean isDue(long sinceAskedNanos) {
        if (waiting.isEmpty()) {
            return !asked.isEmpty() && (isRefused || sinceAskedNanos >= ASK_AGAIN_NANOS);
        }
        return asked.size() < BATCHES_MAX || sinceAskedNanos >= GATHER_NANOS;
    }

    /** Returns the queries that may be answered at the granted index. */
    public List<Read> granted(Progress.ReadGrant grant, long nowNanos) {
        List<Read> granted = new ArrayList<>();
        while (!asked.isEmpty() && asked.element().id() <= grant.readId()) {
            Batch batch = asked.remove();
            granted.addAll(batch.reads());
            if (!batch.trustsLease()) {
                newest = Optional.of(new Granted(grant.atIndex(), batch.askedAtNanos()));
            }
        }
        if (!granted.isEmpty()) {
            reads.noteGranted(granted.size());
            granted.forEach(read -> read.grantedNanos = nowNanos);
        }
        return granted;
    }

    /** Handles a refused request. Requests a read index again after a pause, unless a newer request is in progress. */
    public void refused(long readId, long nowNanos) {
        if (readId == nextId - 1) {
            isRefused = true;
            pausedUntilNanos = nowNanos + REFUSED_PAUSE_NANOS;
        }
    }

    /** Fails late queries, and drops cancelled ones. Returns whether any of them are on the apply lane. */
    public boolean expire(long nowNanos, Optional<PeerId> leader) {
        if (nowNanos < sweepAtNanos) {
            return false;
        }
        sweepAtNanos = nowNanos + LocalRequests.PRECISION_NANOS;
        if (!reads.isWatched()) {
            return false;
        }
        List<Read> late = remove(read -> read.isOver(nowNanos));
        if (!late.isEmpty()) {
            late.removeIf(read -> !read.isLate(nowNanos));
            fail(late, new ConsensusException.NotLeader("no leader confirmed the query before its deadline", leader));
            late.clear();
        }
        boolean hasCancelled = reads.sweep(nowNanos, late);
        if (!late.isEmpty()) {
            String reason = "the state machine did not reach the query before its deadline, or did not finish it";
            fail(late, new ConsensusException.Overloaded(reason));
        }
        return hasCancelled || !late.isEmpty();
    }

    /**
     * Fails all queries and refuses new ones. If memory has run out, a query that has begun may be the cause. It does not fail
     * with {@code Halted}, because callers would then repeat it on another member, and halt that one too.
     */
    void close(ConsensusException.Halted reason) {
        List<Read> all = reads.close(reason);
        remove(_ -> true);
        boolean isOutOfMemory = ReplicaContext.isOutOfMemory(reason);
        for (Read read : all) {
            boolean isSuspect = isOutOfMemory && read.hasBegun && !read.isUrgent();
            callbacks.fail(
                    read.future(),
                    isSuspect ? new OutOfMemoryError("while this query ran, " + reason.getMessage()) : reason);
        }
    }

    private void fail(List<Read> failed, ConsensusException failure) {
        failed.forEach(read -> callbacks.fail(read.future(), failure));
    }

    /** Removes and returns the queries without a read index that meet the condition, and frees their places. */
    private List<Read> remove(Predicate<Read> condition) {
        List<Read> removed = new ArrayList<>();
        Predicate<Read> removing = read -> condition.test(read) && removed.add(read);
        waiting.removeIf(removing);
        asked.forEach(batch -> batch.reads().removeIf(removing));
        asked.removeIf(batch -> batch.reads().isEmpty());
        removed.forEach(reads::leave);
        return removed;
    }
}
