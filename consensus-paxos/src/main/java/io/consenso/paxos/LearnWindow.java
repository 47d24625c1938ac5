// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

/**
 * Chooses how many bytes of entries to request at once, and how long to wait for the answer. A request may cover
 * several messages, because a replica must catch up faster than the leader writes. It gets smaller when the answer
 * takes long, because heartbeats wait behind the answer.
 *
 * <p>If long answers arrive twice, the replica waits longer before it repeats a request.
 */
final class LearnWindow {
    private static final int MESSAGES_MAX = 16;

    /** A shorter answer that comes twice does not fill a link. */
    private static final long LONG_ANSWER_BYTES = 8 << 10;

    private static final int SLOW_ELECTION_TIMEOUTS_MAX = 8;

    private final PaxosOptions options;
    private long bytes;
    private long askedAt;
    private long fastestNanos = Long.MAX_VALUE;
    private long timeoutNanos;

    /** The shortest timeout while the link is so slow that repeated requests have filled it; otherwise 0. */
    private long slowNanos;

    LearnWindow(PaxosOptions options) {
        this.options = options;
        bytes = options.entriesBytesMax();
        timeoutNanos = timeoutNanosMax();
    }

    private long timeoutNanosMax() {
        return options.electionTimeout().toNanos() / 2;
    }

    /** Returns the maximum number of bytes for the next request. */
    long bytes() {
        return bytes;
    }

    /** Returns the time after which an unanswered request is considered lost. */
    long timeoutNanos() {
        return Math.max(timeoutNanos, slowNanos);
    }

    void asked(long nowNanos) {
        askedAt = nowNanos;
    }

    /** Records that the last message of the answer has arrived. */
    void answered(long nowNanos) {
        long tookNanos = nowNanos - askedAt;
        if (4 * tookNanos < slowNanos) {
            slowNanos = slowNanos > options.electionTimeout().toNanos() ? slowNanos / 2 : 0;
        }
        fastestNanos = Math.min(fastestNanos, tookNanos);
        boolean isQuick = tookNanos - fastestNanos <= options.electionTimeout().toNanos() / 8;
        resize(isQuick ? 2 * bytes : bytes / 2);
        timeoutNanos =
                Math.min(Math.max(2 * tookNanos, options.heartbeatInterval().toNanos()), timeoutNanosMax());
    }

    /** Records an answer with this many bytes of values that had arrived before, so its request was not lost. */
    void repeated(long knownBytes) {
        if (knownBytes >= LONG_ANSWER_BYTES) {
            long electionNanos = options.electionTimeout().toNanos();
            slowNanos = Math.min(Math.max(2 * slowNanos, electionNanos), SLOW_ELECTION_TIMEOUTS_MAX * electionNanos);
        }
    }

    /** Records that the answer has not arrived in time. */
    void lost() {
        resize(bytes / 2);
        timeoutNanos = Math.min(2 * timeoutNanos, timeoutNanosMax());
    }

    private void resize(long wanted) {
        long min = options.entriesBytesMax();
        bytes = Math.min(Math.max(wanted, min), MESSAGES_MAX * min);
    }
}
