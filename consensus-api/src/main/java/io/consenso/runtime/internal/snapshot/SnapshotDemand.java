// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.spi.Host;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Takes the snapshots that are needed before they are due, one at a time. If the storage needs one, the whole log up to
 * it is removed, even if a peer would still need it. Loop lane only, unless a method says otherwise.
 */
public final class SnapshotDemand extends LoopTask {
    private static final long FAILURE_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final ApplyLane apply;
    private final SnapshotStore store;
    private final LogView log;
    private final Consumer<CompletableFuture<SnapshotMeta>> checkpoint;

    private volatile boolean isAsked;

    /** The log up to this index must be replaced by a snapshot; 0 if the storage waits for nothing. */
    private volatile long replacedTo;

    private volatile boolean isTaking;
    private volatile long pausedUntilNanos = Long.MIN_VALUE;

    SnapshotDemand(ReplicaLoop<?> loop, SnapshotStore store, Consumer<CompletableFuture<SnapshotMeta>> checkpoint) {
        super(loop);
        this.store = store;
        this.checkpoint = checkpoint;
        host = loop.context().host();
        apply = loop.apply();
        log = loop.log().tail();
        loop.frames().compactWith(this::storageAsks);
    }

    /** Records that the storage needs a snapshot in place of the log. Any thread. */
    public void storageAsks() {
        isAsked = true;
        announceApart();
    }

    /** Returns whether the next snapshot must not wait for peers that fetch the last one. Any thread. */
    public boolean isUrgent() {
        return replacedTo != 0;
    }

    /** The end of the snapshot wakes the loop. */
    @Override
    protected State state() {
        return isAsked || isUrgent() ? State.WATCHING : State.IDLE;
    }

    /** Takes the snapshot that the storage needs, or lets the engine compact the log if it is there. */
    @Override
    protected void beforeProposals(long nowNanos) {
        if (isAsked && replacedTo == 0) {
            replacedTo = apply.appliedIndex();
        }
        isAsked = false;
        if (replacedTo == 0) {
            return;
        }
        Optional<SnapshotMeta> covering = covering(replacedTo);
        if (covering.isEmpty() && take()) {
            return;
        }
        replacedTo = 0;
        // A fetched snapshot may not be restored and installed yet.
        long reached = Math.min(loop.current().handedToApply(), apply.appliedIndex());
        covering.filter(meta -> log.floor().index() < meta.index() && meta.index() <= reached)
                .ifPresent(meta -> loop.engine().snapshotTaken(meta, meta.index()));
    }

    /** Returns the newest snapshot if it is intact and contains the entry at this index. */
    public Optional<SnapshotMeta> covering(long index) {
        return store.latest().map(SnapshotStore.Stored::meta).filter(meta -> meta.index() >= index);
    }

    /**
     * Begins a snapshot, unless one is in progress, and runs the loop when it has ended. Returns false, and does
     * nothing, shortly after a failure.
     */
    public boolean take() {
        if (isTaking) {
            return true;
        }
        if (host.nanoTime() < pausedUntilNanos) {
            return false;
        }
        isTaking = true;
        CompletableFuture<SnapshotMeta> taken = new CompletableFuture<>();
        var unused = taken.whenComplete((meta, failure) -> {
            if (failure != null) {
                pausedUntilNanos = host.nanoTime() + FAILURE_PAUSE_NANOS;
            }
            isTaking = false;
            announceApart();
        });
        checkpoint.accept(taken);
        return true;
    }
}
