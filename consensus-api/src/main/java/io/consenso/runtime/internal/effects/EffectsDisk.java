// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.effects;

import io.consenso.DiskState;
import io.consenso.EffectSource;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.LegacyRule;
import io.consenso.runtime.proto.SnapshotHeader;
import java.util.Optional;

/**
 * Decides whether timers and events are in the files of a state. That depends only on the state machine and the version
 * of the group, so all members move them in the same entry. The files must be open.
 */
final class EffectsDisk {
    private EffectsDisk() {}

    /** Returns the rows for the timers and events of a group with this version, or empty if they are in the heap. */
    static Optional<ReservedRows> at(Version group, ReplicatedState state) {
        // A stream would lack the rows.
        boolean isCaptured = !LegacyRule.EFFECTS_IN_HEAP.appliesTo(group)
                && state.feature(DiskState.class)
                        .filter(disk -> group.application() >= disk.directoriesFrom())
                        .isPresent();
        return isCaptured && state.feature(EffectSource.class).isPresent()
                ? state.feature(ReservedRows.class)
                : Optional.empty();
    }

    /** Throws {@link IllegalArgumentException} if the state would lose timers or events in the files of a snapshot. */
    static void requireKept(SnapshotHeader header, long index, ReplicatedState state) {
        Version group = EntryCodec.fromProto(header.getVersion());
        boolean hasAny = header.hasDiskTimers() || header.getFeed().getDiskRunsCount() > 0;
        if (hasAny && at(group, state).isEmpty()) {
            throw new IllegalArgumentException("the snapshot at " + index + " has timers or events on disk, which this"
                    + " state machine would lose; it must be a RocksStateMachine whose directoriesFrom() is at most "
                    + group.application() + ", and a state that wraps it must offer its EffectSource, and"
                    + " let it open the live directory itself");
        }
    }
}
