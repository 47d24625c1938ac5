// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.spi.Log;
import java.util.List;
import java.util.Optional;

/** An engine that does nothing. A replica uses it until it is a member of its group. */
public class IdleEngine<M> implements Engine<M> {
    private final Progress progress;

    public IdleEngine(Progress progress) {
        this.progress = progress;
    }

    /** Returns the progress of a replica that knows no leader. */
    public static Progress progress(Role role, long epoch, long commitIndex, Membership membership) {
        return new Progress(
                role,
                epoch,
                Optional.empty(),
                commitIndex,
                membership,
                List.of(),
                List.of(),
                List.of(),
                Optional.empty(),
                Optional.empty());
    }

    @Override
    public void tick(long nowNanos) {}

    @Override
    public void receive(PeerId from, M message) {}

    @Override
    public void propose(List<Proposal> proposals) {}

    @Override
    public void read(long readId) {}

    @Override
    public void forgotten(PeerId peer) {}

    @Override
    public void transferLeadership(PeerId to) {}

    @Override
    public void resign() {}

    @Override
    public void disconnected(PeerId peer) {}

    @Override
    public void changeMembership(Membership requested) {}

    @Override
    public void blockedByDisk(long nanos) {}

    @Override
    public void persisted(long batch) {}

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {}

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {}

    @Override
    public void fetchFailed(Progress.Fetch fetch) {}

    @Override
    public Ready<M> poll() {
        return new Ready<>(0, Log.Batch.EMPTY, List.of(), List.of(), progress, Long.MAX_VALUE);
    }
}
