// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.client;

import io.consenso.internal.flow.Shedder;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Limits the queries to one replica while their answers queue up on the link, where nothing can drop or pass them. There is
 * no limit until long answers are late. Client lane only.
 *
 * <p>A query keeps its place until the reply to it or to any later request arrives. So a query that waits for the state
 * machine frees its place with the first question about it, and an expired one only when the link has carried its answer.
 */
final class QueryWindow {
    /** Longer than the pause before the first question about a query. */
    private static final long QUEUE_NANOS = Duration.ofMillis(300).toNanos();

    private static final int SHORT_BYTES_MAX = 1 << 10;
    private static final int SENT_MAX = 4_096;
    private static final long UNLIMITED = Long.MAX_VALUE;

    /** Judges the queries that wait for a place. */
    final Shedder shedder = new Shedder();

    private final ArrayDeque<Sent> sent = new ArrayDeque<>(2);
    private long limit = UNLIMITED;
    private long answers;
    private long bytes;
    private long limitedAtNanos = Long.MIN_VALUE;
    private long timeoutNanos;

    /** The time of a reply that has waited for no other answer. */
    private long baseNanos;

    /** A query, with the totals that had arrived before it was sent. */
    private record Sent(long id, long atNanos, long answers, long bytes) {}

    void sent(long id, long queryTimeoutNanos, long nowNanos) {
        timeoutNanos = Math.max(timeoutNanos, queryTimeoutNanos);
        if (sent.size() < SENT_MAX) {
            sent.add(new Sent(id, nowNanos, answers, bytes));
        }
    }

    void answered(long id, int length, boolean areQueriesHeld, long nowNanos) {
        answers++;
        bytes += length;
        limitedAtNanos = limit == UNLIMITED ? limitedAtNanos : nowNanos;
        replied(id, areQueriesHeld, nowNanos);
    }

    /** A location passes queries that wait for their read index. On a busy link, that would free their places too early. */
    void located(long id, boolean areQueriesHeld, long nowNanos) {
        if (!wasBusySince(nowNanos - targetNanos() / 2)) {
            replied(id, areQueriesHeld, nowNanos);
        }
    }

    /** Frees the places up to this id, and fits the limit to the rate of the answers since the oldest query was sent. */
    private void replied(long id, boolean areQueriesHeld, long nowNanos) {
        Sent oldest = sent.peek();
        if (oldest == null) {
            return;
        }
        long nanos = Math.max(1, nowNanos - oldest.atNanos());
        long count = answers - oldest.answers();
        if (id - oldest.id() >= 0) {
            baseNanos = count <= 1 ? nanos : Math.min(baseNanos, nanos);
        } else if (nanos <= targetNanos()) {
            return;
        }
        while (!sent.isEmpty() && id - sent.element().id() >= 0) {
            sent.remove();
        }
        boolean isCongested = nanos > targetNanos() && bytes - oldest.bytes() > count * SHORT_BYTES_MAX;
        if (!isCongested && (limit == UNLIMITED || !areQueriesHeld)) {
            limit = UNLIMITED;
        } else if (count > 0) {
            limit = Math.max(1, (long) ((double) count * (double) targetNanos() / (double) nanos));
        }
    }

    /** Returns how long the answers of a full window take. */
    private long targetNanos() {
        return baseNanos + Math.min(baseNanos + QUEUE_NANOS, timeoutNanos / 3);
    }

    boolean isFull() {
        return sent.size() >= limit;
    }

    /** Returns whether the link has delivered answers at its limit since this time. A silent link has not. */
    boolean wasBusySince(long nanos) {
        return limitedAtNanos > nanos;
    }
}
