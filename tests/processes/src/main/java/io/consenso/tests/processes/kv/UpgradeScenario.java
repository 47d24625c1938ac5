// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * The nodes of the last release are replaced by the current build, one after the other, while clients write. Each build
 * leads the other and sends it snapshots. A remote client of the release uses the upgraded group. Then all nodes go back to
 * the release, which reads what the current build has stored.
 */
public final class UpgradeScenario implements Scenario {
    private static final int WRITERS = 4;
    private static final int APPLICATION = 3;
    private static final String INSTALLED = "snapshot installed";

    /** A value that an uncompressed snapshot would contain as it is. */
    private static final String TEXT = "text ".repeat(200);

    @Override
    public String name() {
        return "upgrade from the last release with one group, and back";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Builds builds = Builds.of(launcher);
        try (KvCluster cluster = builds.cluster(protocol, data)) {
            cluster.start();
            try (Jedis jedis = cluster.awaitLeader().connect()) {
                jedis.set("text", TEXT);
            }
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                Upgrade upgrade = new Upgrade(cluster, builds.upgraded(), data);
                upgrade.mixBuilds();
                upgrade.finish();
                printPause("all nodes upgraded", load);
                ReleasedClient.check(builds, cluster.firstAddress(), data);
                upgrade.goBack();
                printPause("all nodes back on the release", load);
                load.awaitMore(300);
                load.awaitAcknowledged(1_000);
            }
            load.check(1_000);
            cluster.stop();
        }
    }

    private static void printPause(String step, KvLoad load) {
        print("  %s; longest pause without an acknowledged write: %d ms", step, load.takeLongestPauseMillis());
    }

    /** The steps, in their order. */
    private static final class Upgrade {
        private final KvCluster cluster;
        private final Map<String, String> upgraded;
        private final Path data;
        private final NodeProcess a;
        private final NodeProcess b;
        private final NodeProcess c;

        Upgrade(KvCluster cluster, Map<String, String> upgraded, Path data) {
            this.cluster = cluster;
            this.upgraded = upgraded;
            this.data = data;
            a = cluster.nodes().get(0);
            b = cluster.nodes().get(1);
            c = cluster.nodes().get(2);
        }

        void mixBuilds() throws Exception {
            requireNewestVersions();
            cluster.transferTo(c);
            a.stop();
            startFromSnapshot(a, upgraded);
            restart(b, upgraded);
            cluster.transferTo(a);
            // Only new builds can send it the snapshot.
            c.stop();
            startFromSnapshot(c, Builds.RELEASED);
            requireTransaction();
        }

        void finish() throws Exception {
            restart(c, upgraded);
            awaitSnapshotsAfter(b.number("commit_index"));
            b.stop();
            requireCompressedSnapshot(b);
            startFromSnapshot(b, upgraded);
            requireNewestVersions();
            requireTransaction();
        }

        void goBack() throws Exception {
            for (NodeProcess node : cluster.nodes()) {
                restart(node, Builds.RELEASED);
            }
            requireTransaction();
        }

        private void requireTransaction() {
            try (Jedis jedis = b.connect()) {
                try (var transaction = jedis.multi()) {
                    transaction.set("transaction", "applied");
                    transaction.exec();
                }
                require(jedis.del("transaction") == 1, "a transaction was not applied");
            }
        }

        private void restart(NodeProcess node, Map<String, String> build) throws Exception {
            node.stop();
            start(node, build);
        }

        private void start(NodeProcess node, Map<String, String> build) throws Exception {
            node.start(build);
            cluster.awaitCaughtUp(node);
        }

        /** Starts the node when the others have deleted the entries that it needs, so that it fetches a snapshot. */
        private void startFromSnapshot(NodeProcess node, Map<String, String> build) throws Exception {
            long installed = node.timesLogged(INSTALLED);
            awaitSnapshotsAfter(cluster.awaitLeader().number("commit_index") + 2 * Builds.TRAILING_ENTRIES);
            start(node, build);
            cluster.await("a fetched snapshot on " + node.id(), () -> node.timesLogged(INSTALLED) > installed);
        }

        private void awaitSnapshotsAfter(long index) throws InterruptedException {
            cluster.await(
                    "snapshots after index " + index,
                    () -> cluster.nodes().stream()
                            .filter(NodeProcess::isRunning)
                            .allMatch(node -> node.number("snapshot_index") > index));
        }

        /** Both builds have the same versions. A build with a higher one must be held back before it can go back. */
        private void requireNewestVersions() throws InterruptedException {
            int library = ReplicaOptions.defaults().libraryVersion();
            cluster.await(
                    "version " + library + " of the library and " + APPLICATION + " of the store on all nodes",
                    () -> cluster.nodes().stream()
                            .allMatch(node -> node.number("library_version") == library
                                    && node.number("version") == APPLICATION));
        }

        private void requireCompressedSnapshot(NodeProcess node) throws IOException {
            try (Stream<Path> files = Files.walk(data.resolve(node.id()))) {
                Path newest = files.filter(file -> file.toString().endsWith(".snapshot"))
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
                require(
                        !Files.readString(newest, StandardCharsets.ISO_8859_1).contains(TEXT),
                        newest + " is not compressed");
            }
        }
    }
}
