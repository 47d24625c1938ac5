// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * A command, as the state machine of each replica receives it.
 *
 * @param index the index of the log entry that contains the command, counted from 1; 0 if it is not known yet, which is
 *     the case when a primary executes a request
 * @param ordinal the position of the command within that entry, counted from 0
 * @param timeMillis the time in milliseconds since the epoch, by the wall clocks of most voters; never decreases
 *     from one command to the next. Use it instead of a clock
 * @param seed set by the leader and equal on all replicas; see {@link #random()}
 * @param session the session of the replica that proposed the command. A replica keeps its session until the session
 *     expires, see {@link ReplicatedState#sessionExpired}; session ids are never reused. 0 if there is no group
 * @param payload the bytes that were passed to {@code propose}
 */
public record Command(long index, int ordinal, long timeMillis, long seed, long session, Bytes payload) {
    /** Creates a command without a session, for tests of a state machine. */
    public Command(long index, int ordinal, long timeMillis, long seed, Bytes payload) {
        this(index, ordinal, timeMillis, seed, 0, payload);
    }

    /**
     * Returns a random generator that produces the same numbers on every replica. Use it instead of any other source of
     * randomness.
     */
    public RandomGenerator random() {
        return new SplittableRandom(seed ^ (ordinal * 0x9E3779B97F4A7C15L));
    }
}
