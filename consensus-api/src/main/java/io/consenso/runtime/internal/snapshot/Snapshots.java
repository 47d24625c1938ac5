// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.log.FrameSender;
import io.consenso.runtime.internal.core.log.MemberKind;
import io.consenso.runtime.internal.files.FileCheck;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.util.Optional;

/**
 * Stores, sends and fetches the snapshots of a replica.
 *
 * @param store contains the snapshots
 * @param writer writes snapshots of this replica to the store
 * @param server sends snapshots to peers
 * @param transfer fetches snapshots from peers
 * @param check looks after the files of a snapshot that is a directory
 */
public record Snapshots(
        IntactSnapshots store,
        SnapshotWriter writer,
        SnapshotServer server,
        SnapshotTransfer transfer,
        Optional<FileCheck> check) {
    /** Connects the snapshots to the rest of the replica. */
    public interface Events extends FileCheck.Events {
        Progress progress();

        /** Returns false if the state has turned out to differ from the acknowledged one. Any thread. */
        boolean mayReplaceSnapshot();

        /** A snapshot was fetched and can be restored. */
        void fetched(SnapshotStore.Stored snapshot);

        void fetchFailed(Progress.Fetch fetch);
    }

    public static Snapshots of(
            ReplicaContext context, MemberKind kind, IntactSnapshots store, FrameSender frames, Events events) {
        Host host = context.host();
        Host.Lane writing = host.lane(context.name() + "-snapshot");
        Host.Lane transferring = host.lane(context.name() + "-transfer");
        int chunkBytesMax = (int) Math.min(
                context.options().snapshotChunkBytes(),
                FetchWindow.chunkBytesMax(context.node().budget()));
        return new Snapshots(
                store,
                new SnapshotWriter(context, store, writing, events::mayReplaceSnapshot),
                new SnapshotServer(
                        context, store, transferring, frames::sendToAnyStorage, events::progress, events::replace),
                new SnapshotTransfer(
                        context,
                        kind,
                        store,
                        writing,
                        transferring,
                        chunkBytesMax,
                        frames::sendToAnyStorage,
                        events::progress,
                        events::fetched,
                        events::fetchFailed),
                store.directories().map(directories -> new FileCheck(directories, host, transferring, events)));
    }

    /** Starts the work in the background. */
    public void start() {
        check.ifPresent(FileCheck::start);
    }

    public void close() {
        server.close();
        transfer.close();
    }
}
