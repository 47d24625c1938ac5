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
import redis.clients.jedis.exceptions.JedisException;

/**
 * Another program takes all free space of the leader's disk, then that of a majority, and then frees it. No node may
 * end, reads must continue, and no acknowledged write may be lost.
 */
public final class FullDiskScenario implements Scenario {
    private static final int WRITES = 500;

    /** So many values need more files of the journal. */
    private static final int LARGE_VALUES = 40;

    @Override
    public String name() {
        return "full disks without a restart";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path temporary) throws Exception {
        Path data = temporary.toRealPath();
        FaultyDisk disk = FaultyDisk.compile(launcher, data);
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, List.of())) {
            for (NodeProcess node : cluster.nodes()) {
                disk.start(
                        node,
                        cluster.path(node.id()),
                        Map.of("FAULTY_FULL", full(data, node).toString(), "FAULTY_SPACE", "0"));
            }
            cluster.awaitLeader();
            KvLoad load = new KvLoad(cluster, 3);
            try (load) {
                load.awaitMore(WRITES);
                NodeProcess first = cluster.awaitLeader();
                Files.createFile(full(data, first));
                cluster.await(
                        "another leader",
                        () -> cluster.leader()
                                .filter(leader -> !leader.equals(first))
                                .isPresent());
                load.awaitMore(WRITES);
                NodeProcess second = cluster.awaitLeader();
                writeLargeValues(second);
                print("  the disk of leader %s is full; %s leads and writes", first.id(), second.id());

                Files.createFile(full(data, second));
                cluster.await(
                        "refused writes", () -> cluster.nodes().stream().allMatch(FullDiskScenario::refusesWrites));
                cluster.nodes().stream().filter(node -> !node.equals(first)).forEach(FullDiskScenario::read);
                print("  the disk of %s is full too; all refuse writes, and reads continue", second.id());

                Files.delete(full(data, first));
                Files.delete(full(data, second));
                load.awaitMore(WRITES);
            }
            load.check(3 * WRITES);
            cluster.stop();
        }
    }

    private static Path full(Path data, NodeProcess node) {
        return data.resolve(node.id() + ".full");
    }

    private static void writeLargeValues(NodeProcess node) {
        try (Jedis jedis = node.connect()) {
            for (int i = 0; i < LARGE_VALUES; i++) {
                jedis.set("large", "x".repeat(1 << 20));
            }
        }
    }

    private static boolean refusesWrites(NodeProcess node) {
        try (Jedis jedis = node.connect()) {
            // A write that was accepted just before the refusals began would wait until its deadline.
            jedis.getConnection().setSoTimeout(500);
            jedis.set("probe", "1");
            return false;
        } catch (JedisException e) {
            return String.valueOf(e.getMessage()).matches("TRYAGAIN .*nearly full.*");
        }
    }

    private static void read(NodeProcess node) {
        try (Jedis jedis = node.connect()) {
            if (!jedis.exists("large")) {
                throw new IllegalStateException(node.id() + " has lost a value");
            }
        }
    }
}
