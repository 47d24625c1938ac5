// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.partitions;

import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;
import static io.consenso.tests.processes.partitions.PartitionsScenario.endStep;
import static io.consenso.tests.processes.partitions.PartitionsScenario.requireNoFailure;

import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.Builds;
import java.nio.file.Path;

/**
 * Upgrades three processes with 64 partitions from the last release, one after the other, takes them back, and upgrades them
 * again. Then it scales them to six and back, all under load. No command may fail, and each key must be linearizable.
 *
 * <p>A process that stops closes its connections, and a Redis client cannot repeat a command safely. So the clients reach
 * the partitions of that process through another one meanwhile, as they would behind a load balancer.
 */
public final class PartitionsUpgradeScenario implements Scenario {
    @Override
    public String name() {
        return "upgrade from the last release with partitions, back, and again; then 3 to 6 to 3 nodes";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Builds builds = Builds.of(launcher);
        try (ZonedNodes nodes = new ZonedNodes(Path.of(builds.released()), protocol, data);
                CountingLoad load = new CountingLoad(nodes)) {
            requireNoFailure(PartitionsScenario.found(nodes, load));
            roll("upgrade", builds.current(), nodes, load);
            roll("return", Path.of(builds.released()), nodes, load);
            roll("second upgrade", builds.current(), nodes, load);
            for (String id : FOUNDERS) {
                nodes.awaitInfo(
                        id, "library_version:" + ReplicaOptions.defaults().libraryVersion());
            }
            PartitionsScenario.growAndShrink(nodes, load).forEach(PartitionsScenario::requireNoFailure);
            // A lost command shows only in a later answer for its key.
            requireNoFailure(endStep("3 nodes again", load));
            PartitionsScenario.stopAndAudit(load);
            if (!load.takeFailures().isEmpty()) {
                throw new AssertionError("a command has failed after the last step");
            }
        }
    }

    private static void roll(String step, Path build, ZonedNodes nodes, CountingLoad load) throws Exception {
        nodes.useBuild(build);
        for (String id : FOUNDERS) {
            String next = FOUNDERS.get((FOUNDERS.indexOf(id) + 1) % FOUNDERS.size());
            load.divert(nodes.clientPort(id), nodes.clientPort(next));
            nodes.restart(id);
            load.endDiversion();
            nodes.awaitRest(FOUNDERS);
            requireNoFailure(endStep(step + " of " + id, load));
        }
    }
}
