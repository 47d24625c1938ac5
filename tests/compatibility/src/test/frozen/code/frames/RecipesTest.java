// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package documented.tests.manual.recipes;

import static org.assertj.core.api.Assertions.*;

import io.consenso.*;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.testkit.trial.StateMachineDriver;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class RecipesTest {
    @Test
    void anOrderIsPlacedOnceAndExpires() {
        try (var orders = StateMachineDriver.start(Raft.engine(), Orders.SCHEMA, Orders::new)) {
            var place = new Orders.Place(7, "first", "saw");
            assertThat(orders.propose(place)).isEqualTo("7:first").isEqualTo(orders.propose(place));
            assertThat(orders.propose(new Orders.Pay("7:first"))).isEqualTo("paid for saw");
            orders.propose(new Orders.Place(7, "second", "saw"));
            orders.advance(Duration.ofMinutes(11));
            assertThatThrownBy(() -> orders.propose(new Orders.Pay("7:second"))).hasMessageContaining("NO_ORDER");
        }
    }

    void startSender(Replica replica, Sender.Webhook webhook) {
        var group = replica.typed(Outbox.SCHEMA);
        var sender = new Sender(group, webhook);
        group.consume("outbox", sender);
    }
}
