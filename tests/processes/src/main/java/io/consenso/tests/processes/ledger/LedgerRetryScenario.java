// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Path;
import java.util.Map;

/** Callers retry transfers with idempotency keys while leaders are killed. The books must be exact. */
public final class LedgerRetryScenario implements Scenario {
    private static final int KILLS_MIN = 3;
    private static final int KILLS_MAX = 12;
    private static final int KEYS_BETWEEN_FAULTS = 60;

    @Override
    public String name() {
        return "ledger: retries with keys while leaders are killed";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (var nodes = new LedgerNodes(launcher, protocol, data, 100)) {
            nodes.start();
            try (var load = new RetryLoad(nodes)) {
                load.start(6);
                // Only some kills fall between the replication of a command and its reply.
                for (int kills = 0; kills < KILLS_MIN || !load.hasRetriedAnAppliedTransfer(); kills++) {
                    require(kills < KILLS_MAX, "no transfer with an unknown outcome had been applied");
                    load.awaitMoreKeys(KEYS_BETWEEN_FAULTS);
                    String leader = nodes.leader();
                    // Followers notice a kill immediately, so the leader first hangs until a caller has given up.
                    nodes.process(leader).signal("-STOP");
                    int unknown = load.unknownOutcomes();
                    load.await("an unknown outcome", () -> load.unknownOutcomes() > unknown);
                    nodes.process(leader).kill();
                    load.awaitMoreKeys(KEYS_BETWEEN_FAULTS);
                    nodes.start(leader, Map.of());
                    // A query moves the index of the client forward, which the node must then reach.
                    load.requireTotal();
                    nodes.awaitCaughtUp(leader);
                }
                load.finish();
            }
            nodes.requireEqualStates();
        }
    }
}
