// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.snapshot.SnapshotPolicy.Extent;
import java.util.function.LongSupplier;

/**
 * Decides how much log stays before a snapshot. All methods are pure functions.
 *
 * <p>Up to a quarter of a large state stays, so that an absent member need not fetch it. A long log must move from
 * the journal to RocksDB, and each start reads it. More than {@code trailingBytesMax} stays only if a member lacks it.
 *
 * @param trailingFrom the entries after this index always stay
 * @param servedFrom the entries after this index stay if a peer needs them
 * @param isEarly whether only an advice of the storage has caused the snapshot, which then removes no other entries
 */
record LogRetention(ReplicaOptions options, LogLengths lengths, long trailingFrom, long servedFrom, boolean isEarly) {
    private static final ReplicaOptions DEFAULTS = ReplicaOptions.defaults();

    /** A smaller state is fetched in a moment. */
    private static final long STATE_BYTES_MIN = 16 << 20;

    /** Returns the index before the trailing entries. Assumes that those since the previous snapshot have one size. */
    static long beforeTrailing(ReplicaOptions options, Extent previous, Extent captured) {
        long entryBytes = (captured.bytes() - previous.bytes()) / Math.max(1, captured.index() - previous.index());
        long trailing = Math.min(options.trailingEntries(), options.trailingBytesMax() / Math.max(1, entryBytes));
        return Math.max(0, captured.index() - trailing);
    }

    /** Returns where the log for peers begins. One may fetch the previous snapshot while this one is written. */
    static Extent forPeers(Extent kept, Extent previous, Extent captured, boolean isServed, boolean isOverdue) {
        return isOverdue ? captured : isServed ? kept : previous;
    }

    /** Returns how many bytes of log may stay before a snapshot of this length. May ask for the free space. */
    long bytesMax(boolean hasDefaultTrailing, long stateBytes, LongSupplier availableBytes) {
        if (!hasDefaultTrailing || stateBytes < STATE_BYTES_MIN) {
            return 0;
        }
        long quarter = Math.min(stateBytes, availableBytes.getAsLong()) / 4;
        return Math.max(0, Math.min(quarter, options.catchUpBytesMax()));
    }

    /** Returns the last entry that may go, if no member is known to lack one up to {@code replicatedIndex}. */
    long compactTo(long bytesMax, long servedIndex, long replicatedIndex) {
        long always = lengths.indexBefore(Math.min(bytesMax, options.trailingBytesMax()));
        long forMembers = Math.max(lengths.indexBefore(bytesMax), Math.min(always, replicatedIndex));
        return Math.min(Math.min(trailingFrom, servedIndex), bytesMax == 0 ? Long.MAX_VALUE : forMembers);
    }

    /** Returns how many bytes of log may stay for the archive. The groups share a quarter of the free space. */
    long backlogBytesMax(long availableBytes, int groups) {
        long share = Math.max(0, availableBytes) / 4 / Math.max(1, groups);
        return Math.min(share, options.archiveBacklogBytesMax());
    }

    /** Returns the last entry that goes even if the {@link CatchUpLog} would keep it. */
    long beforeCatchUp(long stateBytes) {
        return lengths.indexBefore(Math.min(stateBytes / 4, options.catchUpBytesMax()));
    }

    /** Returns false if the application has chosen how much log stays, or has asked for rarer snapshots. */
    static boolean acceptsAdvice(ReplicaOptions options, boolean hasDefaultTrailing) {
        return hasDefaultTrailing
                && options.snapshotEntries() <= DEFAULTS.snapshotEntries()
                && options.snapshotBytes() <= DEFAULTS.snapshotBytes();
    }

    /** Returns the index up to which no peer is known to need the log. If replicas differ, peers get no snapshot. */
    static long unneeded(boolean mayShareState, long servedIndex, long replicatedIndex) {
        return mayShareState ? Math.min(servedIndex, replicatedIndex) : 0;
    }
}
