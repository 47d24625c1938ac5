// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.examples.ledger.Ledger.Answer;
import io.consenso.examples.ledger.Ledger.Booking;
import io.consenso.examples.ledger.Ledger.Lookup;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Request;
import io.consenso.examples.ledger.Ledger.Standing;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Total;
import io.consenso.examples.ledger.Ledger.Transfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls the state machine directly, without a replica. */
class LedgerTest {
    private final Ledger ledger = new Ledger();

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        ledger.open(directory);
        apply(new Open("ann", 100));
        apply(new Open("anna", 0));
    }

    @AfterEach
    void close() {
        ledger.close();
    }

    private Answer apply(Request request) {
        Bytes command = Ledger.SCHEMA.commands().encode(request);
        return Ledger.SCHEMA.replies().decode(ledger.apply(new Command(1, 0, 0, 0, command)));
    }

    private Answer query(Lookup lookup) {
        return Ledger.SCHEMA
                .replies()
                .decode(ledger.query(Ledger.SCHEMA.queries().encode(lookup)));
    }

    @Test
    void aStatementHasTheBookingsOfOneAccountNewestFirst() {
        assertThat(apply(new Transfer("ann", "anna", 30, "")).cents()).isEqualTo(70);
        assertThat(apply(new Transfer("anna", "ann", 5, "")).cents()).isEqualTo(25);

        Answer statement = query(new Statement("ann", Long.MAX_VALUE, 10));
        assertThat(statement.cents()).isEqualTo(75);
        assertThat(statement.bookings()).map(Booking::number).containsExactly(4L, 3L, 1L);
        assertThat(query(new Statement("ann", 4, 1)).bookings())
                .map(Booking::number)
                .containsExactly(3L);
    }

    @Test
    void aRefusedRequestChangesNothing() {
        for (Request request : List.of(
                new Transfer("ann", "anna", 101, ""),
                new Transfer("anna", "ann", -1, ""),
                new Transfer("", "ann", 1, ""),
                new Transfer("ann", "ann", 1, ""),
                new Transfer("ann", "nobody", 1, ""),
                new Standing("rent", new Transfer("", "ann", 1, ""), 1000),
                new Standing("rent", new Transfer("ann", "anna", 1, ""), 0),
                new Open("ann", 1),
                new Open("ann/0", 1),
                new Open("rich", Long.MAX_VALUE))) {
            assertThatThrownBy(() -> apply(request), "%s", request).isInstanceOf(ConsensusException.Rejected.class);
        }
        assertThat(query(new Total()).cents()).isEqualTo(100);
        assertThat(apply(new Open("rich", 0)).bookings()).map(Booking::number).containsExactly(3L);
    }

    @Test
    void aStandingOrderWithoutCoverIsNotRefused() {
        assertThat(apply(new Standing("rent", new Transfer("anna", "ann", 1, ""), 1000))
                        .bookings())
                .isEmpty();
    }

    @Test
    void theStateMachineAndItsMessagesTakeAtMost100LinesBesidesImportsAndBlankOnes() throws IOException {
        assertThat(Files.readAllLines(Path.of("src/main/java/io/consenso/examples/ledger/Ledger.java")).stream()
                        .dropWhile(line -> !line.startsWith("/**"))
                        .filter(line -> !line.isBlank()))
                .hasSizeBetween(1, 100);
    }
}
