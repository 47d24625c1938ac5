// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.ledger.KeyedLedger;
import io.consenso.examples.ledger.Ledger;
import io.consenso.runtime.Replica;
import java.nio.file.Path;
import java.util.Map;

/** Checks the samples of the state machine of {@code examples/ledger}: balances, bookings and standing orders. */
final class AccountsCheck {
    private AccountsCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new KeyedLedger());
            Replica replica = nodes.replica("a", expected.text("groups"));
            checkStatements(replica, expected);
            Waiting.get(replica.typed(Ledger.SCHEMA).propose(new Ledger.Open("today", 1)));
            SampleNodes.requireNewestLibrary(replica);
            Waiting.get(replica.checkpoint());
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            // Unless the sample has keys, the state machine without them can take over again.
            nodes.start(_ -> expected.find("keyed").isPresent() ? new KeyedLedger() : new Ledger());
            Replica replica = nodes.replica("a", expected.text("groups"));
            checkStatements(replica, expected);
            assertThat(statement(replica, "today").cents()).isEqualTo(1);
            for (String order : expected.words("orders")) {
                // The ledger rejects this for an order that it does not have.
                Waiting.get(replica.typed(Ledger.SCHEMA).propose(new Ledger.Cancel(order)));
            }
        }
    }

    private static void checkStatements(Replica replica, Expected expected) throws Exception {
        assertThat(expected.below("statement/")).isNotEmpty();
        for (Map.Entry<String, String> account : expected.below("statement/").entrySet()) {
            assertThat(statement(replica, account.getKey()))
                    .as("the statement of %s", account.getKey())
                    .hasToString(account.getValue());
        }
    }

    private static Ledger.Answer statement(Replica replica, String account) throws Exception {
        return Waiting.get(replica.typed(Ledger.SCHEMA).query(new Ledger.Statement(account, Long.MAX_VALUE, 100)));
    }
}
