// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0

import static org.assertj.core.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.*;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.*;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Runs the state machines of the guides in the simulator. */
class SimulatedTest {
    @Test
    void theDriver() {
        // block build/test-under-every-fault.md StateMachineDriver.start
    }

    @Test
    void aTrialWithAWorkload() {
        // block build/test-under-every-fault.md (random, clientNumber)
    }

    @Test
    void aTrialWithRetries() {
        // block build/test-under-every-fault.md .retrying(
    }

    @Test
    void prefetching() {
        try (var stock = StateMachineDriver.start(Raft.engine(), Inventory.SCHEMA, LargeInventory::new)) {
            stock.propose(new Inventory.Receive("hammer", 5));
            stock.restart();
            assertThat(stock.propose(new Inventory.Ship("hammer", 2))).isEqualTo(3);
        }
    }

    @Test
    void idempotencyKeys() {
        try (var payments = StateMachineDriver.start(Raft.engine(), Payments.SCHEMA, Payments::new)) {
            payments.propose(new Payments.Deposit("in", "ann", 100));
            var pay = new Payments.Pay("out", "ann", 30);
            assertThat(payments.propose(pay)).isEqualTo(70).isEqualTo(payments.propose(pay));
        }
    }

    @Test
    void aTimer() {
        try (var seat = StateMachineDriver.start(Raft.engine(), Seat.SCHEMA, Seat::new)) {
            assertThat(seat.propose("reserve")).isEqualTo("reserved");
            seat.advance(Duration.ofMinutes(11));
            assertThat(seat.query("")).isEqualTo("free");
        }
    }
}
