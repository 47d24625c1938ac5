// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.*;
import java.util.function.Supplier;

/** Repeats commands that have idempotency keys, and sends one without a key. */
public class Keys {
    public static void main(String[] args) throws Exception {
        try (var payments = StateMachineDriver.start(Raft.engine(), Payments.SCHEMA, Payments::new)) {
            payments.propose(new Payments.Deposit("in", "ann", 100));
            var pay = new Payments.Pay("out", "ann", 30);
            System.out.println("left: " + payments.propose(pay) + ", again: " + payments.propose(pay) + ", negative: "
                    + outcome(() -> payments.propose(new Payments.Pay("back", "ann", -1))));
        }
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            String id = orders.propose(new Orders.Place(7, "first", "saw"));
            System.out.println("order: " + id + ", " + orders.propose(new Orders.Pay(id)) + ", without a key: "
                    + outcome(() -> orders.propose(new Orders.Place(7, null, "saw"))));
        }
    }

    static Object outcome(Supplier<Object> command) {
        try {
            return command.get();
        } catch (ConsensusException.Rejected rejected) {
            return rejected.code().orElseThrow();
        }
    }
}
