// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.Bytes;
import java.io.Closeable;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Running groups with default options, in virtual or in real time. */
interface Testbed extends Closeable {
    /** The speeds of all members. The rate of a link applies to each direction between two nodes. */
    record Speeds(Duration roundTrip, long linkBytesPerSecond, long diskBytesPerSecond, Duration apply) {
        static final long UNLIMITED = 100_000_000_000L;

        static Speeds ofLink(int roundTripMillis, long megabits) {
            return new Speeds(Duration.ofMillis(roundTripMillis), megabits * 125_000, UNLIMITED, Duration.ZERO);
        }
    }

    long nowNanos();

    /** Schedules an action. Actions run one at a time. */
    void after(Duration delay, Runnable action);

    /** Lets this time pass. */
    void run(Duration time);

    /** Submits a command on the member that led the group at the start. */
    CompletableFuture<Bytes> propose(int group, Bytes command);

    /** Returns the highest epoch of any member of the group. */
    long epoch(int group);

    /** Returns the bytes that all nodes have sent. */
    long bytesSent();
}
