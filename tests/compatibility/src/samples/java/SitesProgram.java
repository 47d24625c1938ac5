// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.PeerId;
import io.consenso.Status;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes ledgers with stand-bys in a second site, before and after a take-over. */
final class SitesProgram {
    private static final String GROUP = "active";
    private static final String AUTHOR = "operator";
    private static final String LOST = "only in the first site";

    private final Draft draft;
    private final Cluster cluster;
    private final List<String> first;
    private final List<String> second;
    private final Map<PeerId, InetSocketAddress> addresses = new TreeMap<>();
    private final ReplicaOptions.Builder options = Release.options(Cluster.CENTURY);

    private SitesProgram(Draft draft, List<String> first, List<String> second) throws IOException {
        this.draft = draft;
        this.first = first;
        this.second = second;
        cluster = new Cluster(draft, first, List.of(GROUP));
        addresses.putAll(cluster.founders);
        for (String id : second) {
            addresses.put(PeerId.of(id), Cluster.freeAddress());
            draft.expect("address/" + id, address(id));
        }
        draft.expect("joined", String.join(" ", second));
    }

    /** Leaves three voters and two stand-bys. Only a and d take a snapshot, so the others keep the whole log. */
    static void standbys(Draft draft) throws Exception {
        new SitesProgram(draft, List.of("a", "b", "c"), List.of("d", "e")).writeStandbys();
    }

    /** Leaves the archive and the nodes that {@code TakeOverCheck} describes. */
    static void takeOver(Draft draft) throws Exception {
        SitesProgram program = new SitesProgram(draft, List.of("x", "y", "z"), List.of("a"));
        String location = draft.directory().resolve("archive").toString();
        program.options.archive(location).trailingEntries(1_000);
        try (ArchiveStore store = ArchiveStore.open(location)) {
            program.continueInSecondSite(store, program.loseFirstSite(store));
        }
    }

    private void writeStandbys() throws Exception {
        found();
        LedgerProgram.write(cluster, "before the snapshot", "a", "d");
        LedgerProgram.checkpoint(cluster, cluster.groups, "a", "d");
        LedgerProgram.write(cluster, "after the snapshot", "b", "e", "d");
        draft.expect("wanted", list(first, second));
        draft.expect("wanted after the move", list(second, first));
        LedgerProgram.expectLedgers(cluster, "a");
    }

    /** The first site writes once more after the take-over, before it can learn of it. Returns its history. */
    private GroupIdentity loseFirstSite(ArchiveStore store) throws Exception {
        found();
        GroupIdentity former = replica("x").identity().orElseThrow();
        LedgerProgram.write(cluster, "before the snapshot", "x", "a");
        LedgerProgram.checkpoint(cluster, cluster.groups, "x", "y", "z", "a");
        round(store, "after the snapshot", "a");
        cluster.stop("a", "x", "y", "z");
        PeerId a = PeerId.of("a");
        try (Release node = new Release(a, addresses, draft.directory().resolve("a"))) {
            var report = new SurvivingReplica(node.node, GROUP, OperatorProgram.engine(draft)).takeOver(AUTHOR);
            draft.expect("taken over after", report.last().index());
            draft.expect("author", AUTHOR);
        }
        start(first, list(first, second));
        awaitReady(first);
        round(store, LOST, "x");
        for (String id : first) {
            replica(id).query(Bytes.EMPTY).get();
        }
        expectRestore("latest", former.toString(), "x");
        cluster.stop("x", "y", "z");
        draft.expect("lost command", LOST);
        draft.expect("left", String.join(" ", first));
        draft.expect("wanted before the take-over", list(first, second));
        return former;
    }

    private void continueInSecondSite(ArchiveStore store, GroupIdentity former) throws Exception {
        start(second, list(second, List.of()));
        awaitReady(second);
        round(store, "in the second site", "a");
        expectRestore("latest", "", "a");
        WriteSamples.await(
                () -> new Archive(store).history(GROUP, former).endedBy().isPresent());

        start(List.of("x"), list(first, second));
        WriteSamples.await(() -> replica("x").status().fault().isPresent());
        cluster.stop("x");

        PeerId restored = PeerId.of("restored");
        try (Storage storage = Release.openStorage(draft.directory().resolve("restored"), restored, "default")) {
            Backup.restoreArchive(store, "latest", "", storage, GROUP, restored);
            Backup.declareTakeOver(storage, GROUP);
        }
        draft.expect("wanted", list(second, List.of()));
        LedgerProgram.expectLedgers(cluster, "a");
    }

    private void found() throws Exception {
        List<String> all = Stream.concat(first.stream(), second.stream()).toList();
        start(all, list(first, second));
        awaitReady(all);
        for (String id : all) {
            WriteSamples.await(() -> {
                Status status = replica(id).status();
                return status.membership().learners().size() == second.size()
                        && status.version().application() == 2;
            });
        }
    }

    private void start(List<String> ids, String wanted) throws IOException {
        for (String id : ids) {
            PeerId self = PeerId.of(id);
            cluster.launch(
                    id,
                    Map.of(self, addresses.get(self)),
                    Cluster.CENTURY,
                    Ledger::of,
                    builder -> Autopilot.start(builder.options(options.build()), WantedMembers.of(wanted))
                            .replica());
        }
    }

    private void awaitReady(List<String> ids) throws Exception {
        for (String id : ids) {
            WriteSamples.await(() -> replica(id).health().isReady());
        }
    }

    /** Writes commands, waits until the archive has them and a snapshot, and records the moment by its index. */
    private void round(ArchiveStore store, String text, String id) throws Exception {
        LedgerProgram.write(cluster, text, id);
        GroupIdentity identity = replica(id).identity().orElseThrow();
        replica(id).query(Bytes.EMPTY).get();
        var history = new Archive(store).history(GROUP, identity);
        WriteSamples.await(() -> !history.snapshots().isEmpty()
                && history.end().index() >= replica(id).status().appliedIndex());
        expectRestore(Long.toString(history.end().index()), identity.toString(), id);
    }

    /** Records that a restore with these arguments must give the present lines of a node. */
    private void expectRestore(String until, String history, String id) throws Exception {
        draft.expect(
                "restore/" + until + "/" + history,
                replica(id).query(Bytes.EMPTY).get().toUtf8().replace('\n', '|'));
    }

    private String list(List<String> voters, List<String> standbys) {
        return Stream.concat(
                        voters.stream().map(id -> id + "=" + address(id)),
                        standbys.stream().map(id -> id + "=" + address(id) + "/standby"))
                .collect(Collectors.joining(","));
    }

    private String address(String id) {
        return "127.0.0.1:" + addresses.get(PeerId.of(id)).getPort();
    }

    private Replica replica(String id) {
        return cluster.replica(id, GROUP);
    }
}
