// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import java.util.random.RandomGenerator;

/**
 * Draws the random delays before elections. Each call returns a new value. Not thread-safe.
 *
 * <p>Elections back off while answers or timers are late, because more attempts would only add to the load. Silence is
 * no such sign, so a group elects a leader soon after a partition ends.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class ElectionDelays {
    private static final int DOUBLINGS_MAX = 3;

    /** This many attempts in a row with nothing late undo one doubling. */
    private static final int ATTEMPTS_PER_HALVING = 8;

    private final long electionTimeoutNanos;
    private final RandomGenerator random;
    private int doublings;
    private int timelyAttempts;
    private boolean isLate;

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

    /** Records that an answer has arrived after the end of its attempt. */
    public void late() {
        isLate = true;
    }

    /** Records that the timer of an attempt has fired this long after its time. A long delay shows a starved processor. */
    public void timedOut(long overdueNanos) {
        isLate |= overdueNanos > electionTimeoutNanos / 8;
    }

    /** Begins an attempt. Returns how often to double its timeout: once more than before if something was late. */
    public int beginAttempt() {
        if (isLate) {
            doublings = Math.min(doublings + 1, DOUBLINGS_MAX);
            timelyAttempts = 0;
        } else if (++timelyAttempts == ATTEMPTS_PER_HALVING) {
            doublings = Math.max(doublings - 1, 0);
            timelyAttempts = 0;
        }
        isLate = false;
        return doublings;
    }

    /** Ends the back-off, because the group has a leader. */
    public void reset() {
        doublings = 0;
        isLate = false;
    }
}
