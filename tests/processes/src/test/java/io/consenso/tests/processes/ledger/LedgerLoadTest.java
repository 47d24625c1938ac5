// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.ConsensusException;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.load.Audit;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that {@link LedgerLoad} detects each kind of wrong feed. The standing order has a period of 100 ms. */
class LedgerLoadTest {
    private static final String ACKNOWLEDGED = "0";
    private static final String REFUSED = "1";
    private static final String UNKNOWN = "2";
    private static final Booking FIRST_ORDER = booking(1, 0, LedgerLoad.ORDER);
    private static final Booking TRANSFER = booking(2, 10, ACKNOWLEDGED);

    private static Booking booking(long number, long millis, String note) {
        return new Booking(number, millis, new Transfer("from", "to", 1, note));
    }

    private static void check(Booking... feed) {
        Audit audit = new Audit();
        audit.answeredUniquely(
                audit.begin(0, LedgerLoad.KEY, Kind.COMMAND), List.of(TRANSFER).toString());
        audit.failed(audit.begin(0, LedgerLoad.KEY, Kind.COMMAND), new ConsensusException.Rejected("too little"));
        audit.failed(audit.begin(0, LedgerLoad.KEY, Kind.COMMAND), new ConsensusException.OutcomeUnknown("late"));
        LedgerLoad.requireEachOnce(List.of(feed), List.of(), audit, 100);
    }

    @Test
    void onlyARightFeedPasses() {
        check(FIRST_ORDER, TRANSFER, booking(3, 20, UNKNOWN), booking(4, 100, LedgerLoad.ORDER));
        assertThatIllegalStateException().isThrownBy(() -> check(FIRST_ORDER)).withMessageContaining("lost: write 0");
        assertThatIllegalStateException()
                .isThrownBy(() -> check(FIRST_ORDER, booking(2, 11, ACKNOWLEDGED)))
                .withMessageContaining("applied as");
        Map.of(
                        "as event 3",
                        booking(4, 20, UNKNOWN),
                        "the feed opens",
                        new Booking(3, 20, new Transfer("", "to", 1, "opening")),
                        "although it has failed",
                        booking(3, 20, REFUSED),
                        "applied twice",
                        booking(3, 20, ACKNOWLEDGED),
                        "early or twice",
                        booking(3, 99, LedgerLoad.ORDER),
                        "is late",
                        booking(3, 100, UNKNOWN))
                .forEach((words, third) -> assertThatIllegalStateException()
                        .isThrownBy(() -> check(FIRST_ORDER, TRANSFER, third))
                        .withMessageContaining(words));
    }
}
