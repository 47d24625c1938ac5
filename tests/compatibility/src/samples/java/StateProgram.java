// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.Version;
import io.consenso.examples.ledger.Ledger.Open;
import io.consenso.examples.ledger.Ledger.Standing;
import io.consenso.examples.ledger.Ledger.Statement;
import io.consenso.examples.ledger.Ledger.Transfer;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.shedlock.LockCommands;
import io.consenso.shedlock.ShedLockMachine;
import java.util.List;

/** Writes compressed snapshots, states on disk, and the states of the ledger example and of ShedLock. */
final class StateProgram {
    private static final List<String> DISK = List.of(DiskLedger.GROUP);
    private static final List<String> ROUNDS = List.of("early", "late");

    private StateProgram() {}

    /** Compresses the snapshots. */
    static void compressed(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a", "b"), List.of("active"));
        ReplicaOptions options =
                Release.options(Cluster.CENTURY).compressSnapshots(true).build();
        for (String id : List.of("a", "b")) {
            cluster.start(id, cluster.founders, Cluster.CENTURY, Ledger::of, builder -> builder.options(options));
        }
        WriteSamples.await(() ->
                cluster.replica("a", "active").status().version().equals(new Version(options.libraryVersion(), 2)));
        LedgerProgram.write(cluster, "before the snapshot", "a", "b");
        LedgerProgram.checkpoint(cluster, cluster.groups, "a", "b");
        LedgerProgram.write(cluster, "after the snapshot", "a", "b");
        draft.expect("compressed", true);
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Writes snapshots that are directories, and a log after them. The node c lacks the newer snapshot of a and b. */
    static void disk(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a", "b", "c"), DISK);
        for (String id : List.of("a", "b", "c")) {
            cluster.start(id, Cluster.CENTURY, DiskLedger::of);
        }
        LedgerProgram.write(cluster, "with c", "a", "c");
        LedgerProgram.checkpoint(cluster, DISK, "a", "b", "c");
        cluster.stop("c");
        useTimers(cluster, "early");
        LedgerProgram.checkpoint(cluster, DISK, "a", "b");
        useTimers(cluster, "late");
        LedgerProgram.write(cluster, "last", "b");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Writes the backup of a snapshot that is a directory. */
    static void diskBackup(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a"), DISK);
        cluster.start("a", Cluster.CENTURY, DiskLedger::of);
        useTimers(cluster, "early");
        OperatorProgram.keepOnlyBackup(cluster);
    }

    private static void useTimers(Cluster cluster, String round) throws Exception {
        Replica replica = cluster.replica("a", DiskLedger.GROUP);
        for (String command : List.of(
                DiskLedger.SET + round + "-set",
                DiskLedger.SET + round + "-cancelled",
                DiskLedger.CANCEL + round + "-cancelled",
                DiskLedger.FIRE + round + "-fired")) {
            replica.propose(Bytes.ofUtf8(command)).get();
        }
        WriteSamples.await(() -> replica.query(Bytes.EMPTY).get().toUtf8().contains(round + "-fired expired"));
        for (String timer : List.of("set", "cancelled", "fired")) {
            cluster.draft.expect("timer/" + DiskLedger.GROUP + "/" + round + "-" + timer, timer.equals("set"));
        }
    }

    /** Uses the state machine of {@code examples/ledger}, with one round in the snapshot and one in the log. */
    static void accounts(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a"), List.of("ledger"));
        cluster.start("a", Cluster.CENTURY, group -> new io.consenso.examples.ledger.Ledger());
        Replica replica = cluster.replica("a", "ledger");
        var ledger = replica.typed(io.consenso.examples.ledger.Ledger.SCHEMA);
        ledger.propose(new Open("shop", 0)).get();
        for (String round : ROUNDS) {
            ledger.propose(new Open(round, 1_000)).get();
            ledger.propose(new Transfer(round, "shop", 250, "once")).get();
            ledger.propose(new Standing(round, new Transfer(round, "shop", 10, "rent"), Cluster.CENTURY.toMillis()))
                    .get();
            if (round.equals("early")) {
                replica.checkpoint().get();
            }
        }
        for (String account : List.of("shop", "early", "late")) {
            draft.expect(
                    "statement/" + account,
                    ledger.query(new Statement(account, Long.MAX_VALUE, 100)).get());
        }
        draft.expect("orders", String.join(" ", ROUNDS));
    }

    /** Stores locks of ShedLock that last, with one round in the snapshot and one in the log. */
    static void shedLock(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a"), List.of("shedlock"));
        cluster.start("a", Cluster.CENTURY, group -> new ShedLockMachine());
        Replica replica = cluster.replica("a", "shedlock");
        for (String round : ROUNDS) {
            for (Bytes command : LockCommands.of(round, Cluster.CENTURY.toMillis())) {
                replica.propose(command).get();
            }
            for (String name : List.of(round + "-held", round + "-extended", round + "-unlocked")) {
                draft.expect(
                        "until/" + name, replica.query(Bytes.ofUtf8(name)).get().toLong());
            }
            if (round.equals("early")) {
                replica.checkpoint().get();
            }
        }
    }
}
