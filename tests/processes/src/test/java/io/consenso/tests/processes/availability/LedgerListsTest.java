// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.availability;

import static io.consenso.examples.ledger.Ledger.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.consenso.Bytes;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.FeedHandler;
import io.consenso.GroupCalls;
import io.consenso.GroupPosition;
import io.consenso.ReadMode;
import io.consenso.examples.ledger.Ledger;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import org.junit.jupiter.api.Test;

class LedgerListsTest {
    private final LedgerLists lists = new LedgerLists();

    /** A ledger without bookings. */
    private record Sums(long totalCents, long accountCents) implements GroupCalls {
        @Override
        public CompletableFuture<Bytes> propose(Bytes command) {
            return answer(0);
        }

        @Override
        public CompletableFuture<Bytes> query(Bytes query, ReadMode mode) {
            return answer(query.toUtf8().contains("Total") ? totalCents : accountCents);
        }

        @Override
        public CompletableFuture<Bytes> propose(Bytes command, int version) {
            return propose(command);
        }

        @Override
        public void consume(String name, FeedHandler<Bytes> handler) {
            throw new UnsupportedOperationException();
        }

        @Override
        public GroupPosition position() {
            throw new UnsupportedOperationException();
        }

        private static CompletableFuture<Bytes> answer(long cents) {
            return CompletableFuture.completedFuture(SCHEMA.replies().encode(new Ledger.Answer(cents, List.of())));
        }

        @Override
        public Flow.Publisher<FeedEvent<Bytes>> events(EventPosition from) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<EventPosition> feedEnd() {
            throw new UnsupportedOperationException();
        }
    }

    @Test
    void aReadFailsIfTheSumChangesOrABalanceLacksItsTransfers() throws Exception {
        lists.create(new Sums(100, 0), List.of("a"));
        assertThat(lists.tokens(new Sums(100, 0), "a")).isEmpty();
        assertThatIllegalStateException()
                .isThrownBy(() -> lists.length(new Sums(101, 0), "a"))
                .withMessage("the sum of all accounts is 101 instead of 100");
        assertThatIllegalStateException()
                .isThrownBy(() -> lists.tokens(new Sums(100, 1), "a"))
                .withMessage("a has 1 cents, but 0 transfers");
    }
}
