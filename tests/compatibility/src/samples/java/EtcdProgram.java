// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import java.io.IOException;
import java.util.List;

/** Writes three members of {@code examples/etcd}, with one round in their snapshots and one in their logs. */
final class EtcdProgram {
    /** An x stands for the prefix of a round. */
    private static final String COMMANDS = """
            put /x/plain first
            put /x/plain second
            put /x/leased value --lease=LEASE
            put /x/leased other --ignore-lease
            put /x/range/1 one
            put /x/range/2 two
            del /x/range/ --prefix
            put /x/range/1 again
            put /x/revoked value --lease=REVOKED
            lease revoke REVOKED
            """;

    private static final String TRANSACTION = """
            value("/x/plain") = "second"

            put /x/then ""
            put /x/plain third

            put /x/else never

            """;

    private static final long CENTURY = Cluster.CENTURY.toSeconds();
    private static final int COMPACTED = 5;

    private EtcdProgram() {}

    static void write(Draft draft) throws Exception {
        draft.expectSetup("etcd-cluster", EtcdNodes.IDS, List.of("etcd"));
        String classPath = System.getProperty("java.class.path");
        try (EtcdNodes nodes = new EtcdNodes(draft.directory())) {
            nodes.start(classPath, draft.protocol());
            // The store has a table for every sixteenth version of a key.
            for (int version = 1; version <= 18; version++) {
                nodes.call("a", "put /often " + version);
            }
            nodes.call("a", "compact " + (COMPACTED - 1));
            round(draft, nodes, "early");
            nodes.stop();
            nodes.start(classPath, draft.protocol());
            round(draft, nodes, "late");
            nodes.call("a", "compact " + COMPACTED);
            nodes.call("a", "put /last value");
            expectValues(draft, nodes);
            // The timer of this lease fires in the build that opens the sample.
            nodes.call("a", "put /expiring value --lease=" + grant(nodes, 5));
            draft.expect("revision", nodes.header("a", "revision"));
            if (nodes.call("a", "get /expiring").isEmpty()) {
                throw new IOException("the lease has ended too early");
            }
        }
    }

    private static void round(Draft draft, EtcdNodes nodes, String name) throws Exception {
        String lease = grant(nodes, CENTURY);
        String prefix = "/" + name + "/";
        String commands = COMMANDS.replace("LEASE", lease).replace("REVOKED", grant(nodes, CENTURY));
        for (String command : commands.replace("/x/", prefix).lines().toList()) {
            nodes.call("b", command);
        }
        nodes.call("c", "txn", TRANSACTION.replace("/x/", prefix));
        expectAnswer(draft, nodes, "lease timetolive --keys " + lease);
    }

    private static String grant(EtcdNodes nodes, long seconds) throws Exception {
        return nodes.call("a", "lease grant " + seconds).replaceAll(".*lease (\\w+) granted.*", "$1");
    }

    private static void expectValues(Draft draft, EtcdNodes nodes) throws Exception {
        long last = Long.parseLong(nodes.header("a", "revision"));
        for (long revision = COMPACTED; revision <= last; revision++) {
            expectAnswer(draft, nodes, "get / --prefix -w json --rev=" + revision);
        }
        expectAnswer(draft, nodes, "lease list");
        draft.expect("compacted", COMPACTED);
        draft.expect("events", nodes.callUntil("a", "watch / --prefix --rev=" + COMPACTED, "/last"));
        for (String id : EtcdNodes.IDS) {
            draft.expect("header/" + id + "/cluster_id", nodes.header(id, "cluster_id"));
            draft.expect("header/" + id + "/member_id", nodes.header(id, "member_id"));
        }
    }

    private static void expectAnswer(Draft draft, EtcdNodes nodes, String command) throws Exception {
        draft.expect("answer/" + command, nodes.call("a", command));
    }
}
