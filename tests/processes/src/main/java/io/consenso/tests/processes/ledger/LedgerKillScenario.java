// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** The ledger runs under load and takes snapshots often. Its leader is killed, and then all nodes lose their power. */
public final class LedgerKillScenario implements Scenario {
    @Override
    public String name() {
        return "ledger: kills, and power loss of all nodes";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (var nodes = new LedgerNodes(launcher, protocol, data, 40)) {
            nodes.start();
            try (var load = new LedgerLoad(nodes, Duration.ofMillis(200))) {
                load.start(4);
                load.awaitMore(100);
                String leader = nodes.leader();
                nodes.process(leader).kill();
                load.awaitMore(100);
                nodes.start(leader, Map.of());
                nodes.awaitCaughtUp(leader);

                Files.createFile(nodes.powerOffMark());
                for (String id : nodes.ids()) {
                    nodes.await(
                            id + " to lose its power", () -> !nodes.process(id).isRunning());
                }
                Files.delete(nodes.powerOffMark());
                nodes.start();
                load.awaitMore(100);
                load.finish();
            }
            nodes.requireEqualStates();
        }
    }
}
