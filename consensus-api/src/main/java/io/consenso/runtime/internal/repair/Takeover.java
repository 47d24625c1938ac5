// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Takes the place of the engine while one of two voters makes itself the only one, because the other has lost its storage.
 * Loop lane only.
 *
 * <p>No leader can remove the other voter, and none is needed: each quorum contains this replica. So it has all committed
 * entries, and the lost storage can decide nothing without it. As after a {@link Repair}, a new engine then starts from a
 * snapshot of the applied state.
 */
public final class Takeover<M> extends IdleEngine<M> {
    private final Repair.Parts parts;
    private final Progress progress;
    private final Function<Optional<SnapshotMeta>, Log.Batch> change;

    private long nowNanos;
    private Optional<SnapshotMeta> snapshot = Optional.empty();
    private boolean isChanged;
    private volatile boolean isApplyPaused;

    /** @param change returns the change to a log that continues this snapshot */
    public static <M> Takeover<M> begin(
            Repair.Parts parts, Progress before, Function<Optional<SnapshotMeta>, Log.Batch> change) {
        Takeover<M> begun = new Takeover<>(
                parts, progress(Role.FOLLOWER, before.epoch(), before.commitIndex(), before.membership()), change);
        parts.apply().pause();
        parts.apply().afterCurrentWork(() -> {
            begun.isApplyPaused = true;
            parts.wake().run();
        });
        return begun;
    }

    private Takeover(Repair.Parts parts, Progress progress, Function<Optional<SnapshotMeta>, Log.Batch> change) {
        super(progress);
        this.parts = parts;
        this.progress = progress;
        this.change = change;
    }

    /** Returns whether an engine can start. */
    public boolean isFinished() {
        return isChanged && parts.log().isWritten();
    }

    /** Returns the snapshot with which the engine starts; empty if it applies the whole log. */
    public Optional<SnapshotMeta> snapshot() {
        return snapshot;
    }

    @Override
    public void tick(long now) {
        nowNanos = now;
    }

    @Override
    public Ready<M> poll() {
        Log.Batch batch = isApplyPaused && !isChanged && parts.log().isWritten() ? advance() : Log.Batch.EMPTY;
        long wakeAt = nowNanos + parts.protocol().electionTimeout().toNanos() / 10;
        return new Ready<>(isChanged ? 1 : 0, batch, List.of(), List.of(), progress, wakeAt);
    }

    private Log.Batch advance() {
        snapshot = parts.demand().covering(0);
        long stored = snapshot.map(SnapshotMeta::index).orElse(0L);
        long applied = parts.apply().applied().index();
        if (stored < applied) {
            parts.demand().take();
        }
        isChanged = stored == applied;
        return isChanged ? change.apply(snapshot) : Log.Batch.EMPTY;
    }
}
