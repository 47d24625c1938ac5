// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.PeerId;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.client.Client;
import io.consenso.examples.DirectoryTree;
import io.consenso.runtime.Backup;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.transport.netty.NettyTransport;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Writes ledgers whose groups began in another way than with all their voters. */
final class FoundingProgram {
    private static final List<String> ACTIVE = List.of("active");
    private static final List<String> FOUNDERS = List.of("a", "b", "c");

    private FoundingProgram() {}

    /** Forms the group without c, which never starts. */
    static void without(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, FOUNDERS, ACTIVE);
        for (String id : List.of("a", "b")) {
            cluster.start(
                    id,
                    cluster.founders,
                    Cluster.CENTURY,
                    Ledger::of,
                    builder -> builder.formWithout(List.of(PeerId.of("c"))));
        }
        writeAroundSnapshot(cluster, "a", "b");
        draft.expect("formed without", "c");
    }

    /** Lets the autopilot found the group. */
    static void autopilot(Draft draft) throws Exception {
        Cluster cluster = new Cluster(draft, FOUNDERS, ACTIVE);
        String wanted = cluster.founders.entrySet().stream()
                .map(member -> member.getKey().value() + "=127.0.0.1:"
                        + member.getValue().getPort())
                .collect(Collectors.joining(","));
        for (String id : FOUNDERS) {
            PeerId self = PeerId.of(id);
            cluster.launch(
                    id,
                    Map.of(self, cluster.founders.get(self)),
                    Cluster.CENTURY,
                    Ledger::of,
                    builder ->
                            Autopilot.start(builder, WantedMembers.of(wanted)).replica());
        }
        for (String id : FOUNDERS) {
            WriteSamples.await(() -> cluster.replica(id, "active").health().isReady());
        }
        writeAroundSnapshot(cluster, "a", "b", "c");
        draft.expect("wanted", wanted);
    }

    /** Restores a backup into an empty directory, so that the group has a second history. */
    static void restored(Draft draft) throws Exception {
        Cluster cluster = OperatorProgram.start(draft, "a");
        PeerId a = PeerId.of("a");
        LedgerProgram.write(cluster, "before the backup", "a");
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (Transport transport = NettyTransport.client(
                        "127.0.0.1:" + cluster.founders.get(a).getPort());
                Client client = Client.open(transport, "active", Release.CLIENT)) {
            client.admin().backup(backup).get();
        }
        cluster.stop("a");
        Path directory = draft.directory().resolve("a");
        DirectoryTree.delete(directory);
        try (Storage storage = Release.openStorage(directory, a, "default")) {
            Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, "active", a);
        }
        cluster.start("a", Cluster.CENTURY, Ledger::of);
        LedgerProgram.write(cluster, "after the restore", "a");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** Only a takes a snapshot, so the others keep the whole log. */
    private static void writeAroundSnapshot(Cluster cluster, String... ids) throws Exception {
        LedgerProgram.write(cluster, "before the snapshot", ids);
        LedgerProgram.checkpoint(cluster, ACTIVE, "a");
        LedgerProgram.write(cluster, "after the snapshot", ids);
        LedgerProgram.expectLedgers(cluster, "a");
    }
}
