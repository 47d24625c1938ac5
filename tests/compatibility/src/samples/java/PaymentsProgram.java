// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Version;
import io.consenso.examples.ledger.KeyedLedger;
import io.consenso.examples.ledger.KeyedLedger.Keyed;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.util.List;

/** Writes states with idempotency keys, and a state after an erasure. */
final class PaymentsProgram {
    private static final List<String> NODES = List.of("a", "b");
    private static final String ERASED = "qZ7wK2xV9jP4mB8tR5yH";
    private static final String KEPT = "uG3nD6sL1fC0hW7kX2vJ";

    private final Draft draft;
    private final Cluster cluster;

    private PaymentsProgram(Draft draft, int directoriesFrom) throws Exception {
        this.draft = draft;
        cluster = new Cluster(draft, NODES, List.of(Payments.GROUP));
        for (String id : NODES) {
            cluster.start(id, Cluster.CENTURY, group -> new Payments(directoriesFrom));
        }
        var newest = new Version(ReplicaOptions.defaults().libraryVersion(), 2);
        WriteSamples.await(() -> a().status().version().equals(newest));
    }

    /** Leaves keys in a snapshot that is a directory. */
    static void keys(Draft draft) throws Exception {
        new PaymentsProgram(draft, 1).payAroundSnapshot();
    }

    /** Leaves keys in a snapshot that is a stream, because directories would need the next version. */
    static void keysInStream(Draft draft) throws Exception {
        new PaymentsProgram(draft, 3).payAroundSnapshot();
        draft.expect("stream", true);
    }

    /** Erases an account that was in the log and in the snapshots, and goes on. */
    static void erased(Draft draft) throws Exception {
        new PaymentsProgram(draft, 1).erase();
    }

    /** Only a takes a snapshot, so b keeps the whole log. */
    private void payAroundSnapshot() throws Exception {
        round("early");
        a().checkpoint().get();
        round("late");
        draft.expect("balances", Payments.balances(a()));
    }

    private void erase() throws Exception {
        round("early");
        pay("kept " + KEPT + " 30");
        Payments.outcome(a(), "opened " + ERASED + " 20");
        LedgerProgram.checkpoint(cluster, cluster.groups, "a", "b");
        Payments.outcome(a(), "closed " + ERASED + " close");
        draft.expect("erased index", a().admin().eraseDeleted().get());
        draft.expect("erased account", ERASED);
        draft.expect("kept account", KEPT);
        round("late");
        draft.expect("balances", Payments.balances(a()));
    }

    /** The declined payment would succeed afterwards. The log also gets a retry of each kind of outcome. */
    private void round(String account) throws Exception {
        for (String command : List.of("x-declined x -40", "x-deposit x 100", "x-paid x -25")) {
            pay(command.replace("x", account));
        }
        for (String command : List.of("x-declined x -40", "x-paid x -25")) {
            Payments.outcome(cluster.replica("b", Payments.GROUP), command.replace("x", account));
        }
    }

    private void pay(String command) throws Exception {
        draft.expect("outcome/" + command, Payments.outcome(a(), command));
    }

    private Replica a() {
        return cluster.replica("a", Payments.GROUP);
    }

    /** Uses version 2 of {@code examples/ledger}. Its log repeats a transfer whose key is only in the snapshot. */
    static void accounts(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a"), List.of("ledger"));
        cluster.start("a", Cluster.CENTURY, group -> new KeyedLedger());
        Replica replica = cluster.replica("a", "ledger");
        WriteSamples.await(() -> replica.status().version().application() == KeyedLedger.VERSION);
        var ledger = replica.typed(KeyedLedger.SCHEMA);
        ledger.propose(new Open("shop", 0)).get();
        ledger.propose(new Open("ann", 1_000)).get();
        var early = new Keyed("early", new Transfer("ann", "shop", 250, "early"));
        ledger.propose(early).get();
        replica.checkpoint().get();
        ledger.propose(early).get();
        ledger.propose(new Keyed("late", new Transfer("ann", "shop", 10, "late")))
                .get();
        for (String account : List.of("shop", "ann")) {
            draft.expect(
                    "statement/" + account,
                    ledger.query(new Statement(account, Long.MAX_VALUE, 100)).get());
        }
        draft.expect("keyed", true);
    }
}
