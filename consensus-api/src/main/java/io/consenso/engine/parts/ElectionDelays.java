// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import java.util.random.RandomGenerator;

/** Draws the random delays before elections. Each call returns a new value. Not thread-safe. */
@Internal
public final class ElectionDelays {
    private final long electionTimeoutNanos;
    private final RandomGenerator random;

    /** Creates the delays for this election timeout. */
    public ElectionDelays(long electionTimeoutNanos, RandomGenerator random) {
        this.electionTimeoutNanos = electionTimeoutNanos;
        this.random = random;
    }

    /** Returns how long to wait for a leader: between one and two election timeouts. */
    public long timeoutNanos() {
        return electionTimeoutNanos + random.nextLong(electionTimeoutNanos);
    }

    /**
     * Returns how long to wait before another attempt: between 1/8 and 1/4 of the election timeout. This is much longer
     * than a round trip, so two candidates rarely collide.
     */
    public long retryNanos() {
        return random.nextLong(electionTimeoutNanos / 8, electionTimeoutNanos / 4 + 1);
    }

    /**
     * Returns how long to wait after the leader's connection has closed: between 1/64 and 1/16 of the election timeout.
     * Every follower should notice the closed connection within this time.
     */
    public long earlyNanos() {
        return random.nextLong(electionTimeoutNanos / 64, electionTimeoutNanos / 16 + 1);
    }
}
