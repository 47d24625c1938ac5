// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;
import redis.clients.jedis.Jedis;

/**
 * The nodes of f99a2ee3 are replaced by the current build, one after the other, while clients write. Each build leads
 * the other and sends it snapshots. One node returns to the old build before the version of the group rises, and is
 * refused after it. At the end, a remote client of f99a2ee3 uses the upgraded group.
 */
final class UpgradeScenario implements Smoke.Scenario {
    private static final int WRITERS = 4;
    private static final int LIBRARY = ReplicaOptions.defaults().libraryVersion();
    private static final String COMPRESS = "--compress-snapshots";
    private static final String INSTALLED = "snapshot installed";

    /** A value that an uncompressed snapshot contains as it is. */
    private static final String TEXT = "text ".repeat(200);

    @Override
    public String name() {
        return "upgrade from f99a2ee3";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Builds builds = Builds.of("f99a2ee3", launcher);
        try (SmokeCluster cluster = builds.cluster(protocol, data)) {
            cluster.start();
            try (Jedis jedis = cluster.awaitLeader().connect()) {
                jedis.set("text", TEXT);
            }
            Pauses pauses = new Pauses();
            Load load = new Load(cluster, WRITERS, began -> pauses.acknowledged());
            try (load) {
                Upgrade upgrade = new Upgrade(cluster, builds, data);
                upgrade.mixBuilds();
                upgrade.holdAndGoBack();
                upgrade.raiseLibrary();
                Smoke.print(
                        "  all nodes upgraded; longest pause without an acknowledged write: %d ms",
                        pauses.takeMillis());
                upgrade.refuseOldBuild();
                upgrade.raiseApplication();
                load.awaitAcknowledged(1_000);
            }
            load.check(1_000);
            ReleasedClient.check(builds, cluster.firstAddress(), data);
            cluster.stop();
        }
    }

    /** The steps, in their order. */
    private static final class Upgrade {
        private final SmokeCluster cluster;
        private final Builds builds;
        private final Path data;
        private final NodeProcess a;
        private final NodeProcess b;
        private final NodeProcess c;

        /** The current build with all that the old one lacks: a format of the library, and a version of commands. */
        private final Map<String, String> upgraded;

        Upgrade(SmokeCluster cluster, Builds builds, Path data) {
            this.cluster = cluster;
            this.builds = builds;
            this.data = data;
            a = cluster.nodes().get(0);
            b = cluster.nodes().get(1);
            c = cluster.nodes().get(2);
            upgraded = builds.currentWith(COMPRESS, "--supported-version=2");
        }

        void mixBuilds() throws Exception {
            cluster.transferTo(c);
            a.stop();
            startFromSnapshot(a, upgraded);
            restart(b, upgraded);
            cluster.transferTo(a);
            // Only new builds can send it the snapshot.
            c.stop();
            startFromSnapshot(c, Builds.RELEASED);
            requireVersion(1, 1);
        }

        void holdAndGoBack() throws Exception {
            cluster.transferTo(b);
            restart(a, builds.currentWith(COMPRESS, "--library-version=1"));
            restart(c, upgraded);
            awaitSnapshotsAfter(b.number("commit_index"));
            requireVersion(1, 1);
            requireSnapshot(c, false);
            start(c, upgraded);
            restart(a, Builds.RELEASED);
        }

        void raiseLibrary() throws Exception {
            restart(a, builds.currentWith(COMPRESS, "--supported-version=1"));
            awaitEverywhere("library_version", LIBRARY);
            requireVersion(LIBRARY, 1);
            awaitSnapshotsAfter(b.number("commit_index"));
            requireSnapshot(b, true);
            startFromSnapshot(b, upgraded);
        }

        void refuseOldBuild() throws Exception {
            a.stop();
            a.start(Builds.RELEASED);
            cluster.await("the end of the old build", () -> !a.isRunning());
            if (a.timesLogged("the group uses version 1 of the application and version " + LIBRARY + " of the library")
                    == 0) {
                throw new IllegalStateException("the log of " + a.id() + " does not say why it did not start");
            }
        }

        void raiseApplication() throws Exception {
            start(a, upgraded);
            awaitEverywhere("version", 2);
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

        private void awaitEverywhere(String field, int value) throws InterruptedException {
            cluster.await(
                    field + " " + value + " on all nodes",
                    () -> cluster.nodes().stream().allMatch(node -> node.number(field) == value));
        }

        /** Checks the version of the group on a node of the current build. */
        private void requireVersion(int library, int application) {
            if (b.number("library_version") != library || b.number("version") != application) {
                throw new IllegalStateException("expected version " + library + " of the library and " + application
                        + " of the application: " + b.info());
            }
        }

        /** Stops the node and checks the format of its newest snapshot. */
        private void requireSnapshot(NodeProcess node, boolean isCompressed) throws IOException, InterruptedException {
            node.stop();
            try (Stream<Path> files = Files.walk(data.resolve(node.id()))) {
                Path newest = files.filter(file -> file.toString().endsWith(".snapshot"))
                        .max(Comparator.naturalOrder())
                        .orElseThrow();
                if (Files.readString(newest, StandardCharsets.ISO_8859_1).contains(TEXT) == isCompressed) {
                    throw new IllegalStateException(newest + (isCompressed ? " is not" : " is") + " compressed");
                }
            }
        }
    }
}
