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
        try (var stock = StateMachineDriver.start(Raft.engine(), Inventory.SCHEMA, Inventory::new)) {
            stock.propose(new Inventory.Receive("hammer", 5));
            assertThrows(ConsensusException.Rejected.class, () -> stock.propose(new Inventory.Ship("hammer", 6)));
            stock.advance(Duration.ofMinutes(10)); // moves the log time
            stock.restart();                       // a new state machine restores a snapshot
            assertEquals(5, stock.query(new Inventory.Count("hammer")));
        }
    }

    @Test
    void aTrialWithAWorkload() {
        Trial.of(Raft.engine(), Inventory::new)
                .workload((random, clientNumber) -> {
                    String article = "article" + random.nextInt(5);
                    return switch (random.nextInt(3)) {
                        case 0 -> Workload.Request.command(article, Inventory.SCHEMA, new Inventory.Receive(article, 3));
                        case 1 -> Workload.Request.command(article, Inventory.SCHEMA, new Inventory.Ship(article, 2));
                        default -> Workload.Request.query(article, Inventory.SCHEMA, new Inventory.Count(article));
                    };
                })
                .run(20);
    }

    @Test
    void aTrialWithRetries() {
        Trial.of(Raft.engine(), Payments::new)
                .workload(Workload.perClient(number -> new Workload.SimulatedClient() {
                    long left;

                    @Override public Workload.Request next(java.util.random.RandomGenerator random) {
                        String key = Long.toHexString(random.nextLong());
                        Payments.Change change = left == 0 || random.nextBoolean()
                                ? new Payments.Deposit(key, "shared", 100)
                                : new Payments.Pay(key, "shared", left);
                        return Workload.Request.command("", Payments.SCHEMA, change);
                    }

                    @Override public void replied(Workload.Request request, Bytes reply) {
                        left = Payments.SCHEMA.replies().decode(reply);
                    }
                }))
                .retrying(request -> true)
                .run(20);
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
