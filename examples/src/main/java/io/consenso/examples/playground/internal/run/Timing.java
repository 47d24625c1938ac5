// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.playground.internal.run;

import java.time.Duration;

/**
 * The delays of a run.
 *
 * @param isReal whether the run uses real time
 * @param delayMax the longest time that a message takes
 * @param processingMax the longest time that a process takes to handle a message
 * @param heartbeatEvery the time between two heartbeats
 * @param limit the time after which a run is stopped
 */
public record Timing(
        boolean isReal, Duration delayMax, Duration processingMax, Duration heartbeatEvery, Duration limit) {
    /** For simulated processes: a message takes about 2 ms. */
    public static Timing simulated() {
        return new Timing(
                false, Duration.ofMillis(10), Duration.ofMillis(2), Duration.ofMillis(20), Duration.ofSeconds(60));
    }

    /** For sockets on this machine. The limits are long because the machine can be busy with other work. */
    public static Timing sockets() {
        return new Timing(
                true, Duration.ofMillis(150), Duration.ofMillis(250), Duration.ofMillis(100), Duration.ofSeconds(60));
    }

    /** Converts a time of the simulation to a time of this run. In real time everything takes longer. */
    public long millis(long simulated) {
        return isReal ? simulated * 10 : simulated;
    }
}
