// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.query;

import io.consenso.ConsensusException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The deadline of a query, and the bytes that it has read. Thread-safe, because a query may pass its view to other threads. */
public final class RunningQuery {
    private static final ScopedValue<RunningQuery> CURRENT = ScopedValue.newInstance();

    /** A query takes its bytes from the budget in steps of this size. So most queries never use it, and cannot be refused. */
    private static final long STEP_BYTES = 64 << 10;

    private final @Nullable Future<?> answer;
    private final QueryBudget budget;
    private volatile boolean hasEnded;

    // Guarded by this.
    private long readBytes;
    private long takenBytes;

    private RunningQuery(@Nullable Future<?> answer, QueryBudget budget) {
        this.answer = answer;
        this.budget = budget;
    }

    /** Runs a query that is useless as soon as this future is done. Without a future, it has no deadline. */
    public static <T> T run(@Nullable Future<?> answer, QueryBudget budget, Supplier<T> query) {
        var running = new RunningQuery(answer, budget);
        try {
            return ScopedValue.where(CURRENT, running).call(query::get);
        } finally {
            running.end();
        }
    }

    private synchronized void end() {
        hasEnded = true;
        if (takenBytes > 0) {
            budget.release(takenBytes);
        }
    }

    /** Returns the query that the calling thread runs, or null if there is none. */
    public static @Nullable RunningQuery current() {
        return CURRENT.isBound() ? CURRENT.get() : null;
    }

    /**
     * Counts a row that the application gets. Throws if the earlier rows have used up the limit, so a single row of any size
     * can be read.
     */
    public synchronized void count(long rowBytes) {
        if (takenBytes > 0) {
            budget.requireRoom(readBytes);
        }
        readBytes += rowBytes;
        if (readBytes - takenBytes >= STEP_BYTES && !hasEnded) {
            budget.take(readBytes - takenBytes);
            takenBytes = readBytes;
        }
    }

    public boolean hasEnded() {
        return hasEnded;
    }

    /** Throws if the query has passed its deadline, or is cancelled. Reads no clock. */
    public void requireInTime() {
        if (answer != null && answer.isDone()) {
            throw new ConsensusException.Overloaded("the query has passed its deadline, or is cancelled");
        }
    }
}
