// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package guides;

import io.consenso.*;
import io.consenso.jackson2.Jackson2Codec;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.*;

/** Repeats commands that have idempotency keys, by hand and in a trial. */
public class Keys {
    static final Schema<Payments.Pay, Bytes, Long, Bytes> PAYMENTS =
            Schema.of(Jackson2Codec.of(Payments.Pay.class), Codec.LONG);

    public static void main(String[] args) throws Exception {
        try (var payments = StateMachineDriver.start(Raft.engine(), PAYMENTS, Payments::new)) {
            java.util.function.BiFunction<String, Long, Object> pay = (key, cents) -> {
                try {
                    return payments.propose(new Payments.Pay(key, "ann", cents));
                } catch (ConsensusException.Rejected rejected) {
                    return rejected.code().orElseThrow();
                }
            };
            Object declined = pay.apply("early", 30L);
            pay.apply("deposit", -100L);
            Object left = pay.apply("late", 30L);
            payments.restart();
            System.out.println("declined: " + declined + ", left: " + left + ", again: " + pay.apply("late", 30L)
                    + ", still: " + pay.apply("early", 30L) + ", another: " + pay.apply("late", 31L));
        }

        // block test-under-every-fault-3
        System.out.println("the payments passed their trial");

        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            var place = new Orders.Place(7, "first", "saw");
            String id = orders.propose(place);
            System.out.println(
                    "order: " + id + ", again: " + orders.propose(place) + ", " + orders.propose(new Orders.Pay(id)));
        }
    }
}
