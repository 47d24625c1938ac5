// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.query;

import io.consenso.ConsensusException;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The query that runs on the calling thread. Queries share their views, so a view cannot know it. */
public final class RunningQuery {
    private static final ThreadLocal<@Nullable Future<?>> ANSWER = new ThreadLocal<>();

    private RunningQuery() {}

    /** Runs a query that is useless as soon as this future is done. */
    public static <T> T run(Future<?> answer, Supplier<T> query) {
        Future<?> outer = ANSWER.get();
        ANSWER.set(answer);
        try {
            return query.get();
        } finally {
            ANSWER.set(outer);
        }
    }

    /** Throws if the query of this thread has passed its deadline, or is cancelled. Reads no clock. */
    public static void requireAwaited() {
        Future<?> answer = ANSWER.get();
        if (answer != null && answer.isDone()) {
            throw new ConsensusException.Overloaded("the query has passed its deadline, or is cancelled");
        }
    }
}
