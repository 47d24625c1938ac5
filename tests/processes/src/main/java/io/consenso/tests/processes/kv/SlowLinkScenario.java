// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Path;
import java.util.List;
import redis.clients.jedis.Jedis;

/**
 * A node was down and is now connected by a link of 1 MiB/s. It must receive its snapshot, and the others must keep
 * their leader meanwhile.
 */
public final class SlowLinkScenario implements Scenario {
    private static final long BYTES_PER_SECOND = 1 << 20;
    private static final int KEYS = 100;
    private static final int VALUE_BYTES = 100_000;

    @Override
    public String name() {
        return "snapshot over a link of 1 MiB/s";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        List<String> flags = List.of("--snapshot-entries", "20", "--trailing-entries", "5");
        try (KvCluster cluster = KvCluster.withSlowLink(launcher, protocol, data, flags, BYTES_PER_SECOND)) {
            cluster.start();
            NodeProcess absent = cluster.nodes().get(2);
            cluster.awaitCaughtUp(absent);
            long left = absent.number("applied_index");
            absent.kill();
            fill(cluster.awaitLeader());
            for (NodeProcess node : cluster.nodes().subList(0, 2)) {
                cluster.await(
                        node.id() + " to compact its log above index " + left,
                        () -> node.number("snapshot_index") > left + 5);
            }
            long epoch = cluster.awaitLeader().number("epoch");
            long began = System.nanoTime();
            absent.start();
            String digest = cluster.awaitSameDigest();
            print("  caught up in %.1f s; all nodes at %s", (System.nanoTime() - began) / 1e9, digest);
            long epochAfter = cluster.awaitLeader().number("epoch");
            if (epochAfter != epoch) {
                throw new IllegalStateException("the leader of epoch " + epoch + " was lost, now " + epochAfter);
            }
            if (absent.timesLogged("snapshot installed") == 0) {
                throw new IllegalStateException(absent.id() + " did not recover by a snapshot");
            }
            cluster.stop();
        }
    }

    private static void fill(NodeProcess node) {
        try (Jedis jedis = node.connect()) {
            for (int i = 0; i < KEYS; i++) {
                jedis.set("key" + i, Integer.toString(i % 10).repeat(VALUE_BYTES));
            }
        }
    }
}
