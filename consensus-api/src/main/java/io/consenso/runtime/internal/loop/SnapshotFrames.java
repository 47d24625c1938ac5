// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.runtime.internal.repair.SnapshotSearch;
import io.consenso.runtime.internal.repair.SnapshotSupplier;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.runtime.proto.SnapshotRequest;
import io.consenso.spi.MalformedFrameException;
import java.util.Optional;

/** Handles the requests for snapshots and their chunks, within the memory of the inbox. Loop lane only. */
final class SnapshotFrames {
    private final int chunkBytesMax;
    private final Inbox inbox;
    private final Snapshots snapshots;
    private final SnapshotSupplier supplier;
    private final CurrentEngine<?> current;

    SnapshotFrames(
            int chunkBytesMax, Inbox inbox, Snapshots snapshots, SnapshotSupplier supplier, CurrentEngine<?> current) {
        this.chunkBytesMax = chunkBytesMax;
        this.inbox = inbox;
        this.snapshots = snapshots;
        this.supplier = supplier;
        this.current = current;
    }

    /** Returns false if there is no memory for the answer. */
    boolean onRequest(PeerId from, Bytes content) throws MalformedFrameException {
        SnapshotRequest request =
                Headers.parse(content, SnapshotRequest.parser()).header();
        if (request.hasNeed()) {
            supplier.onNeed(from, request.getNeed(), current.get(), current.progress(), current.isMember());
            return true;
        }
        Optional<Runnable> held = inbox.tryHoldChunk(Math.min(request.getBytesMax(), chunkBytesMax));
        held.ifPresent(release -> snapshots.server().onRequest(from, request, release));
        return held.isPresent();
    }

    void onLogNeed(PeerId from, Bytes content) throws MalformedFrameException {
        current.onLogNeed(from, Headers.parse(content, LogNeed.parser()).header());
    }

    void onChunk(PeerId from, Bytes content) throws MalformedFrameException {
        Headers.Parsed<SnapshotChunk> chunk = Headers.parse(content, SnapshotChunk.parser());
        if (!SnapshotSearch.isAnswer(chunk.header())) {
            Runnable release = inbox.keepChunk(chunk.rest().length());
            snapshots.transfer().onChunk(from, chunk.header(), chunk.rest());
            snapshots.transfer().afterChunks(release);
        } else {
            current.onSupply(from, chunk.header());
        }
    }
}
