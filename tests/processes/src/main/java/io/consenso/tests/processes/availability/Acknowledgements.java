// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;

/** Remembers when writes were acknowledged. All times are those of one clock, in nanoseconds. Thread-safe. */
public final class Acknowledgements {
    private final List<Write> writes = new ArrayList<>();
    private long lastBegunNanos = Long.MIN_VALUE;
    private long takenNanos = System.nanoTime();

    private record Write(int client, long begunNanos, long atNanos) {}

    public synchronized void add(int client, long begunNanos, long atNanos) {
        writes.add(new Write(client, begunNanos, atNanos));
        lastBegunNanos = Math.max(lastBegunNanos, begunNanos);
        notifyAll();
    }

    /** Waits for a write that has begun at this time or later. Returns false after the timeout. */
    synchronized boolean await(long begunNanos, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (lastBegunNanos < begunNanos && deadline - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        return lastBegunNanos >= begunNanos;
    }

    OptionalLong firstSince(long fromNanos) {
        long[] times = times(fromNanos, Long.MAX_VALUE, client -> true);
        return times.length == 0 ? OptionalLong.empty() : OptionalLong.of(times[0]);
    }

    /** Returns when the first write was acknowledged that has begun at this time or later. */
    public synchronized OptionalLong firstBegunSince(long begunNanos) {
        return writes.stream()
                .filter(write -> write.begunNanos() >= begunNanos)
                .mapToLong(Write::atNanos)
                .min();
    }

    public synchronized int count() {
        return writes.size();
    }

    /** Returns the longest time without an acknowledgement since the last call. The clock is {@link System#nanoTime}. */
    public synchronized long takeLongestPauseMillis() {
        long fromNanos = takenNanos;
        takenNanos = System.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(longestPauseNanos(fromNanos, takenNanos, client -> true));
    }

    int count(long fromNanos, long toNanos) {
        return times(fromNanos, toNanos, client -> true).length;
    }

    /** Returns the longest part of this time in which none of these clients got an acknowledgement. */
    long longestPauseNanos(long fromNanos, long toNanos, IntPredicate clients) {
        long longest = 0;
        long last = fromNanos;
        for (long at : times(fromNanos, toNanos, clients)) {
            longest = Math.max(longest, at - last);
            last = at;
        }
        return Math.max(longest, toNanos - last);
    }

    private synchronized long[] times(long fromNanos, long toNanos, IntPredicate clients) {
        return writes.stream()
                .filter(write -> clients.test(write.client()))
                .mapToLong(Write::atNanos)
                .filter(at -> at >= fromNanos && at <= toNanos)
                .sorted()
                .toArray();
    }
}
