// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.environment;

import io.consenso.Bytes;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.LinkOptions;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The conditions of one run, drawn from its seed. Bounds are small, so that snapshots, their transfer and full queues
 * occur all the time. Runs differ in character (Groce et al., 2012, "Swarm testing").
 *
 * @param replicas the number of replicas
 * @param links the behavior of the network
 * @param disk the speed of every disk
 * @param options the options of every replica
 * @param clients the number of clients
 * @param thinking the mean time between an answer and the next request of a client
 * @param limits the limits of every engine
 * @param state the size of the state
 */
public record Environment(
        int replicas,
        LinkOptions links,
        DiskOptions disk,
        ReplicaOptions options,
        int clients,
        Duration thinking,
        EngineLimits limits,
        StateSize state) {
    /** The name of the first group. */
    public static final String FIRST_GROUP = "default";

    private static final long BYTES_MAX = 64L << 20;

    /** The maximum size of an entry with small bounds. */
    private static final int ENTRY_BYTES = 8 << 10;

    /** The smallest piece of a snapshot with files or events. */
    private static final int CHUNK_BYTES_MIN = 1 << 10;

    /** The size of a snapshot without the state. */
    private static final int SNAPSHOT_OVERHEAD = 8 << 10;

    /**
     * The costs of a large state.
     *
     * @param bytes the additional size of a snapshot
     * @param writing how long it takes to write a snapshot
     * @param restoring how long it takes to restore a snapshot
     * @param replyBytes the additional size of each reply to a command, which the sessions store
     */
    public record StateSize(int bytes, Duration writing, Duration restoring, int replyBytes) {
        static final StateSize SMALL = new StateSize(0, Duration.ZERO, Duration.ZERO, 0);

        public Bytes padded(Bytes reply) {
            return replyBytes == 0 ? reply : Bytes.wrap(Arrays.copyOf(reply.toArray(), reply.length() + replyBytes));
        }

        /** Returns a copy, so that the history does not keep the long reply in memory. */
        public Bytes unpadded(Bytes reply) {
            return replyBytes == 0
                    ? reply
                    : Bytes.wrap(reply.slice(0, reply.length() - replyBytes).toArray());
        }
    }

    /**
     * Draws the environment of a run.
     *
     * @param isAdvised whether the advice of the storages shortens the logs, which a chosen trailing log would prevent
     */
    public static Environment draw(
            RandomGenerator random,
            List<Integer> replicas,
            List<Integer> clients,
            Duration electionTimeout,
            boolean drawsLimits,
            boolean isActive,
            boolean isAdvised) {
        Environment fast = new Environment(
                replicas.get(random.nextInt(replicas.size())),
                links(random),
                disk(random),
                options(random, isAdvised),
                clients.get(random.nextInt(clients.size())),
                Duration.ofMillis(50L << random.nextInt(4)),
                new EngineLimits(electionTimeout, BYTES_MAX),
                StateSize.SMALL);
        return switch (random.nextInt(8)) {
            case 0, 1 -> drawsLimits ? fast.withSlowLinks(random) : fast;
            case 2 -> fast.withSlowState(random, isAdvised);
            case 3 -> drawsLimits ? fast.withSmallLimits(random) : fast;
            case 4 ->
                drawsLimits && isActive && fast.replicas() <= 3 && random.nextInt(8) == 0
                        ? fast.withLongReplies()
                        : fast;
            default -> fast;
        };
    }

    /** Uses replies that exceed what sessions store. Snapshots contain them, so they are rare and have large pieces. */
    private Environment withLongReplies() {
        ReplicaOptions rare = options.toBuilder()
                .snapshotEvery(8, 1 << 20, Duration.ofHours(1))
                .snapshotChunkBytes(1 << 20)
                .build();
        return new Environment(
                replicas,
                LinkOptions.reliable(),
                disk,
                rare,
                2,
                Duration.ofMillis(400),
                limits,
                new StateSize(0, Duration.ZERO, Duration.ZERO, 512 << 10));
    }

    /** Uses bounds of a few kilobytes, which clients reach within seconds when something hangs. */
    private Environment withSmallLimits(RandomGenerator random) {
        EngineLimits small = new EngineLimits(limits.electionTimeout(), 1L << (10 + random.nextInt(4)));
        ReplicaOptions bounded = options.toBuilder()
                .batchBytesMax(ENTRY_BYTES / 2)
                .unsyncedBytesMax(2 * small.bytesMax() + ENTRY_BYTES)
                .snapshotEvery(256, 1 << 20, Duration.ofHours(1))
                .build();
        return new Environment(replicas, links, disk, bounded, 8, Duration.ofMillis(25), small, state);
    }

    /**
     * Returns the maximum bytes that a replica keeps for its disk: its bound and the answer to one request. With
     * Multi-Paxos, a replica that catches up requests up to 16 messages at once.
     */
    public long unsyncedBytesEver() {
        return options.unsyncedBytesMax() + 16 * limits.bytesMax() + ENTRY_BYTES;
    }

    /** Returns the maximum size of an entry. Except in the active style, entries contain replies of any length. */
    public long entryBytesMax(boolean isActive) {
        return hasSmallLimits() && isActive ? ENTRY_BYTES : BYTES_MAX;
    }

    /** Uses round trips of 10 to 800 ms, 256 kbit/s to 100 Mbit/s, and suitable timeouts. */
    private Environment withSlowLinks(RandomGenerator random) {
        long roundTripMillis = random.nextLong(10, 801);
        long bytesPerSecond = 32_000L << random.nextInt(9);
        Duration timeout =
                max(limits.electionTimeout(), Duration.ofMillis(roundTripMillis).multipliedBy(4 + random.nextInt(4)));
        // A piece of a snapshot must not delay heartbeats for longer than the election timeout.
        long chunkMax = Math.min(64 << 10, bytesPerSecond * timeout.toMillis() / 4_000);
        int chunk = (int) (chunkMax >> random.nextInt(3));
        LinkOptions slow = links.withDelay(Duration.ofMillis(roundTripMillis).dividedBy(2), Duration.ofMillis(1))
                .withBandwidth(bytesPerSecond, 256 << 10);
        return new Environment(
                replicas,
                slow,
                disk,
                options.toBuilder()
                        .snapshotChunkBytes(chunk)
                        .requestTimeout(options.requestTimeout().plusMillis(8 * roundTripMillis))
                        // A session must not expire before its first command can arrive.
                        .sessionTtl(options.sessionTtl().plusMillis(20 * roundTripMillis))
                        .build(),
                clients,
                thinking,
                new EngineLimits(timeout, limits.bytesMax()),
                new StateSize(chunk * random.nextInt(20), Duration.ZERO, Duration.ZERO, 0));
    }

    /** Uses a state that takes up to 20 seconds to write or to restore. Both would make snapshots rare. */
    private Environment withSlowState(RandomGenerator random, boolean isAdvised) {
        Duration time = Duration.ofMillis(random.nextLong(20_000));
        StateSize slow = random.nextInt(3) == 0
                ? new StateSize(0, time, Duration.ZERO, 0)
                : new StateSize(0, Duration.ZERO, time, 0);
        return new Environment(
                replicas,
                links,
                disk,
                isAdvised ? options : options.toBuilder().trailingEntries(0).build(),
                2,
                Duration.ofMillis(400),
                limits,
                slow);
    }

    /** Files and events make snapshots longer, and real files take real time. Most runs keep only a few events. */
    public Environment fitTo(Machines<?> machines, RandomGenerator random) {
        if (!machines.hasFiles() && !machines.hasEffects()) {
            return this;
        }
        long feedBytes = 1L << (8 + 2 * random.nextInt(isSlow() ? 3 : 5));
        ReplicaOptions.Builder fitting = options.toBuilder()
                .snapshotChunkBytes(Math.max(options.snapshotChunkBytes(), CHUNK_BYTES_MIN))
                .feedBytesMax(feedBytes)
                .feedRetentionBytes(2 * feedBytes);
        if (machines.hasFiles() && !hasLongReplies() && !hasSmallLimits()) {
            fitting.snapshotEvery(16L << random.nextInt(5), 1 << 20, Duration.ofHours(1));
        }
        return new Environment(replicas, links, disk, fitting.build(), clients, thinking, limits, state);
    }

    /** Returns a copy in which timers slow down as soon as two groups of a node are awake. */
    public Environment withSlowClocks() {
        ReplicaOptions slow = options.toBuilder().groupsAtFullSpeed(1).build();
        return new Environment(replicas, links, disk, slow, clients, thinking, limits, state);
    }

    /** Returns the conditions of a further group on the same nodes. It has few requests, and may sleep between them. */
    public Environment ofFurtherGroup(RandomGenerator random) {
        Duration sleepAfter = Duration.ofMillis(random.nextInt(3) == 0 ? 15_000 : 50 + random.nextInt(1_500));
        return new Environment(
                replicas,
                links,
                disk,
                options.toBuilder().sleepAfter(sleepAfter).build(),
                2,
                Duration.ofMillis(1_000L << random.nextInt(3)),
                limits,
                new StateSize(state.bytes(), state.writing(), state.restoring(), 0));
    }

    /** Returns how many times slower the timers of the engines can be with this number of groups on a node. */
    public int slowdown(int groups) {
        return Math.max(1, 2 * Integer.highestOneBit((groups - 1) / options.groupsAtFullSpeed()));
    }

    /** Returns the limits of a replica with another configuration. */
    public EngineLimits limits(long variant) {
        return variant == 0
                ? limits
                : new EngineLimits(
                        limits.electionTimeout().multipliedBy(10 + variant % 10).dividedBy(10),
                        limits.bytesMax() / (1 + variant % 3));
    }

    /** As {@link #limits(long)}, but for the options of the runtime. */
    public ReplicaOptions options(long variant) {
        return variant == 0
                ? options
                : options.toBuilder()
                        .snapshotEvery(1 + variant % 100, 1 << 20, Duration.ofHours(1))
                        .largeSnapshotBytes(10 * variant)
                        .trailingEntries(variant % 7)
                        .snapshotChunkBytes((int) (options.snapshotChunkBytes() / (1 + variant % 4)))
                        .cacheBytes(1 + variant)
                        .feedBytesMax(options.feedBytesMax() * (1 + variant % 3))
                        .parallelQueriesMax((int) (1 + variant % 5))
                        .build();
    }

    /** As {@link #links}, but without losses and reordering. */
    public LinkOptions linksAtRest() {
        LinkOptions reliable = LinkOptions.reliable();
        return isSlow()
                ? reliable.withDelay(links.delayMin(), links.delayMean())
                        .withBandwidth(links.bytesPerSecond(), links.queuedBytesMax())
                : reliable;
    }

    /** Returns whether replicas can keep only a few kilobytes for a disk that hangs. */
    public boolean hasSmallLimits() {
        return limits.bytesMax() < BYTES_MAX;
    }

    public boolean hasLongReplies() {
        return state.replyBytes() > 0;
    }

    public boolean isSlow() {
        return links.bytesPerSecond() < Long.MAX_VALUE;
    }

    /** Returns how much more time the replicas need to catch up because of slow links and a large state. */
    public Duration catchingUp() {
        Duration restoring = state.restoring().plus(state.writing()).multipliedBy(4);
        return isSlow() ? restoring.plus(transfer().multipliedBy(4)) : restoring;
    }

    private Duration transfer() {
        long bytes = (long) state.bytes() + SNAPSHOT_OVERHEAD;
        long pieces = bytes / options.snapshotChunkBytes() + 2;
        return links.delayMin().multipliedBy(2 * pieces).plusMillis(1_000 * bytes / links.bytesPerSecond());
    }

    private static Duration max(Duration one, Duration other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    private static LinkOptions links(RandomGenerator random) {
        LinkOptions links = switch (random.nextInt(4)) {
            case 0 -> LinkOptions.reliable();
            case 1 ->
                LinkOptions.reliable().withDelay(Duration.ofMillis(1), Duration.ofMillis(1L << random.nextInt(6)));
            case 2 -> LinkOptions.hostile();
            default -> LinkOptions.hostile().withLoss(random.nextDouble(0.1)).withDuplication(random.nextDouble(0.2));
        };
        return links.withInOrder(links.inOrder() || random.nextInt(3) == 0);
    }

    private static DiskOptions disk(RandomGenerator random) {
        DiskOptions disk = DiskOptions.ssd();
        return switch (random.nextInt(4)) {
            case 0 -> disk.withSync(Duration.ofMillis(1), Duration.ofMillis(5));
            case 1 -> disk.withStalls(0.01, Duration.ofMillis(500));
            default -> disk;
        };
    }

    private static ReplicaOptions options(RandomGenerator random, boolean isAdvised) {
        Duration requestTimeout = Duration.ofMillis(500 + random.nextInt(5_000));
        ReplicaOptions.Builder options = ReplicaOptions.builder()
                .servesClients(true)
                .haltOnDivergence(true)
                .requestTimeout(requestTimeout)
                // Half of the groups sleep in each short pause of the clients.
                .sleepAfter(
                        requestTimeout.toMillis() % 2 == 0
                                ? requestTimeout.dividedBy(10)
                                : requestTimeout.multipliedBy(10))
                .sessionTtl(random.nextBoolean() ? Duration.ofHours(1) : Duration.ofSeconds(1 + random.nextInt(5)))
                .snapshotEvery(1L << random.nextInt(9), 1 << 20, Duration.ofHours(1));
        int trailingEntries = random.nextInt(2) == 0 ? 0 : random.nextInt(100);
        if (!isAdvised) {
            options.trailingEntries(trailingEntries);
        }
        return options.snapshotChunkBytes(16 << random.nextInt(9))
                .cacheBytes(1L << random.nextInt(16))
                .build();
    }
}
