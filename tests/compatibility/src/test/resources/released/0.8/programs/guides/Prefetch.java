// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.raft.Raft;
import io.consenso.testkit.trial.*;

/** Runs a state machine that names the rows of its commands. */
public class Prefetch {
    public static void main(String[] args) throws Exception {
        try (var stock = StateMachineDriver.start(Raft.engine(), Inventory.SCHEMA, LargeInventory::new)) {
            stock.propose(new Inventory.Receive("hammer", 5));
            stock.restart();
            stock.propose(new Inventory.Ship("hammer", 2));
            System.out.println("hammers: " + stock.query(new Inventory.Count("hammer")));
        }
    }
}
