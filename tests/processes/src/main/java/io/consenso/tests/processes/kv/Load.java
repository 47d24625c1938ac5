// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.tests.processes.availability.Acknowledgements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import redis.clients.jedis.Jedis;

/** Clients that write until they are stopped, and record what they wrote. */
final class Load implements AutoCloseable {
    private final KvCluster cluster;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Acknowledgements acknowledgements = new Acknowledgements();

    /** Starts the clients. They use all processes that the cluster has now, also those that are no members yet. */
    Load(KvCluster cluster, int clients) {
        this.cluster = cluster;
        List<Supplier<Jedis>> nodes = cluster.processes().stream()
                .<Supplier<Jedis>>map(node -> node::connect)
                .toList();
        for (int i = 0; i < clients; i++) {
            Writer writer = new Writer(i, nodes, acknowledgements);
            writers.add(writer);
            threads.add(new Thread(writer, "writer-" + i));
        }
        threads.forEach(Thread::start);
    }

    /** Waits until so many writes are acknowledged in all. How long that takes depends on the machine. */
    void awaitAcknowledged(long count) throws InterruptedException {
        cluster.await(count + " acknowledged writes", () -> {
            writers.forEach(Writer::requireNoFailure);
            return acknowledgements.count() >= count;
        });
    }

    void awaitMore(long count) throws InterruptedException {
        awaitAcknowledged(acknowledgements.count() + count);
    }

    /** Waits for a write that begins from now on, and returns the time of its acknowledgement. */
    long awaitNewWriteNanos() throws InterruptedException {
        long now = System.nanoTime();
        return cluster.find(
                "a new write",
                () -> acknowledgements.firstBegunSince(now).stream().boxed().findFirst());
    }

    /** Returns the longest time without an acknowledged write since the last call. */
    long takeLongestPauseMillis() {
        return acknowledgements.takeLongestPauseMillis();
    }

    /** Stops the clients and waits for their last requests. */
    @Override
    public void close() {
        writers.forEach(Writer::stop);
        try {
            for (Thread thread : threads) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Checks the result after {@link #close}. Throws if a write was lost or executed twice, the replies are not
     * linearizable, the nodes differ, or there were fewer acknowledged writes than {@code acknowledgedMin}.
     */
    void check(long acknowledgedMin) throws InterruptedException {
        int unknown;
        try (Jedis jedis = cluster.awaitLeader().connect()) {
            unknown = writers.stream().mapToInt(writer -> writer.check(jedis)).sum();
        }
        int acknowledged = acknowledgements.count();
        String digest = cluster.awaitSameDigest();
        print("  %,d writes acknowledged, %d unknown; all nodes at %s", acknowledged, unknown, digest);
        require(acknowledged >= acknowledgedMin, "too few acknowledged writes: " + acknowledged);
    }
}
