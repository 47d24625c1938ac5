// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;
import redis.clients.jedis.Response;

/**
 * One node is down during 100,000 writes, and the others compact the log meanwhile. It must recover by a snapshot from
 * a peer. Another node is killed and must recover from its own snapshot and log. All nodes have little memory.
 */
public final class RecoveryScenario implements Scenario {
    private static final int WRITES = 100_000;
    private static final int KEYS = 50_000;
    private static final int VALUE_BYTES = 100;
    private static final int PIPELINE = 500;
    private static final int CLIENTS = 4;
    private static final int TRAILING_ENTRIES = 50;

    @Override
    public String name() {
        return "recovery through snapshot, checkpoint and log";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        List<String> flags =
                List.of("--snapshot-entries", "100", "--trailing-entries", Integer.toString(TRAILING_ENTRIES));
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, flags)) {
            cluster.start();
            missSnapshots(cluster);
            restart(cluster);
            cluster.stop();
        }
    }

    private static void missSnapshots(KvCluster cluster) throws Exception {
        NodeProcess absent = cluster.nodes().get(2);
        List<NodeProcess> present = cluster.nodes().subList(0, 2);
        write(present, 1_000);
        cluster.awaitCaughtUp(absent);
        long left = absent.number("applied_index");
        absent.kill();
        cluster.awaitLeader();
        long began = System.nanoTime();
        write(present, WRITES);
        double seconds = (System.nanoTime() - began) / 1e9;
        print("  %,d writes without %s in %.1f s, %,.0f/s", WRITES, absent.id(), seconds, WRITES / seconds);
        for (NodeProcess node : present) {
            cluster.await(
                    node.id() + " to compact the log above index " + left,
                    () -> node.number("snapshot_index") > left + TRAILING_ENTRIES);
        }
        began = System.nanoTime();
        absent.start();
        String digest = cluster.awaitSameDigest();
        require(absent.timesLogged("snapshot installed") > 0, absent.id() + " did not recover by a snapshot");
        print(
                "  %s was at index %d and recovered by a snapshot in %.1f s; all nodes at %s",
                absent.id(), left, (System.nanoTime() - began) / 1e9, digest);
    }

    private static void restart(KvCluster cluster) throws Exception {
        NodeProcess node = cluster.nodes().getFirst();
        do {
            write(List.of(node), 10);
        } while (node.number("applied_index") <= node.number("snapshot_index"));
        long snapshot = node.number("snapshot_index");
        node.kill();
        cluster.awaitLeader();
        long began = System.nanoTime();
        node.start();
        cluster.awaitCaughtUp(node);
        String digest = cluster.awaitSameDigest();
        require(
                node.timesLogged("restored snapshot at index " + snapshot) > 0,
                node.id() + " did not restore its checkpoint");
        print(
                "  %s replayed its checkpoint of index %d and the log in %.1f s; all nodes at %s",
                node.id(), snapshot, (System.nanoTime() - began) / 1e9, digest);
    }

    private static void write(List<NodeProcess> nodes, int count) throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                int number = i;
                NodeProcess node = nodes.get(i % nodes.size());
                running.add(clients.submit(() -> writeShare(node, number, count)));
            }
            for (Future<?> client : running) {
                client.get();
            }
        } finally {
            clients.shutdownNow();
        }
    }

    private static void writeShare(NodeProcess node, int number, int count) {
        try (Jedis jedis = node.connect()) {
            List<Response<String>> responses = new ArrayList<>();
            Pipeline pipeline = jedis.pipelined();
            for (int i = number; i < count; i += CLIENTS) {
                String key = "key" + i % KEYS;
                responses.add(pipeline.set(
                        key, (key + "=" + i + ";").repeat(VALUE_BYTES).substring(0, VALUE_BYTES)));
                if (responses.size() == PIPELINE || i + CLIENTS >= count) {
                    pipeline.sync();
                    responses.forEach(Response::get);
                    responses.clear();
                }
            }
        }
    }
}
