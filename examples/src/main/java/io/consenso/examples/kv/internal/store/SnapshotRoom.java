// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import io.consenso.ForeignText;
import io.consenso.ReplicatedState.Snapshot;
import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Bounds the old values that a snapshot keeps in the heap, by letting the store wait until the snapshot is written. Each
 * replica takes snapshots at its own times, so a refusal would make them differ. A wait changes no result.
 */
public final class SnapshotRoom {
    private static final Logger LOG = ForeignText.logger(SnapshotRoom.class);

    private final long heapBytes;
    private final int stores;
    private final LongSupplier allBytes;
    private volatile CompletableFuture<Boolean> written = CompletableFuture.completedFuture(true);

    public SnapshotRoom(long heapBytes) {
        this(heapBytes, 1, () -> 0);
    }

    /**
     * Creates the room of one of several stores that share the heap.
     *
     * @param allBytes returns what all of them take, with their snapshots
     */
    public SnapshotRoom(long heapBytes, int stores, LongSupplier allBytes) {
        this.heapBytes = heapBytes;
        this.stores = stores;
        this.allBytes = allBytes;
    }

    /** Returns a snapshot that writes this content, and releases this capture. */
    public Snapshot track(Snapshot content, Keyspace.Capture capture) {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        return new Snapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                // Not earlier, because the replica may have to apply more entries before it writes a snapshot.
                written = released;
                content.writeTo(out);
            }

            @Override
            public void release() {
                capture.release();
                released.complete(true);
            }
        };
    }

    /** Waits for a snapshot that is being written if it keeps its share of a sixteenth of the heap, and half is used. */
    public void await(long storeBytes, long keptBytes) {
        if (keptBytes > heapBytes / 16 / stores
                && Math.max(storeBytes + keptBytes, allBytes.getAsLong()) > heapBytes / 2
                && !written.isDone()) {
            LOG.warn(
                    "Requests wait for a snapshot, which keeps {} MiB of old values. A larger heap avoids this",
                    keptBytes >> 20);
            written.join();
        }
    }
}
