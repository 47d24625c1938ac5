// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.MigrationStep;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.StateMachineDriver;
import java.time.Duration;
import java.util.List;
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
        return rowsOf(receipts);
    }

    private static long rowsOf(StateMachineDriver<?, ?, ?, ?> driver) {
        return driver.read(
                TableView.class, view -> view.scan(Receipts.RECEIPTS.all()).count());
    }

    /** The build before the sweep, which has no index. */
    private static final class Unswept extends RocksStateMachine<Receipts.Change, Bytes, String, Bytes> {
        Unswept() {
            super(Receipts.SCHEMA, Receipts.RECEIPTS);
        }

        @Override
        protected String apply(Receipts.Change change, Tables tables, CommandContext<Receipts.Change, Bytes> context) {
            return onlyPut((Receipts.Add) change, tables, context.timeMillis());
        }
    }

    private static class Indexed extends Receipts {
        @Override
        protected List<MigrationStep> migrationSteps() {
            return List.of(MigrationStep.index(2, BY_TIME));
        }
    }

    private static final class IndexedFromVersion2 extends Indexed {
        @Override
        protected String apply(Change change, Tables tables, CommandContext<Change, Bytes> context) {
            return tables.version() < 2 && change instanceof Add add
                    ? onlyPut(add, tables, context.timeMillis())
                    : super.apply(change, tables, context);
        }
    }

    private static String onlyPut(Receipts.Add add, Tables tables, long timeMillis) {
        tables.put(Receipts.RECEIPTS, add.id(), new Receipts.Receipt(timeMillis));
        return "ok";
    }

    @Test
    void anExistingTableIsSweptAfterTheUpgrade() {
        try (var old = StateMachineDriver.start(Raft.engine(), Receipts.SCHEMA, Unswept::new)) {
            old.propose(new Receipts.Add("old"));
            var upgraded = old.upgrade(Receipts.SCHEMA, ApplicationBuild.of(2, IndexedFromVersion2::new));
            upgraded.propose(new Receipts.Sweep());

            upgraded.advance(Duration.ofDays(29));
            assertThat(rowsOf(upgraded)).isOne();
            upgraded.advance(Duration.ofDays(1));
            assertThat(rowsOf(upgraded)).isZero();
        }
    }

    @Test
    void aBuildThatScansTheIndexBeforeItsVersionDiffers() {
        try (var old = StateMachineDriver.start(Raft.engine(), Receipts.SCHEMA, Unswept::new)) {
            old.propose(new Receipts.Add("old"));

            assertThatThrownBy(() -> old.upgrade(Receipts.SCHEMA, ApplicationBuild.of(2, Indexed::new)))
                    .hasMessageContaining("NO_INDEX");
        }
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
