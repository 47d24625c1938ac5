// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.SnapshotMeta;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.spi.Host;
import io.consenso.spi.SnapshotStore;
import java.time.Duration;
import java.util.EnumSet;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;

/**
 * Takes the snapshots that are needed before they are due, one at a time. A snapshot that has a {@link
 * CompactionReason} replaces the log up to it. Loop lane only, unless a method says otherwise.
 */
public final class SnapshotDemand extends LoopTask {
    private static final long FAILURE_PAUSE_NANOS = Duration.ofSeconds(1).toNanos();

    private final Host host;
    private final AppliedState apply;
    private final SnapshotStore store;
    private final Compaction compaction;
    private final Consumer<CompletableFuture<SnapshotMeta>> checkpoint;

    // The reasons of the new requests, and of those in progress.
    private final NavigableSet<CompactionReason> asked = new ConcurrentSkipListSet<>();
    private final Set<CompactionReason> reasons = EnumSet.noneOf(CompactionReason.class);

    /** The log up to this index must be replaced by a snapshot; 0 if no request is in progress. */
    private volatile long replacedTo;

    private volatile boolean isTaking;
    private volatile long pausedUntilNanos = Long.MIN_VALUE;

    SnapshotDemand(
            TaskContext loop,
            SnapshotStore store,
            Compaction compaction,
            Consumer<CompletableFuture<SnapshotMeta>> checkpoint) {
        super(loop);
        this.store = store;
        this.compaction = compaction;
        this.checkpoint = checkpoint;
        host = loop.context().host();
        apply = loop.appliedState();
        loop.frames().compactWith(() -> replaceLog(CompactionReason.FRAME_TOO_LONG));
    }

    /** Asks for a snapshot in place of the applied log. Any thread. */
    public void replaceLog(CompactionReason why) {
        asked.add(why);
        announceApart();
    }

    /** Returns whether the next snapshot must not wait for peers that fetch the last one. Any thread. */
    public boolean isUrgent() {
        return replacedTo != 0;
    }

    /** The end of the snapshot wakes the loop. */
    @Override
    protected State state() {
        return !asked.isEmpty() || isUrgent() ? State.WATCHING : State.IDLE;
    }

    /** Takes the requested snapshot, or compacts the log if it is there. */
    @Override
    protected void beforeProposals(long nowNanos) {
        for (CompactionReason next = asked.pollLast(); next != null; next = asked.pollLast()) {
            if (!isUrgent() && !compaction.isDeferred(next)) {
                reasons.clear();
                replacedTo = apply.appliedIndex();
            }
            reasons.add(next);
        }
        if (replacedTo == 0) {
            return;
        }
        Optional<SnapshotMeta> covering = covering(replacedTo);
        if (covering.isEmpty() && take()) {
            return;
        }
        replacedTo = 0;
        covering.ifPresent(meta -> reasons.forEach(reason -> compaction.compactTo(meta.index(), reason)));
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
        var _ = taken.whenComplete((_, failure) -> {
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
