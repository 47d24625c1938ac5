// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.runtime.internal.wire.Headers;
import io.consenso.runtime.internal.wire.Sender;
import io.consenso.runtime.proto.LogNeed;
import io.consenso.spi.Frame;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore.Stored;
import io.consenso.spi.Storage.CompactionAdvice;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which entries the engine may drop: after a snapshot, and later for a {@link CompactionReason}. Loop lane only,
 * unless a method says otherwise.
 *
 * <p>A long log stays only for a member that lacks it, and only the leader knows of such a member. Any other replica may
 * lead when the member returns. So it keeps the long log until the leader has answered, or else until its next snapshot.
 *
 * <p>Entries that the storage would soon have to copy go without that question, also from the trailing log. The log that
 * stays is longer than the snapshot, so a member that lacks more catches up sooner with the snapshot anyway.
 */
public final class Compaction {
    private final TaskContext loop;
    private final CurrentEngine<?> engine;
    private final ReplicaContext context;
    private final LogView log;
    private final Snapshots snapshots;
    private final AppliedState apply;
    private final StateTrust trust;
    private final Sender sender;
    private final LongSupplier commitIndex;
    private final CatchUpLog catchUp;
    private final ArchiveBacklog backlog;
    private @Nullable Taken asked;

    /** The entries up to this one stay only until the leader has said that no member lacks them. */
    private long postponedTo;

    /** The last entry that the archive has. It is the maximum if there is no archive. */
    private volatile long archivedIndex = Long.MAX_VALUE;

    /** The entries up to this one exceed the limit of the archive's backlog, and go anyway. */
    private long backlogFrom;

    /** The entries up to these stay only for the archive. */
    private final Map<CompactionReason, Long> deferred = new EnumMap<>(CompactionReason.class);

    /** A snapshot that this replica has taken, with the arguments for its retention that were known then. */
    record Taken(
            SnapshotMeta meta, LogRetention kept, long bytesMax, long servedIndex, long backlogFrom, long catchUpFrom) {
        long compactTo(long replicatedIndex) {
            return kept.compactTo(bytesMax, servedIndex, replicatedIndex);
        }
    }

    Compaction(TaskContext loop, CurrentEngine<?> current, Snapshots snapshots, StateTrust trust) {
        this.snapshots = snapshots;
        this.trust = trust;
        this.loop = loop;
        engine = current;
        context = loop.context();
        log = loop.tail();
        apply = loop.appliedState();
        sender = loop.frames()::send;
        commitIndex = current::handedToApply;
        catchUp = new CatchUpLog(loop, current, snapshots.store().live().isPresent());
        backlog = new ArchiveBacklog(context.name(), log);
    }

    /** Works out what stays before the newest snapshot. Snapshot lane, because it may read from the disk. */
    Taken describe(SnapshotMeta meta, LogRetention kept) {
        long stateBytes = snapshots.store().latest().map(Stored::length).orElse(0L);
        LongSupplier availableBytes = () -> context.storage().stateDisk().availableBytes();
        long bytesMax = kept.bytesMax(context.implied().hasDefaultTrailing(), stateBytes, availableBytes);
        long beforeBacklog = 0;
        if (archivedIndex != Long.MAX_VALUE) {
            int groups = context.node().archives().users();
            long backlogBytesMax = kept.backlogBytesMax(availableBytes.getAsLong(), groups);
            beforeBacklog = backlog.lastInExcess(kept.lengths(), backlogBytesMax, archivedIndex);
        }
        return new Taken(
                meta,
                kept,
                bytesMax,
                snapshots.server().servedIndex(kept.servedFrom()),
                beforeBacklog,
                kept.beforeCatchUp(stateBytes));
    }

    /** Keeps the entries after this one for the archive, and drops those that have only waited for it. */
    public void archived(long index) {
        archivedIndex = index;
        for (CompactionReason reason : CompactionReason.values()) {
            Long wanted = deferred.remove(reason);
            if (wanted != null && wanted > log.floor().index()) {
                compactTo(wanted, reason);
            }
        }
    }

    /** Returns whether some entries stay only because the archive may lack them. */
    public boolean waitsForArchive() {
        return !deferred.isEmpty()
                && Collections.max(deferred.values()) > log.floor().index();
    }

    /** Returns whether a compaction for this reason continues when the archive has more entries. */
    public boolean isDeferred(CompactionReason reason) {
        return deferred.getOrDefault(reason, 0L) > log.floor().index();
    }

    private void compact(SnapshotMeta meta, long wanted, CompactionReason reason) {
        // The peer that writes the archive next compares the last archived entry with its own, if it still has that.
        long archived = reason.waitsForPeers ? archivedIndex - 1 : archivedIndex;
        long allowed = reason.waitsForArchive ? Math.max(archived, backlogFrom) : wanted;
        if (wanted > allowed) {
            deferred.merge(reason, wanted, Math::max);
        }
        long index = Math.min(wanted, allowed);
        engine.get().snapshotTaken(meta, reason.keepsCatchUpLog() ? beforeCatchUpLog(meta, index) : index);
    }

    /** Returns how far the log may go now, up to this entry. A follower asks the leader about the rest. */
    private long beforeCatchUpLog(SnapshotMeta meta, long index) {
        long certain = catchUp.compactTo(log.floor().index());
        if (index <= certain) {
            return index;
        } else if (loop.progress().role() == Role.LEADER) {
            return Math.min(index, catchUp.compactTo(catchUp.neededIndex()));
        }
        postponedTo = Math.max(postponedTo, index);
        ask(loop.progress(), meta);
        return certain;
    }

    private void ask(Progress progress, SnapshotMeta meta) {
        progress.leader().ifPresent(leader -> send(leader, LogNeed.newBuilder().setSnapshotIndex(meta.index())));
    }

    void onTaken(Progress progress, Taken taken) {
        boolean mayAsk = progress.role() != Role.LEADER;
        long index = taken.compactTo(mayAsk ? 0 : engine.get().replicatedIndex());
        asked = null;
        if (mayAsk && index < taken.compactTo(Long.MAX_VALUE)) {
            asked = taken;
            ask(progress, taken.meta());
        }
        catchUp.setLimitIndex(taken.catchUpFrom());
        backlogFrom = taken.backlogFrom();
        // The advice for an early snapshot may be minutes old.
        compact(taken.meta(), taken.kept().isEarly() ? Math.min(index, unneeded()) : index, CompactionReason.ROUTINE);
    }

    /** Handles a question or an answer. */
    void receive(Progress progress, PeerId from, LogNeed need) {
        Taken taken = asked;
        if (!need.hasReplicatedIndex()) {
            if (progress.role() == Role.LEADER) {
                LogNeed.Builder answer =
                        need.toBuilder().setReplicatedIndex(engine.get().replicatedIndex());
                send(from, catchUp.isKept() ? answer.setCatchUpIndex(catchUp.neededIndex()) : answer);
            }
            return;
        }
        if (taken != null && taken.meta().index() == need.getSnapshotIndex()) {
            asked = null;
            compactTo(taken.compactTo(need.getReplicatedIndex()), CompactionReason.ROUTINE);
        }
        if (postponedTo > log.floor().index()) {
            long index = Math.min(
                    postponedTo, catchUp.compactTo(need.hasCatchUpIndex() ? need.getCatchUpIndex() : Long.MAX_VALUE));
            installed().ifPresent(meta -> engine.get().snapshotTaken(meta, Math.min(index, meta.index())));
            postponedTo = 0;
        }
    }

    /** Drops the advised entries, if necessary after a snapshot that is not due yet. */
    void onAdvice(CompactionAdvice advice) {
        Optional<Stored> newest = snapshots.store().latest();
        if (newest.map(Stored::length).orElse(0L) > advice.snapshotBytesMax()) {
            return;
        }
        long index = advice.index();
        compactTo(index, CompactionReason.ROUTINE);
        boolean isCovered =
                newest.filter(stored -> stored.meta().index() >= index).isPresent();
        if (!isCovered && SnapshotPolicy.paysEarly(index, unneeded(), reached(), log.lastIndex())) {
            snapshots.takeEarly(index);
        }
    }

    /** Drops the entries up to this one, as far as the reason allows and an intact, installed snapshot contains them. */
    public void compactTo(long index, CompactionReason reason) {
        long wanted = reason.waitsForPeers ? Math.min(index, unneeded()) : index;
        installed().ifPresent(meta -> compact(meta, Math.min(wanted, meta.index()), reason));
    }

    private Optional<SnapshotMeta> installed() {
        return snapshots.store().latest().map(Stored::meta).filter(meta -> meta.index() <= reached());
    }

    private long unneeded() {
        return LogRetention.unneeded(
                trust.mayShareState(),
                snapshots.server().servedIndex(0),
                engine.get().replicatedIndex());
    }

    /** A fetched snapshot after this index is not restored and installed yet. */
    private long reached() {
        return Math.min(commitIndex.getAsLong(), apply.appliedIndex());
    }

    private void send(PeerId to, LogNeed.Builder need) {
        sender.send(to, Envelope.Kind.LOG_NEED, Frame.of(Headers.encode(need.build())));
    }
}
