// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.FaultyDisk;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import redis.clients.jedis.Jedis;

/**
 * All nodes lose their power at once, soon after their first start. A simulated faulty disk removes what was not
 * synced. All nodes must start again and have every acknowledged write.
 */
public final class PowerLossScenario implements Scenario {
    private static final int ROUNDS = 2;
    private static final int WRITES = 50;

    @Override
    public String name() {
        return "power loss of all nodes after the first start";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        FaultyDisk disk = FaultyDisk.compile(launcher, data);
        for (int round = 1; round <= ROUNDS; round++) {
            Path directory =
                    Files.createDirectory(data.resolve("round-" + round)).toRealPath();
            try (KvCluster cluster = new KvCluster(launcher, protocol, directory, List.of())) {
                losePower(cluster, disk, round * 100);
                cluster.start();
                cluster.awaitSameDigest();
                try (Jedis jedis = cluster.awaitLeader().connect()) {
                    String count = jedis.get("count");
                    if (!Integer.toString(WRITES).equals(count)) {
                        throw new IllegalStateException(
                                WRITES + " writes were acknowledged, but the counter is " + count);
                    }
                }
                cluster.stop();
            }
        }
        print("  %d times, all nodes started again with all %d writes", ROUNDS, WRITES);
    }

    /** Each node has its own seed, so each loses different unsynced data. */
    private static void losePower(KvCluster cluster, FaultyDisk disk, int firstSeed) throws Exception {
        Path powerOff = cluster.path("power-off");
        int seed = firstSeed;
        for (NodeProcess node : cluster.nodes()) {
            disk.start(
                    node,
                    cluster.path(node.id()),
                    Map.of("FAULTY_SEED", Integer.toString(seed++), "FAULTY_POWER_OFF", powerOff.toString()));
        }
        try (Jedis jedis = cluster.awaitLeader().connect()) {
            for (int i = 0; i < WRITES; i++) {
                jedis.incr("count");
            }
        }
        Files.createFile(powerOff);
        cluster.await(
                "all nodes to lose their power", () -> cluster.nodes().stream().noneMatch(NodeProcess::isRunning));
    }
}
