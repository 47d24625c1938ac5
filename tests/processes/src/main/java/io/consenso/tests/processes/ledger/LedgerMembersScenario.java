// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;

import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Under load, the disk of the ledger's leader becomes full and free again. Then every member is replaced. */
public final class LedgerMembersScenario implements Scenario {
    @Override
    public String name() {
        return "ledger: a full disk, and the replacement of every member";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (var nodes = new LedgerNodes(launcher, protocol, data, 100)) {
            nodes.start();
            try (var load = new LedgerLoad(nodes, Duration.ofMillis(200))) {
                load.start(4);
                load.awaitMore(100);
                fillAndFree(nodes, load, nodes.leader());
                for (String id : nodes.ids()) {
                    nodes.replace(id, id + "2");
                    require(nodes.timesLogged(id + "2", "snapshot installed") > 0, "no snapshot was installed");
                    load.awaitMore(20);
                }
                load.finish();
            }
            nodes.requireEqualStates();
        }
    }

    /** The node may halt, if RocksDB has written to the full disk. It must never apply something else than the others. */
    private static void fillAndFree(LedgerNodes nodes, LedgerLoad load, String id) throws Exception {
        Files.createFile(nodes.fullMark(id));
        nodes.await("another leader", () -> !nodes.leader().equals(id));
        load.awaitMore(100);
        boolean hasHalted = nodes.timesLogged(id, "halted") > 0;
        require(hasHalted || nodes.process(id).isRunning(), id + " has ended without a halt");
        Files.delete(nodes.fullMark(id));
        if (hasHalted) {
            nodes.await(id + " to end", () -> !nodes.process(id).isRunning());
            nodes.start(id, Map.of());
        }
        nodes.awaitCaughtUp(id);
        print("  the disk of leader %s was full; it %s", id, hasHalted ? "halted and was started again" : "went on");
    }
}
