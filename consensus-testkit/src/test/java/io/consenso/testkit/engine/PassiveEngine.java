// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.Progress;

/** The base of the small engines of tests. Ignores every input but time, messages and proposals. */
public abstract class PassiveEngine<M> implements Engine<M> {
    protected PassiveEngine() {}

    @Override
    public void read(long readId) {}

    @Override
    public void forgotten(PeerId peer) {}

    @Override
    public void disconnected(PeerId peer) {}

    @Override
    public void changeMembership(Membership requested) {}

    @Override
    public void persisted(long batch) {}

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {}

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {}

    @Override
    public void fetchFailed(Progress.Fetch fetch) {}
}
