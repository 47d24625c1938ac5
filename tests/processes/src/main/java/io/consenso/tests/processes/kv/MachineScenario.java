// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.FaultyDisk;
import io.consenso.tests.processes.cluster.HostsFile;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.Jedis;

/**
 * Simulates problems of the machines while clients write. Backups continuously read the data directories, a second
 * process is started on one of them, a disk is nearly full for a while, and the name server hangs while connections
 * break. No node may end, no acknowledged write may be lost, and writes must succeed during each problem.
 */
public final class MachineScenario implements Scenario {
    private static final int CLIENTS = 3;
    private static final int VALUE_BYTES = 1_000_000;

    /**
     * With these values, the journal has files that it can use again. So it needs little space while the disk is nearly
     * full.
     */
    private static final int KEYS = 36;

    /** After this many values, each node takes a snapshot. */
    private static final int KEYS_PER_SNAPSHOT = 6;

    /** Less than twice the size of a snapshot. So the storage stops writing it when half of the space is used. */
    private static final long FREE_BYTES = 24 << 20;

    private static final int FULL_SECONDS = 5;
    private static final int CUT_EVERY_SECONDS = 4;

    private final int hangSeconds;

    public MachineScenario(int hangSeconds) {
        this.hangSeconds = hangSeconds;
    }

    @Override
    public String name() {
        return "backups, a full disk and a name server that hangs";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path temporary) throws Exception {
        Path data = temporary.toRealPath();
        FaultyDisk disk = FaultyDisk.compile(launcher, data);
        List<String> command = List.of(
                launcher.resolveSibling("../lab/src/main/sh/run").toString(), BackedUpNode.class.getName(), "node");
        List<String> flags =
                List.of("--snapshot-bytes", Integer.toString(KEYS_PER_SNAPSHOT * VALUE_BYTES), "--free-bytes-min=0");
        try (KvCluster cluster = KvCluster.withHostNames(command, protocol, data, flags)) {
            for (NodeProcess node : cluster.nodes()) {
                disk.start(
                        node,
                        cluster.path(node.id()),
                        Map.of("FAULTY_FULL", full(data, node).toString(), "FAULTY_SPACE", Long.toString(FREE_BYTES)));
            }
            write(cluster.awaitLeader(), KEYS);
            KvLoad load = new KvLoad(cluster, CLIENTS);
            try (load) {
                startSecondProcess(cluster);
                load.awaitNewWriteNanos();
                printPause(load, "with a second process on the directory of a node");
                NodeProcess full = cluster.awaitLeader();
                long snapshot = fillDisk(cluster, load, full, data);
                printPause(load, "with a full disk");
                hangNameServer(cluster, load);
                printPause(load, "with a name server that hangs and connections that break");
                cluster.await(
                        "a snapshot after the disk has free space again",
                        () -> full.number("snapshot_index") > snapshot);
                print("  %s took a snapshot after its disk had free space again", full.id());
                load.awaitAcknowledged(1_000);
            }
            load.check(1_000);
            checkNodes(cluster);
            cluster.stop();
        }
    }

    private static Path full(Path data, NodeProcess node) {
        return data.resolve(node.id() + ".full");
    }

    private static void write(NodeProcess node, int keys) {
        try (Jedis jedis = node.connect()) {
            for (int i = 0; i < keys; i++) {
                jedis.set("key" + i, Integer.toString(i % 10).repeat(VALUE_BYTES));
            }
        }
    }

    /**
     * A backup has already released the file lock of the running process, so only its socket excludes the second
     * process.
     */
    private static void startSecondProcess(KvCluster cluster) throws Exception {
        NodeProcess node = cluster.nodes().getFirst();
        cluster.await("a backup of " + node.id(), () -> backups(node) > 0);
        NodeProcess second = cluster.secondProcess(node);
        second.start();
        try {
            cluster.await("the second process to end", () -> !second.isRunning());
        } finally {
            second.kill();
        }
        require(
                second.timesLogged("another process has it open and listens") > 0,
                "the second process ended for another reason: " + second.logLines());
        print("  a second process on the directory of %s was refused", node.id());
    }

    /** Fills the disk for a while. Returns the index of the node's newest snapshot, which does not change meanwhile. */
    private static long fillDisk(KvCluster cluster, KvLoad load, NodeProcess node, Path data) throws Exception {
        Files.createFile(full(data, node));
        write(node, KEYS_PER_SNAPSHOT);
        cluster.await(
                "a snapshot that does not fit on the disk",
                () -> node.timesLogged("not enough disk space for snapshot") > 0);
        long snapshot = node.number("snapshot_index");
        TimeUnit.SECONDS.sleep(FULL_SECONDS);
        load.awaitNewWriteNanos();
        require(node.number("snapshot_index") == snapshot, node.id() + " took a snapshot on a full disk");
        Files.delete(full(data, node));
        print("  the disk of leader %s had not enough space for a snapshot", node.id());
        return snapshot;
    }

    /** The last node opens no connections, so it does not look up names. */
    private void hangNameServer(KvCluster cluster, KvLoad load) throws Exception {
        List<HostsFile> asked =
                cluster.nodes().subList(0, 2).stream().map(cluster::hostsFile).toList();
        for (HostsFile file : asked) {
            file.hang();
        }
        int cuts = 0;
        long began = System.nanoTime();
        do {
            cluster.cutConnections();
            cuts++;
            TimeUnit.SECONDS.sleep(CUT_EVERY_SECONDS);
            load.awaitNewWriteNanos();
        } while (System.nanoTime() - began < TimeUnit.SECONDS.toNanos(hangSeconds));
        require(asked.stream().allMatch(HostsFile::isLookupHanging), "no lookup hung");
        for (HostsFile file : asked) {
            file.answer();
        }
        cluster.cutConnections();
        TimeUnit.SECONDS.sleep(1);
        print("  lookups hung for %d s, in which all connections were cut %d times", hangSeconds, cuts);
    }

    private static void checkNodes(KvCluster cluster) throws InterruptedException {
        cluster.requireRunning();
        for (NodeProcess node : cluster.nodes()) {
            cluster.await("ten backups of " + node.id(), () -> backups(node) >= 10);
        }
        print(
                "  backups of the data directories: %s",
                cluster.nodes().stream().map(MachineScenario::backups).toList());
    }

    private static long backups(NodeProcess node) {
        return node.timesLogged(BackedUpNode.DONE);
    }

    private static void printPause(KvLoad load, String when) {
        long millis = load.takeLongestPauseMillis();
        print("  longest pause of writes %s: %d ms", when, millis);
    }
}
