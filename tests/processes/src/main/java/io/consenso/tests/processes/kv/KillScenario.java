// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.cluster.Scripts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Leaders and followers are killed alternately while clients write. Every acknowledged write must exist exactly once,
 * every reply must be correct, and all nodes must have the same state.
 */
public final class KillScenario implements Scenario {
    private static final int KILLS = 6;
    private static final int WRITERS = 4;
    private static final int ELECTION_TIMEOUT_MILLIS = 1_000;

    @Override
    public String name() {
        return "kill -9 of leader and followers in turn, with mutual TLS";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Path tls = data.resolve("tls");
        Scripts.run(launcher.resolveSibling("certificates"), tls.toString(), "a", "b", "c", "admin");
        List<String> flags = List.of(
                "--election-timeout-ms",
                Integer.toString(ELECTION_TIMEOUT_MILLIS),
                "--snapshot-entries",
                "2000",
                "--tls=" + tls.resolve(KvCluster.ID));
        try (KvCluster cluster = new KvCluster(launcher, protocol, data, flags)) {
            cluster.start();
            List<Long> failOverMillis = new ArrayList<>();
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                for (int i = 0; i < KILLS; i++) {
                    TimeUnit.MILLISECONDS.sleep(500);
                    NodeProcess leader = cluster.awaitLeader();
                    if (i % 2 == 0) {
                        failOverMillis.add(kill(cluster, load, "leader", leader));
                    } else {
                        kill(
                                cluster,
                                load,
                                "follower",
                                followers(cluster, leader).get(i / 2 % 2));
                    }
                }
                TimeUnit.SECONDS.sleep(1);
                load.awaitAcknowledged(KILLS * 100);
            }
            load.check(KILLS * 100);
            printFailOver(failOverMillis);
            Scripts.run(
                    launcher.resolveSibling("../cli/consenso"),
                    "snapshot",
                    "b",
                    "--at=" + cluster.firstAddress(),
                    "--cluster=kv",
                    "--group=kv",
                    "--tls=" + tls.resolve("admin"));
            cluster.stop();
        }
    }

    private static void printFailOver(List<Long> millis) {
        List<Long> sorted = millis.stream().sorted().toList();
        long median = sorted.get(sorted.size() / 2);
        print("  fail-over, kill of the leader to first acknowledged write: %s ms, median %d ms", sorted, median);
    }

    /** Kills a node, waits until writes succeed again, and restarts the node. Returns the wait in milliseconds. */
    private static long kill(KvCluster cluster, KvLoad load, String role, NodeProcess target) throws Exception {
        long began = System.nanoTime();
        target.kill();
        // The killed node may have answered a write that started before its process ended.
        long millis = TimeUnit.NANOSECONDS.toMillis(load.awaitNewWriteNanos() - began);
        print("  killed %s %s, writes again after %d ms", role, target.id(), millis);
        TimeUnit.MILLISECONDS.sleep(500);
        target.start();
        cluster.awaitCaughtUp(target);
        return millis;
    }

    private static List<NodeProcess> followers(KvCluster cluster, NodeProcess leader) {
        return cluster.nodes().stream().filter(node -> node != leader).toList();
    }
}
