// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.ReadMode;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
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
 */
final class ReadRequests {
    private static final int BATCHES_MAX = 4;
    private static final long GATHER_NANOS = Duration.ofMillis(50).toNanos();
    private static final long ASK_AGAIN_NANOS = Duration.ofMillis(500).toNanos();
    private static final long REFUSED_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private List<Read> waiting = new ArrayList<>();
    private final ArrayDeque<Batch> asked = new ArrayDeque<>();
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

    /** Implements {@link Reads#knownIndex}. Any thread. */
    OptionalLong knownIndex(ReadMode mode, long nowNanos) {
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

    /** Adds queries for the next request. */
    void add(List<Read> reads) {
        waiting.addAll(reads);
    }

    boolean isEmpty() {
        return waiting.isEmpty() && asked.isEmpty();
    }

    /** Returns whether a request must be sent, although none is late. */
    boolean mustAsk() {
        return isRefused || !waiting.isEmpty();
    }

    long askedAtNanos() {
        return askedAtNanos;
    }

    /** Implements {@link Reads#ask}. */
    void ask(Engine<?> engine, boolean hasSpace, long nowNanos) {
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
    List<Read> granted(Progress.ReadGrant grant) {
        List<Read> granted = new ArrayList<>();
        while (!asked.isEmpty() && asked.element().id() <= grant.readId()) {
            Batch batch = asked.remove();
            granted.addAll(batch.reads());
            if (!batch.trustsLease()) {
                newest = Optional.of(new Granted(grant.atIndex(), batch.askedAtNanos()));
            }
        }
        return granted;
    }

    /** Handles a refused request. Requests a read index again after a pause, unless a newer request is in progress. */
    void refused(long readId, long nowNanos) {
        if (readId == nextId - 1) {
            isRefused = true;
            pausedUntilNanos = nowNanos + REFUSED_PAUSE_NANOS;
        }
    }

    /** Removes and returns the queries that meet the condition. */
    List<Read> remove(Predicate<Read> condition) {
        List<Read> removed = new ArrayList<>();
        Predicate<Read> removing = read -> condition.test(read) && removed.add(read);
        waiting.removeIf(removing);
        asked.forEach(batch -> batch.reads().removeIf(removing));
        asked.removeIf(batch -> batch.reads().isEmpty());
        return removed;
    }
}
