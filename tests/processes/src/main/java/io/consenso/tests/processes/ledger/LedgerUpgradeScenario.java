// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.kv.Builds;
import java.nio.file.Path;

/**
 * Upgrades the ledger from the last release node by node, and takes it back. Callers retry transfers with idempotency keys
 * all the time. Each key must keep its outcome.
 */
public final class LedgerUpgradeScenario implements Scenario {
    private static final int KEYS_BETWEEN_STEPS = 150;

    @Override
    public String name() {
        return "upgrade from the last release with idempotency keys, and back";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        Path released = Path.of(Builds.of(launcher).released()).resolveSibling("ledger");
        try (var nodes = new LedgerNodes(launcher, protocol, data, 100)) {
            for (String id : nodes.ids()) {
                nodes.startReleased(id, released);
            }
            try (var load = new RetryLoad(nodes)) {
                load.start(6);
                load.awaitMoreKeys(KEYS_BETWEEN_STEPS);
                for (String id : nodes.ids()) {
                    nodes.upgrade(id);
                    awaitServing(nodes, load, id);
                    // An erasure needs every member, so both builds take part in it.
                    nodes.admin.eraseDeleted().get();
                }
                nodes.requireEqualStates();
                for (String id : nodes.ids()) {
                    nodes.startReleased(id, released);
                    awaitServing(nodes, load, id);
                }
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
}
