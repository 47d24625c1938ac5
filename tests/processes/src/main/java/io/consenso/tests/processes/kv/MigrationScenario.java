// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The nodes of 0.1, which have storage format 1, are replaced by the current build with the same flags while
 * clients write. The two builds refuse each other's connections. The old nodes serve clients while they have the
 * majority, and the new ones when all of them run.
 */
public final class MigrationScenario implements Scenario {
    private static final int WRITERS = 4;
    private static final int WRITES_PER_STEP = 300;

    private final boolean isAtOnce;

    /** @param isAtOnce whether all nodes are killed together; otherwise they are stopped one after the other */
    public MigrationScenario(boolean isAtOnce) {
        this.isAtOnce = isAtOnce;
    }

    @Override
    public String name() {
        return "upgrade from 0.1, " + (isAtOnce ? "after kill -9 of all nodes" : "node by node");
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Builds builds = Builds.of("0.1", launcher);
        try (KvCluster cluster = builds.cluster(protocol, data)) {
            cluster.start();
            KvLoad load = new KvLoad(cluster, WRITERS);
            try (load) {
                cluster.await(
                        "a snapshot and a log after it on all nodes",
                        () -> cluster.nodes().stream().allMatch(MigrationScenario::hasSnapshotAndLog));
                if (isAtOnce) {
                    replaceAll(cluster, builds);
                } else {
                    replaceEach(cluster, builds, load);
                }
                load.awaitMore(WRITES_PER_STEP);
            }
            load.check(WRITES_PER_STEP);
            cluster.stop();
        }
    }

    private static boolean hasSnapshotAndLog(NodeProcess node) {
        long snapshot = node.number("snapshot_index");
        return snapshot > 0 && node.number("applied_index") > snapshot;
    }

    private static void replaceAll(KvCluster cluster, Builds builds) throws IOException, InterruptedException {
        cluster.nodes().forEach(node -> node.process().destroyForcibly());
        for (NodeProcess node : cluster.nodes()) {
            node.kill();
            node.start(builds.currentWith());
        }
    }

    private static void replaceEach(KvCluster cluster, Builds builds, KvLoad load) throws Exception {
        NodeProcess last = cluster.nodes().get(cluster.nodes().size() - 1);
        for (NodeProcess node : cluster.nodes()) {
            node.stop();
            node.start(builds.currentWith());
            if (!node.equals(last)) {
                String refusal = last.id() + " runs a build of storage format 1";
                cluster.await("'" + refusal + "' in the log of " + node.id(), () -> node.timesLogged(refusal) > 0);
            }
            if (node.equals(cluster.nodes().get(0))) {
                // The first new node misses these writes.
                load.awaitMore(WRITES_PER_STEP);
            }
        }
        for (NodeProcess node : cluster.nodes()) {
            cluster.awaitCaughtUp(node);
            if (node.timesLogged("dropped an invalid frame") > 0) {
                throw new IllegalStateException(node.id() + " has received a frame of the other build");
            }
        }
    }
}
