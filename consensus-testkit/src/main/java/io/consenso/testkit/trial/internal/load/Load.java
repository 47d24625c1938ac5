// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.load;

import io.consenso.runtime.ReplicaOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * How the clients of a run send their requests, and how many of them a replica accepts. In two of three runs every
 * client waits for its answers. In the others, some clients send at a fixed rate or in bursts without waiting.
 *
 * @param patterns how each client sends its requests
 * @param interval the mean time between two queries of a client that only reads; commands are sent a quarter as often
 * @param burst the number of requests in a burst
 * @param pendingMax the maximum number of waiting commands, and of waiting queries, at a replica
 * @param pendingBytesMax the maximum number of bytes of waiting commands at a replica
 */
public record Load(List<RequestPattern> patterns, Duration interval, int burst, int pendingMax, long pendingBytesMax) {
    /** Two clients, one of which sends bursts. */
    public static final Load BURSTS = new Load(
            List.of(RequestPattern.CLOSED_LOOP, RequestPattern.BURSTS), Duration.ofMillis(40), 96, 65_536, 64 << 20);

    /** Two clients that wait for their answers. */
    public static final Load LIGHT = new Load(
            List.of(RequestPattern.CLOSED_LOOP, RequestPattern.CLOSED_LOOP),
            Duration.ofMillis(40),
            0,
            65_536,
            64 << 20);

    /** How a client sends its requests. */
    public enum RequestPattern {
        /** Waits for each answer, and then for a random time before the next request. */
        CLOSED_LOOP,
        /** Sends queries without waiting, more often than heartbeats. */
        READS,
        /** Sends commands without waiting. */
        WRITES,
        /** Sends many requests within milliseconds, then nothing for seconds. */
        BURSTS
    }

    public Load {
        patterns = List.copyOf(patterns);
    }

    /** Draws a load. The first client always waits for its answers, so that it can measure progress. */
    public static Load draw(RandomGenerator random, int clients) {
        boolean isOpen = random.nextInt(3) == 0;
        List<RequestPattern> drawn =
                List.of(RequestPattern.values()[random.nextInt(4)], RequestPattern.values()[random.nextInt(4)]);
        List<RequestPattern> patterns = new ArrayList<>();
        for (int client = 0; client < clients; client++) {
            patterns.add(
                    isOpen && (client == 1 || client == 2) ? drawn.get(random.nextInt(2)) : RequestPattern.CLOSED_LOOP);
        }
        boolean isBounded = random.nextInt(3) == 0;
        return new Load(
                patterns,
                Duration.ofMillis(25 + random.nextInt(20)),
                32 << random.nextInt(4),
                isBounded ? 4 << random.nextInt(5) : 65_536,
                isBounded ? 512 << random.nextInt(8) : 64 << 20);
    }

    /** Returns how a client sends its requests. The additional client after the last one only reads. */
    RequestPattern pattern(int client) {
        return client < patterns.size() ? patterns.get(client) : RequestPattern.READS;
    }

    /**
     * Returns the options of a replica with the limits of this load. One replica has lower limits than the others. If
     * it leads, the others send it more than it accepts.
     */
    public ReplicaOptions bounded(ReplicaOptions options, boolean isSmallest) {
        int times = isSmallest ? 1 : 8;
        return options.toBuilder()
                .pendingMax(times * pendingMax, times * pendingBytesMax)
                .build();
    }
}
