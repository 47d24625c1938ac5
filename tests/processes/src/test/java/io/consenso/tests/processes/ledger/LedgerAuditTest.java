// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.ledger;

import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Transfer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Checks that {@link LedgerAudit} detects each kind of wrong feed. The standing order has a period of 100 ms. */
class LedgerAuditTest {
    private static final Booking FIRST_ORDER = booking(1, 0, LedgerAudit.ORDER);
    private static final Booking ACKNOWLEDGED = booking(2, 10, "acknowledged");

    private static Booking booking(long number, long millis, String note) {
        return new Booking(number, millis, new Transfer("from", "to", 1, note));
    }

    private static void check(Booking... feed) {
        LedgerAudit.requireEachOnce(List.of(feed), Set.of(ACKNOWLEDGED), Set.of("refused"), 100);
    }

    @Test
    void onlyARightFeedPasses() {
        check(FIRST_ORDER, ACKNOWLEDGED, booking(3, 20, "unknown"), booking(4, 100, LedgerAudit.ORDER));
        assertThatIllegalStateException().isThrownBy(() -> check(FIRST_ORDER)).withMessageContaining("not in the feed");
        Map.of(
                        "as event 3", booking(4, 20, "unknown"),
                        "a refused transfer", booking(3, 20, "refused"),
                        "applied twice", booking(3, 20, "acknowledged"),
                        "early or twice", booking(3, 99, LedgerAudit.ORDER),
                        "is late", booking(3, 100, "unknown"))
                .forEach((words, third) -> assertThatIllegalStateException()
                        .isThrownBy(() -> check(FIRST_ORDER, ACKNOWLEDGED, third))
                        .withMessageContaining(words));
    }
}
