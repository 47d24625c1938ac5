// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.ledger;

import static io.consenso.examples.ledger.Ledger.SCHEMA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.examples.ledger.Ledger.Cancel;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Standing;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.raft.Raft;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.trial.ApplicationBuild;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload.Request;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("process") // it waits for the disk
class LedgerTrialTest {
    @Test
    @Tag("long")
    void keepsItsMoneyUnderEveryFault() {
        Trial.of(Raft.engine(), Ledger::new)
                .replicas(3)
                .clients(2)
                .faultyFor(Duration.ofSeconds(5))
                .workload(LedgerTrialTest::request)
                .atEnd("money is neither made nor lost", TableView.class, LedgerTrialTest::hasItsOpeningMoney)
                .run(10);
    }

    @Test
    @Tag("long")
    void upgradesToKeysUnderEveryFault() {
        var keyed = ApplicationBuild.of(KeyedLedger.VERSION, KeyedLedger::new).withNewRequests((random, _) -> {
            int key = random.nextInt(40);
            var transfer = new Transfer("account" + key % 4, "account" + (key + 1) % 4, 3L * key, "");
            return Request.command("", KeyedLedger.SCHEMA, new KeyedLedger.Keyed("key" + key, transfer));
        });
        Trial.ofUpgrade(Raft.engine(), ApplicationBuild.of(1, Ledger::new), keyed)
                .replicas(3)
                .clients(2)
                .workload(LedgerTrialTest::request)
                .atEnd("money is neither made nor lost", TableView.class, LedgerTrialTest::hasItsOpeningMoney)
                .run(3);
    }

    @Test
    void checksOfTablesSeeTheRows() {
        shortTrial()
                .always("money stays", TableView.class, LedgerTrialTest::hasItsOpeningMoney)
                .runOnce(1);
        Consumer<TableView> isEmpty =
                view -> assertThat(view.scan(Ledger.ACCOUNTS.all()).count()).isZero();
        assertThatThrownBy(() -> shortTrial()
                        .always("no accounts", TableView.class, isEmpty)
                        .runOnce(1))
                .hasStackTraceContaining("no accounts");
        assertThatThrownBy(() -> shortTrial()
                        .atEnd("no accounts", TableView.class, isEmpty)
                        .runOnce(1))
                .hasStackTraceContaining("no accounts");
    }

    private static Trial<Ledger> shortTrial() {
        return Trial.of(Raft.engine(), Ledger::new)
                .replicas(3)
                .clients(2)
                .faultyFor(Duration.ofSeconds(1))
                .workload(LedgerTrialTest::request);
    }

    private static Request request(RandomGenerator random, int client) {
        String account = "account" + random.nextInt(4);
        var transfer = new Transfer(account, "account" + random.nextInt(4), random.nextInt(150), "");
        return switch (random.nextInt(8)) {
            case 0 -> Request.command("", SCHEMA, new Open(account, 100));
            case 1 -> Request.command("", SCHEMA, new Standing(account, transfer, 500));
            case 2 -> Request.command("", SCHEMA, new Cancel(account));
            case 3, 4 -> Request.query("", SCHEMA, new Statement(account, Long.MAX_VALUE, 3));
            default -> Request.command("", SCHEMA, transfer);
        };
    }

    private static void hasItsOpeningMoney(TableView view) {
        assertThat(view.scan(Ledger.ACCOUNTS.all())
                        .mapToLong(row -> row.getValue() - 100)
                        .sum())
                .isZero();
    }
}
