// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.Version;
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
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * The nodes of a release are replaced by the current build, one after the other, while clients write. Each build leads
 * the other and sends it snapshots. One node returns to the old build before the version of the group rises, and is
 * refused after it. At the end, a remote client of the release uses the upgraded group.
 */
public final class UpgradeScenario implements Scenario {
    private static final int WRITERS = 4;
    private static final int LIBRARY = ReplicaOptions.defaults().libraryVersion();
    private static final int APPLICATION = 3;
    private static final int LIBRARY_THAT_COMPRESSES = 2;
    private static final String COMPRESS = "--compress-snapshots";
    private static final String INSTALLED = "snapshot installed";

    /** A value that an uncompressed snapshot contains as it is. */
    private static final String TEXT = "text ".repeat(200);

    private final String release;
    private final Version released;

    /** @param released the version of a group of {@code examples/kv} whose nodes all run the release */
    public UpgradeScenario(String release, Version released) {
        this.release = release;
        this.released = released;
    }

    @Override
    public String name() {
        return "upgrade from " + release + " with one group";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Builds builds = Builds.of(release, launcher);
        try (KvCluster cluster = builds.cluster(protocol, data)) {
            cluster.start();
            try (Jedis jedis = cluster.awaitLeader().connect()) {
                jedis.set("text", TEXT);
            }
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                Upgrade upgrade = new Upgrade(cluster, builds, data);
                upgrade.mixBuilds();
                upgrade.holdAndGoBack();
                upgrade.raiseLibrary();
                print(
                        "  all nodes upgraded; longest pause without an acknowledged write: %d ms",
                        load.takeLongestPauseMillis());
                upgrade.startOldBuild();
                upgrade.raiseApplication();
                load.awaitAcknowledged(1_000);
            }
            load.check(1_000);
            ReleasedClient.check(builds, cluster.firstAddress(), data);
            cluster.stop();
        }
    }

    /** The steps, in their order. */
    private final class Upgrade {
        private final KvCluster cluster;
        private final Builds builds;
        private final Path data;
        private final NodeProcess a;
        private final NodeProcess b;
        private final NodeProcess c;

        /** The current build with all that 0.2 lacks: a format of the library, and a version of commands. */
        private final Map<String, String> upgraded;

        Upgrade(KvCluster cluster, Builds builds, Path data) {
            this.cluster = cluster;
            this.builds = builds;
            this.data = data;
            a = cluster.nodes().get(0);
            b = cluster.nodes().get(1);
            c = cluster.nodes().get(2);
            upgraded = builds.currentWith(COMPRESS);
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
            requireVersion(released.library(), released.application());
            requireTransaction(released.application() == APPLICATION);
        }

        void holdAndGoBack() throws Exception {
            cluster.transferTo(b);
            restart(a, heldAtRelease());
            restart(c, upgraded);
            awaitSnapshotsAfter(b.number("commit_index"));
            requireVersion(released.library(), released.application());
            requireSnapshot(c, released.library() >= LIBRARY_THAT_COMPRESSES);
            start(c, upgraded);
            restart(a, Builds.RELEASED);
        }

        /**
         * Returns the current build, held at the versions of the release. {@code --library-version} alone holds the
         * commands at the oldest release with that library, which is too old for a store with the newest commands.
         */
        private Map<String, String> heldAtRelease() {
            String library = "--library-version=" + released.library();
            return released.application() == APPLICATION
                    ? builds.currentWith(COMPRESS, library, "--supported-version=" + APPLICATION)
                    : builds.currentWith(COMPRESS, library);
        }

        void raiseLibrary() throws Exception {
            restart(a, builds.currentWith(COMPRESS, "--supported-version=" + released.application()));
            awaitEverywhere("library_version", LIBRARY);
            requireVersion(LIBRARY, released.application());
            awaitSnapshotsAfter(b.number("commit_index"));
            requireSnapshot(b, true);
            startFromSnapshot(b, upgraded);
        }

        /** The old build is refused if the version has risen. Otherwise it reads all that the current one has written. */
        void startOldBuild() throws Exception {
            a.stop();
            if (released.library() == LIBRARY) {
                startFromSnapshot(a, Builds.RELEASED);
                a.stop();
                return;
            }
            a.start(Builds.RELEASED);
            cluster.await("the end of the old build", () -> !a.isRunning());
            String reason = "the group uses version " + released.application() + " of the application and version "
                    + LIBRARY + " of the library";
            if (a.timesLogged(reason) == 0) {
                throw new IllegalStateException("the log of " + a.id() + " does not say why it did not start");
            }
        }

        void raiseApplication() throws Exception {
            start(a, upgraded);
            awaitEverywhere("version", APPLICATION);
            requireTransaction(true);
        }

        private void requireTransaction(boolean isSupported) {
            try (Jedis jedis = b.connect()) {
                String outcome;
                try (var transaction = jedis.multi()) {
                    transaction.set("transaction", "applied");
                    outcome = transaction.exec().toString();
                } catch (JedisDataException refused) {
                    outcome = refused.toString();
                }
                boolean isApplied = jedis.del("transaction") == 1;
                if (isApplied != isSupported || !outcome.contains(isSupported ? "[OK]" : "version")) {
                    throw new IllegalStateException("a transaction got " + outcome + "; applied: " + isApplied);
                }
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
