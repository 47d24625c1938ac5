// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.DirectoryTree;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.spi.ArchiveStore;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/** Writes the archive of a ledger that was restored to an earlier entry and went on, and the directory of its node. */
final class HistoriesProgram {
    private static final String GROUP = "active";

    private final Draft draft;
    private final Cluster cluster;
    private final String location;

    private HistoriesProgram(Draft draft) throws IOException {
        this.draft = draft;
        cluster = new Cluster(draft, List.of("a"), List.of(GROUP));
        location = draft.directory().resolve("archive").toString();
    }

    static void write(Draft draft) throws Exception {
        new HistoriesProgram(draft).write();
    }

    private void write() throws Exception {
        start();
        round("before the snapshot");
        LedgerProgram.checkpoint(cluster, List.of(GROUP), "a");
        long kept = round("after the snapshot");
        round("only in the first history");
        expectRestore("latest", history());
        cluster.stop("a");

        Path directory = draft.directory().resolve("a");
        DirectoryTree.delete(directory);
        try (ArchiveStore store = ArchiveStore.open(location);
                Storage storage = Release.openStorage(directory, PeerId.of("a"), "default")) {
            Backup.restoreArchive(store, Long.toString(kept), "", storage, GROUP, PeerId.of("a"));
        }
        start();
        round("after the restore");
        round("last");
        expectRestore("latest", "");
        LedgerProgram.expectLedgers(cluster, "a");
    }

    private void start() throws IOException {
        ReplicaOptions options =
                Release.options(Cluster.CENTURY).archive(location).build();
        cluster.start("a", cluster.founders, Cluster.CENTURY, Ledger::of, builder -> builder.options(options));
    }

    /** Writes commands, waits for the archive, and records the moment by its index and its time. Returns the index. */
    private long round(String text) throws Exception {
        LedgerProgram.write(cluster, text, "a");
        try (ArchiveStore store = ArchiveStore.open(location)) {
            var identity = replica().identity().orElseThrow();
            replica().query(Bytes.EMPTY).get();
            WriteSamples.await(
                    () -> new Archive(store).history(GROUP, identity).end().index()
                            >= replica().status().appliedIndex());
            var end = new Archive(store).history(GROUP, identity).end();
            expectRestore(Long.toString(end.index()), history());
            expectRestore(Instant.ofEpochMilli(end.timeMillis()).toString(), "");
            return end.index();
        }
    }

    /** Records that a restore with these arguments must give the present lines. */
    private void expectRestore(String until, String history) throws Exception {
        draft.expect(
                "restore/" + until + "/" + history,
                replica().query(Bytes.EMPTY).get().toUtf8().replace('\n', '|'));
    }

    private String history() {
        return replica().identity().orElseThrow().toString();
    }

    private Replica replica() {
        return cluster.replica("a", GROUP);
    }
}
