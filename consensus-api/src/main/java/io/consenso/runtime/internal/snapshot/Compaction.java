// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.spi.Frame;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.Storage.CompactionAdvice;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the log after a snapshot, and later if the leader or the storage gives a reason. Loop lane only, unless a method
 * says otherwise.
 *
 * <p>A long log stays only for a member that lacks it, and only the leader knows of such a member. Any other replica may
 * lead when the member returns. So it keeps the long log until the leader has answered, or else until its next snapshot.
 *
 * <p>Entries that the storage would soon have to copy go without that question, also from the trailing log. The log that
 * stays is longer than the snapshot, so a member that lacks more catches up sooner with the snapshot anyway.
 */
final class Compaction {
    private final ReplicaContext context;
    private final LogView log;
    private final Snapshots snapshots;
    private final ApplyLane apply;
    private final DivergenceGuard guard;
    private final Sender sender;
    private final LongSupplier commitIndex;
    private @Nullable Taken asked;

    /** The entries after this one stay for the archive. It is the maximum if there is none. */
    private volatile long archivedIndex = Long.MAX_VALUE;

    /** The entries up to this one exceed the limit of the archive's backlog, and go anyway. */
    private long backlogFrom;

    /** The entries up to this one stay only for the archive, or 0. */
    private long deferredTo;

    /** A snapshot that this replica has taken, with the arguments for its retention that were known then. */
    record Taken(SnapshotMeta meta, LogRetention kept, long bytesMax, long servedIndex, long backlogFrom) {
        long compactTo(long replicatedIndex) {
            return kept.compactTo(bytesMax, servedIndex, replicatedIndex);
        }
    }

    Compaction(ReplicaLoop<?> loop, Snapshots snapshots, DivergenceGuard guard) {
        this.snapshots = snapshots;
        this.guard = guard;
        context = loop.context();
        log = loop.log().tail();
        apply = loop.apply();
        sender = loop.frames()::send;
        commitIndex = loop.current()::handedToApply;
    }

    /** Works out what stays before the newest snapshot. Snapshot lane, because it may read the free space of the disk. */
    Taken describe(SnapshotMeta meta, LogRetention kept) {
        long stateBytes = snapshots.store().latest().map(Stored::length).orElse(0L);
        LongSupplier availableBytes = () -> context.storage().stateDisk().availableBytes();
        long bytesMax = kept.bytesMax(context.implied().hasDefaultTrailing(), stateBytes, availableBytes);
        long beforeBacklog = archivedIndex == Long.MAX_VALUE
                ? 0
                : kept.beforeBacklog(
                        availableBytes.getAsLong(), context.node().archives().users());
        return new Taken(meta, kept, bytesMax, snapshots.server().servedIndex(kept.servedFrom()), beforeBacklog);
    }

    /** Keeps the entries after this one for the archive, and drops those that have only waited for it. */
    void archived(Engine<?> engine, long index) {
        archivedIndex = index;
        if (waitsForArchive()) {
            long wanted = deferredTo;
            deferredTo = 0;
            compactLater(engine, wanted);
        }
    }

    boolean waitsForArchive() {
        return deferredTo > log.floor().index();
    }

    private void compact(Engine<?> engine, SnapshotMeta meta, long wanted) {
        long allowed = Math.max(archivedIndex, backlogFrom);
        if (wanted > allowed) {
            deferredTo = Math.max(deferredTo, wanted);
        }
        engine.snapshotTaken(meta, Math.min(wanted, allowed));
    }

    void snapshotTaken(Engine<?> engine, Progress progress, Taken taken) {
        boolean mayAsk = progress.role() != Role.LEADER && Format.LOG_NEEDS.isPartOf(apply.version());
        long index = taken.compactTo(mayAsk ? 0 : engine.replicatedIndex());
        asked = null;
        if (mayAsk && index < taken.compactTo(Long.MAX_VALUE)) {
            asked = taken;
            LogNeed.Builder question =
                    LogNeed.newBuilder().setSnapshotIndex(taken.meta().index());
            progress.leader().ifPresent(leader -> send(leader, question));
        }
        backlogFrom = taken.backlogFrom();
        // The advice for an early snapshot may be minutes old.
        compact(engine, taken.meta(), taken.kept().isEarly() ? Math.min(index, unneeded(engine)) : index);
    }

    /** Handles a question or an answer. */
    void receive(Engine<?> engine, Progress progress, PeerId from, LogNeed need) {
        Taken taken = asked;
        if (!need.hasReplicatedIndex()) {
            if (progress.role() == Role.LEADER) {
                send(from, need.toBuilder().setReplicatedIndex(engine.replicatedIndex()));
            }
        } else if (taken != null && taken.meta().index() == need.getSnapshotIndex()) {
            asked = null;
            compactLater(engine, taken.compactTo(need.getReplicatedIndex()));
        }
    }

    /** Drops the advised entries, if necessary after a snapshot that is not due yet. */
    void onAdvice(Engine<?> engine, CompactionAdvice advice) {
        Optional<Stored> newest = snapshots.store().latest();
        if (newest.map(Stored::length).orElse(0L) > advice.snapshotBytesMax()) {
            return;
        }
        long index = advice.index();
        compactLater(engine, index);
        boolean isCovered =
                newest.filter(stored -> stored.meta().index() >= index).isPresent();
        if (!isCovered && SnapshotPolicy.paysEarly(index, unneeded(engine), reached(), log.lastIndex())) {
            snapshots.takeEarly(index);
        }
    }

    /** Drops unneeded entries up to this one. The snapshot may have been damaged or replaced since it was taken. */
    private void compactLater(Engine<?> engine, long index) {
        long compactTo = Math.min(index, unneeded(engine));
        snapshots
                .store()
                .latest()
                .map(Stored::meta)
                .filter(meta -> meta.index() <= reached())
                .ifPresent(meta -> compact(engine, meta, Math.min(compactTo, meta.index())));
    }

    private long unneeded(Engine<?> engine) {
        return LogRetention.unneeded(guard.isUndisputed(), snapshots.server().servedIndex(0), engine.replicatedIndex());
    }

    /** A fetched snapshot after this index is not restored and installed yet. */
    private long reached() {
        return Math.min(commitIndex.getAsLong(), apply.appliedIndex());
    }

    private void send(PeerId to, LogNeed.Builder need) {
        sender.send(to, Envelope.Kind.LOG_NEED, Frame.of(Headers.encode(need.build())));
    }
}
