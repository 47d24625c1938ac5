// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.tests.processes.load.Load;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import redis.clients.jedis.Jedis;

/** Runs {@link Writer}s until it is closed. */
final class KvLoad extends Load {
    private final KvCluster cluster;
    private long takenNanos = System.nanoTime();

    /** Starts the clients. They use all processes that the cluster has now, also those that are no members yet. */
    KvLoad(KvCluster cluster, int clients) {
        super(cluster::await);
        this.cluster = cluster;
        List<Supplier<Jedis>> nodes = cluster.processes().stream()
                .<Supplier<Jedis>>map(node -> node::connect)
                .toList();
        start(clients, Duration.ZERO, number -> new Writer(number, nodes, audit()));
    }

    /** Returns the longest time without an acknowledged write since the last call. */
    long takeLongestPauseMillis() {
        long fromNanos = takenNanos;
        takenNanos = System.nanoTime();
        return TimeUnit.NANOSECONDS.toMillis(audit().timings().writes().longestPauseNanos(fromNanos, takenNanos));
    }

    /** Stops the clients and waits for their last requests. */
    @Override
    public void close() {
        try {
            stop();
        } finally {
            super.close();
        }
    }

    /**
     * Checks the result after {@link #close}. Throws if a write was lost or executed twice, the replies are not
     * linearizable, the nodes differ, or there were fewer acknowledged writes than {@code acknowledgedMin}.
     */
    void check(long acknowledgedMin) throws InterruptedException {
        try (Jedis jedis = cluster.awaitLeader().connect()) {
            Writer.check(jedis, audit());
        }
        print("  %s; all nodes at %s", audit().summary(), cluster.awaitSameDigest());
        require(audit().acknowledgedCount() >= acknowledgedMin, "too few acknowledged writes");
    }
}
