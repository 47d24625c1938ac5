// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.load;

import io.consenso.testkit.history.Operation.Kind;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.OptionalLong;
import java.util.function.Predicate;

/** When requests were sent and answered, by {@link System#nanoTime}. */
public record Timings(List<Timing> all) {
    /** One answered request. */
    public record Timing(long client, String key, Kind kind, long begunNanos, long atNanos) {}

    public Timings where(Predicate<Timing> condition) {
        return new Timings(all.stream().filter(condition).toList());
    }

    public Timings writes() {
        return where(each -> each.kind() == Kind.COMMAND);
    }

    /** Returns the requests that were answered in this time. */
    public Timings between(long fromNanos, long toNanos) {
        return where(each -> each.atNanos() >= fromNanos && each.atNanos() <= toNanos);
    }

    public int count() {
        return all.size();
    }

    /** Returns the time of the first answer. */
    public OptionalLong firstNanos() {
        return all.stream().mapToLong(Timing::atNanos).min();
    }

    public LongSummaryStatistics waitsNanos() {
        return all.stream()
                .mapToLong(each -> each.atNanos() - each.begunNanos())
                .summaryStatistics();
    }

    /** Returns the longest part of this time without an answer. */
    public long longestPauseNanos(long fromNanos, long toNanos) {
        long[] times = between(fromNanos, toNanos).all.stream()
                .mapToLong(Timing::atNanos)
                .sorted()
                .toArray();
        long longest = 0;
        long last = fromNanos;
        for (long at : times) {
            longest = Math.max(longest, at - last);
            last = at;
        }
        return Math.max(longest, toNanos - last);
    }
}
