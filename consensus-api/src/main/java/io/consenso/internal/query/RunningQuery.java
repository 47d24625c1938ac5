// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.query;

import io.consenso.ConsensusException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The query that runs on the calling thread. Queries share their views, so a view cannot know it. */
public final class RunningQuery {
    private static final ScopedValue<RunningQuery> CURRENT = ScopedValue.newInstance();

    private final @Nullable Future<?> answer;
    private final HeapGuard heap = new HeapGuard();

    private RunningQuery(@Nullable Future<?> answer) {
        this.answer = answer;
    }

    /** Runs a query that is useless as soon as this future is done. Without a future, it has no deadline. */
    public static <T> T run(@Nullable Future<?> answer, Supplier<T> query) {
        return ScopedValue.where(CURRENT, new RunningQuery(answer)).call(query::get);
    }

    /** Notes that the query of this thread, if there is one, has read this many bytes into the heap. */
    public static void noteRead(long bytes) {
        if (CURRENT.isBound()) {
            CURRENT.get().heap.noteRead(bytes);
        }
    }

    /** Throws if the query of this thread has passed its deadline, is cancelled, or has filled the heap. Reads no clock. */
    public static void requireMayContinue() {
        if (!CURRENT.isBound()) {
            return;
        }
        RunningQuery query = CURRENT.get();
        if (query.answer != null && query.answer.isDone()) {
            throw new ConsensusException.Overloaded("the query has passed its deadline, or is cancelled");
        }
        query.heap.requireRoom();
    }
}
