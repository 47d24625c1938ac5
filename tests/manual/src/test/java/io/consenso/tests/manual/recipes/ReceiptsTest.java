// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.StateMachineDriver;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReceiptsTest {
    private final StateMachineDriver<Receipts.Change, Bytes, String, Bytes> receipts =
            StateMachineDriver.start(Raft.engine(), Receipts.SCHEMA, Receipts::new);

    @AfterEach
    void close() {
        receipts.close();
    }

    private long rowsAfter(Duration time) {
        receipts.advance(time);
        return receipts.read(
                TableView.class, view -> view.scan(Receipts.RECEIPTS.all()).count());
    }

    @Test
    void deletesOnlyOldRowsAndAThousandAtATime() {
        IntStream.range(0, 1_200).forEach(i -> receipts.propose(new Receipts.Add("old " + i)));
        receipts.advance(Duration.ofDays(1));
        receipts.propose(new Receipts.Add("young"));
        receipts.restart();

        assertThat(rowsAfter(Duration.ofDays(29).minusMillis(1))).isEqualTo(1_201);
        assertThat(rowsAfter(Duration.ofMillis(1))).isEqualTo(201);
        assertThat(rowsAfter(Duration.ofMillis(100))).isEqualTo(1);
        assertThat(rowsAfter(Duration.ofDays(1))).isZero();

        receipts.propose(new Receipts.Add("in an empty table"));
        assertThat(rowsAfter(Duration.ofDays(30))).isZero();
    }
}
