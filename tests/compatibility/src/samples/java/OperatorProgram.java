// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.GroupAdmin;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Writes ledgers to which an operator has done something. */
final class OperatorProgram {
    private static final List<String> ACTIVE = List.of("active");

    private OperatorProgram() {}

    /** Replaces the voter c by d before the snapshot, adds the learner e after it, and removes another group. */
    static void members(Draft draft) throws Exception {
        Cluster cluster = start(draft, "a", "b", "c");
        LedgerProgram.write(cluster, "founders", "a", "c");
        String d = join(cluster, "d");
        change(cluster, members -> members.without(PeerId.of("c")).withVoter(PeerId.of("d"), d));
        cluster.stop("c");
        LedgerProgram.write(cluster, "d for c", "d");
        LedgerProgram.checkpoint(cluster, ACTIVE, "a", "b", "d");
        String e = join(cluster, "e");
        change(cluster, members -> members.withLearner(PeerId.of("e"), e));
        LedgerProgram.write(cluster, "with a learner", "e", "b");

        Node node = cluster.node("a").node;
        try (Replica removed = node.replica("removed")
                .voters(List.of(node.self()))
                .engine(engine(draft))
                .stateMachine(Ledger.of("removed"))
                .start()) {
            removed.propose(Bytes.EMPTY).get();
        }
        node.removeGroup("removed");
        draft.expect("removed group/a", "removed");
        draft.expect("joined", "d e");
        draft.expect("left", "c");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Stops b, so that only a has the last commands and the witness has acknowledged them. */
    static void witness(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, List.of("a", "b", "w"), ACTIVE);
        for (String id : List.of("a", "b", "w")) {
            cluster.start(
                    id,
                    cluster.founders,
                    Cluster.CENTURY,
                    Ledger::of,
                    builder -> builder.witnesses(List.of(PeerId.of("w"))));
        }
        LedgerProgram.write(cluster, "before the snapshot", "a", "b");
        LedgerProgram.checkpoint(cluster, ACTIVE, "a", "b");
        cluster.replica("w", "active").checkpoint().get();
        LedgerProgram.write(cluster, "after the snapshot", "b");
        cluster.stop("b");
        LedgerProgram.write(cluster, "without b", "a");
        draft.expect("witnesses", "w");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Continues a group with a alone. */
    static void continued(Draft draft) throws Exception {
        Cluster cluster = start(draft, "a", "b");
        LedgerProgram.write(cluster, "together", "a", "b");
        cluster.stop("b", "a");
        try (Release a =
                new Release(PeerId.of("a"), cluster.founders, draft.directory().resolve("a"))) {
            new SurvivingReplica(a.node, "active", engine(draft)).continueAlone("operator");
        }
        cluster.start("a", Cluster.CENTURY, Ledger::of);
        LedgerProgram.write(cluster, "alone", "a");
        draft.expect("left", "b");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Writes a backup that also has the session of a remote client. Only the backup stays. */
    static void backup(Draft draft) throws Exception {
        Cluster cluster = start(draft, "a");
        LedgerProgram.write(cluster, "local", "a");
        keepOnlyBackup(cluster);
    }

    /** Replaces the only node of the cluster by a backup of its only group. */
    static void keepOnlyBackup(Cluster cluster) throws Exception {
        Draft draft = cluster.draft;
        try (Transport transport = NettyTransport.client(
                        "127.0.0.1:" + cluster.founders.get(PeerId.of("a")).getPort());
                Client client = Client.open(transport, cluster.groups.get(0), Release.CLIENT);
                OutputStream out = Files.newOutputStream(draft.directory().resolve("backup"))) {
            client.propose(Bytes.ofUtf8("remote")).get();
            draft.expect("backup index", client.admin().backup(out).get().index());
            LedgerProgram.expectLedgers(cluster, "a");
        }
        cluster.stop("a");
        DirectoryTree.delete(draft.directory().resolve("a"));
    }

    static EngineFactory<?> engine(Draft draft) {
        return draft.protocol().engine(Protocol.ELECTION_TIMEOUT);
    }

    static Cluster start(Draft draft, String... founders) throws IOException {
        Cluster cluster = new Cluster(draft, List.of(founders), ACTIVE);
        for (String id : founders) {
            cluster.start(id, Cluster.CENTURY, Ledger::of);
        }
        return cluster;
    }

    /** Starts a node that waits to be added, and returns its address. */
    private static String join(Cluster cluster, String id) throws IOException {
        InetSocketAddress address = Cluster.freeAddress();
        cluster.start(id, Map.of(PeerId.of(id), address), Cluster.CENTURY, Ledger::of, Replica.Builder::join);
        String text = "127.0.0.1:" + address.getPort();
        cluster.draft.expect("address/" + id, text);
        return text;
    }

    private static void change(Cluster cluster, Function<Membership, Membership> change) throws Exception {
        GroupAdmin admin = cluster.replica("a", "active").admin();
        admin.changeMembership(change.apply(admin.members().get())).get();
    }
}
