// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import static io.consenso.examples.ledger.KeyedLedger.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException.Rejected;
import io.consenso.examples.ledger.KeyedLedger.Keyed;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.raft.Raft;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.StateMachineDriver;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullAndEmptySource;

class KeyedLedgerTest {
    private static final ApplicationBuild<KeyedLedger> BUILD =
            ApplicationBuild.of(KeyedLedger.VERSION, KeyedLedger::new);
    private static final Transfer PAYMENT = new Transfer("ann", "bob", 30, "");

    @Test
    void aRepeatedKeyGetsTheFirstOutcome() {
        try (var ledger = StateMachineDriver.start(Raft.engine(), SCHEMA, BUILD)) {
            ledger.propose(new Open("ann", 100));
            ledger.propose(new Open("bob", 0));
            var refund = new Keyed("refund", new Transfer("bob", "ann", 30, ""));
            assertThatThrownBy(() -> ledger.propose(refund)).hasMessageContaining("too little");
            Answer first = ledger.propose(new Keyed("payment", PAYMENT));

            ledger.restart();

            assertThat(ledger.propose(new Keyed("payment", PAYMENT))).isEqualTo(first);
            assertThatThrownBy(() -> ledger.propose(refund)).hasMessageContaining("too little");
            assertThatThrownBy(() -> ledger.propose(new Keyed("refund", PAYMENT)))
                    .hasMessageContaining("IDEMPOTENCY_KEY_REUSED");
            assertThat(ledger.propose(PAYMENT).cents()).isEqualTo(40);
            assertThat(ledger.propose(PAYMENT).cents()).isEqualTo(10);
        }
    }

    @ParameterizedTest
    @NullAndEmptySource
    void aMissingKeyIsRejected(String key) {
        try (var ledger = StateMachineDriver.start(Raft.engine(), SCHEMA, BUILD)) {
            ledger.propose(new Open("ann", 100));
            ledger.propose(new Open("bob", 0));

            assertThatThrownBy(() -> ledger.propose(new Keyed(key, PAYMENT))).isInstanceOf(Rejected.class);

            assertThat(ledger.propose(PAYMENT).cents()).isEqualTo(70);
        }
    }

    @Test
    void aKeyThatCameTooEarlyWorksAfterTheUpgrade() {
        try (var ledger = StateMachineDriver.start(Raft.engine(), SCHEMA, KeyedLedger::new)) {
            ledger.propose(new Open("ann", 100));
            ledger.propose(new Open("bob", 0));
            var payment = new Keyed("payment", PAYMENT);
            assertThatThrownBy(() -> ledger.propose(payment)).hasMessageContaining("TOO_EARLY");

            ledger.upgrade(SCHEMA, BUILD);

            assertThat(ledger.propose(payment).cents()).isEqualTo(70);
        }
    }
}
