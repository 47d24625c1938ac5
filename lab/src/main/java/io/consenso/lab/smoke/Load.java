// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import redis.clients.jedis.Jedis;

/** Clients that write until they are stopped, and record what they wrote. */
final class Load implements AutoCloseable {
    private final KvCluster cluster;
    private final List<Writer> writers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong writes = new AtomicLong();

    /** @param onAcknowledged receives the start time of each acknowledged write, in nanoseconds */
    Load(KvCluster cluster, int clients, LongConsumer onAcknowledged) {
        this(cluster, cluster.nodes(), clients, onAcknowledged);
    }

    /**
     * @param nodes the nodes that the clients use, also those that are not running yet
     * @param onAcknowledged receives the start time of each acknowledged write, in nanoseconds
     */
    Load(KvCluster cluster, List<NodeProcess> nodes, int clients, LongConsumer onAcknowledged) {
        this.cluster = cluster;
        for (int i = 0; i < clients; i++) {
            Writer writer = new Writer(i, nodes, onAcknowledged.andThen(began -> writes.incrementAndGet()));
            writers.add(writer);
            threads.add(new Thread(writer, "writer-" + i));
        }
        threads.forEach(Thread::start);
    }

    /** Waits until so many writes are acknowledged in all. How long that takes depends on the machine. */
    void awaitAcknowledged(long count) throws InterruptedException {
        cluster.await(count + " acknowledged writes", () -> writes.get() >= count);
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
     * Checks the result after {@link #close}. Throws if a write was lost or executed twice, a reply was wrong, the
     * nodes differ, or there were fewer acknowledged writes than {@code acknowledgedMin}.
     */
    void check(long acknowledgedMin) throws InterruptedException {
        List<Ledger> ledgers = writers.stream().map(Writer::ledger).toList();
        try (Jedis jedis = cluster.awaitLeader().connect()) {
            for (Ledger ledger : ledgers) {
                for (int token = 0; token < ledger.tokens(); token += Ledger.TOKENS_PER_KEY) {
                    String content = jedis.get(ledger.logKey(token));
                    ledger.checkLog(token, content == null ? "" : content);
                }
                ledger.checkCount(Long.parseLong(jedis.get(ledger.counterKey())));
            }
        }
        long acknowledged =
                ledgers.stream().mapToLong(Ledger::acknowledgedCount).sum();
        long unknown = ledgers.stream().mapToLong(Ledger::unknownCount).sum();
        String digest = cluster.awaitSameDigest();
        Smoke.print("  %,d writes acknowledged, %d unknown; all nodes at %s", acknowledged, unknown, digest);
        List<String> wrong =
                ledgers.stream().flatMap(ledger -> ledger.wrong().stream()).toList();
        if (!wrong.isEmpty()) {
            throw new IllegalStateException(wrong.size() + " findings, first: " + wrong.get(0));
        }
        if (acknowledged < acknowledgedMin) {
            throw new IllegalStateException("too few acknowledged writes: " + acknowledged);
        }
    }
}
