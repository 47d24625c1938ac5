// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.PeerId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Selects the peers that a leader asks to confirm {@linkplain ReadRounds rounds of reads}. While rounds are frequent, it
 * asks only the peers that have answered first and were enough. If they do not answer within 5 ms, it asks all peers.
 * Safety does not depend on this choice, because a round always needs the answers of a quorum.
 */
public final class FastestPeers {
    /** Rounds that are less frequent or take longer go to all peers. Their timer would cost more than the messages. */
    private static final long QUICK_NANOS = Duration.ofMillis(2).toNanos();

    private static final long TIMEOUT_NANOS = Duration.ofMillis(5).toNanos();

    /** After this time, one round goes to all peers, because others may be faster now. */
    private static final long VALID_NANOS = Duration.ofMillis(100).toNanos();

    private final Set<PeerId> fastest = new HashSet<>();
    private boolean isQuorum;
    private long measuredRound;
    private long measuredAt;
    private long lastRound;
    private long lastRoundAt;
    private long confirmed;
    private long timeoutAt = Long.MAX_VALUE;

    /** Creates an object that is used for one leadership. */
    public FastestPeers(long nowNanos) {
        measuredAt = nowNanos - QUICK_NANOS;
    }

    /** Records the start of a round. Returns whether it goes only to the peers that this object {@link #contains}. */
    public boolean begin(long round, long nowNanos) {
        boolean isLimited = isQuorum && nowNanos - lastRoundAt < QUICK_NANOS && nowNanos - measuredAt < VALID_NANOS;
        lastRound = round;
        lastRoundAt = nowNanos;
        timeoutAt = isLimited ? Math.min(timeoutAt, nowNanos + TIMEOUT_NANOS) : Long.MAX_VALUE;
        if (!isLimited && nowNanos - measuredAt >= QUICK_NANOS) {
            fastest.clear();
            isQuorum = false;
            measuredRound = round;
            measuredAt = nowNanos;
        }
        return isLimited;
    }

    /** Returns whether the peer is one of the fastest. */
    public boolean contains(PeerId peer) {
        return fastest.contains(peer);
    }

    /**
     * Records the answer of a peer.
     *
     * @param confirmedRound the newest round that a quorum has answered, including this answer
     */
    public void answered(PeerId peer, long round, long confirmedRound, long nowNanos) {
        if (!isQuorum && round >= measuredRound && nowNanos - measuredAt < QUICK_NANOS) {
            fastest.add(peer);
            isQuorum = confirmedRound >= measuredRound;
        }
        if (confirmedRound > confirmed && timeoutAt != Long.MAX_VALUE) {
            timeoutAt = confirmedRound >= lastRound ? Long.MAX_VALUE : lastRoundAt + TIMEOUT_NANOS;
        }
        confirmed = confirmedRound;
    }

    /** Returns when {@link #timesOut} must be called, or {@link Long#MAX_VALUE}. */
    public long wakeAtNanos() {
        return timeoutAt;
    }

    /** Returns true once if the fastest peers have not answered in time. The leader must then ask all peers. */
    public boolean timesOut(long nowNanos) {
        if (nowNanos < timeoutAt) {
            return false;
        }
        timeoutAt = Long.MAX_VALUE;
        isQuorum = false;
        return true;
    }
}
