// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.Builds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Upgrades the ledger from 0.7 node by node, and takes one node back on the way. Callers retry transfers with idempotency keys
 * all the time. Each key must keep its outcome, also when library version 6 has moved it to another queue.
 */
public final class LedgerUpgradeScenario implements Scenario {
    private static final int KEYS_BETWEEN_STEPS = 150;

    @Override
    public String name() {
        return "upgrade from 0.7 with idempotency keys";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Path released = Path.of(Builds.of("0.7", launcher).released()).resolveSibling("ledger");
        try (var nodes = new LedgerNodes(launcher, protocol, data, 100)) {
            for (String id : nodes.ids()) {
                nodes.startReleased(id, released);
            }
            try (var load = new RetryLoad(nodes)) {
                load.start(6);
                load.awaitMoreKeys(KEYS_BETWEEN_STEPS);
                for (String id : List.of("a", "b")) {
                    nodes.upgrade(id);
                    awaitServing(nodes, load, id);
                }
                requireErasureRefused(nodes);
                nodes.startReleased("a", released);
                awaitServing(nodes, load, "a");
                nodes.requireEqualStates();
                require(libraryVersion(nodes) == 5, "the version has risen beside members of 0.7");

                for (String id : List.of("a", "c")) {
                    nodes.upgrade(id);
                    awaitServing(nodes, load, id);
                }
                nodes.await(
                        "the newest library version",
                        () -> libraryVersion(nodes) == ReplicaOptions.defaults().libraryVersion());
                load.awaitMoreKeys(KEYS_BETWEEN_STEPS);
                nodes.admin.eraseDeleted().get();
                load.finish();
            }
            nodes.requireEqualStates();
        }
    }

    private static void awaitServing(LedgerNodes nodes, RetryLoad load, String id) throws Exception {
        load.awaitMoreKeys(KEYS_BETWEEN_STEPS);
        // A query moves the index of the client forward, which the node must then reach.
        load.requireTotal();
        nodes.awaitCaughtUp(id);
    }

    private static int libraryVersion(LedgerNodes nodes) throws Exception {
        return nodes.admin
                .details(PeerId.of(nodes.leader()), Duration.ofSeconds(30))
                .get()
                .version()
                .orElseThrow()
                .library();
    }

    /** The member of 0.7 would report success although it kept expired keys. */
    private static void requireErasureRefused(LedgerNodes nodes) {
        String outcome = nodes.admin
                .eraseDeleted()
                .handle((index, failure) -> String.valueOf(failure))
                .join();
        require(outcome.contains("the release of [c]"), "an erasure beside a member of 0.7 ends with " + outcome);
    }
}
