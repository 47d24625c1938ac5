// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.engine.Engine;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.spi.LogView;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage.CompactionAdvice;
import java.util.Optional;

/**
 * Drops the entries that the storage would soon have to copy, after a snapshot that is not due yet. Loop lane only.
 *
 * <p>Only the advised entries go, whether they belong to the trailing log or not. Entries that a peer is known to need
 * stay. Only a leader knows all of these, but the log that stays is longer than the snapshot. So a peer that lacks more
 * than that log catches up sooner with the snapshot anyway.
 */
record EarlyCompaction(Engine<?> engine, LogView log, Snapshots snapshots, ApplyLane apply) {
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.defaults();

    /** Returns false if the application has chosen how much log stays, or has asked for rarer snapshots. */
    static boolean isAllowed(ReplicaContext context) {
        return context.hasDefaultTrailing()
                && context.options().snapshotEntries() <= DEFAULTS.snapshotEntries()
                && context.options().snapshotBytes() <= DEFAULTS.snapshotBytes();
    }

    void follow(CompactionAdvice advice, long commitIndex) {
        Optional<SnapshotStore.Stored> newest = snapshots.store().latest();
        if (newest.map(SnapshotStore.Stored::length).orElse(0L) > advice.snapshotBytesMax()) {
            return;
        }
        long index = advice.index();
        long unneeded = Math.min(engine.replicatedIndex(), snapshots.server().servedIndex(0));
        // A fetched snapshot may not be restored and installed yet.
        long reached = Math.min(commitIndex, apply.appliedIndex());
        newest.map(SnapshotStore.Stored::meta)
                .filter(meta -> meta.index() <= reached)
                .ifPresent(meta -> engine.snapshotTaken(meta, Math.min(index, unneeded)));
        boolean isCovered =
                newest.filter(stored -> stored.meta().index() >= index).isPresent();
        // A snapshot pays only if it also covers the entries that are advised next.
        if (!isCovered && index <= unneeded && reached - index >= (log.lastIndex() - index) / 2) {
            apply.snapshotEarly(index);
        }
    }
}
