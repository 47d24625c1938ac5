// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.Ready;
import io.consenso.spi.LogView;
import java.util.List;

/** Reports the calls of one engine to its observer. */
final class ObservedEngine<M> extends ForwardingEngine<M> {
    private final PeerId self;
    private final LogView log;
    private final ObservedEngines<M> engines;

    ObservedEngine(Engine<M> inner, PeerId self, LogView log, ObservedEngines<M> engines) {
        super(inner);
        this.self = self;
        this.log = log;
        this.engines = engines;
    }

    private EngineObserver<M> observer() {
        return engines.observerOf(self, this);
    }

    @Override
    public void tick(long nowNanos) {
        observer().ticked(self, nowNanos);
        super.tick(nowNanos);
    }

    @Override
    public void receive(PeerId from, M message) {
        observer().received(self, from, message);
        super.receive(from, message);
    }

    @Override
    public void propose(List<Proposal> proposals) {
        observer().proposed(self, proposals);
        super.propose(proposals);
    }

    @Override
    public void read(long readId) {
        observer().readAsked(self, readId);
        super.read(readId);
    }

    @Override
    public void readByLease(long readId) {
        observer().readAsked(self, readId);
        super.readByLease(readId);
    }

    @Override
    public void forgotten(PeerId peer) {
        observer().forgotten(self, peer);
        super.forgotten(peer);
    }

    @Override
    public void disconnected(PeerId peer) {
        observer().disconnected(self, peer);
        super.disconnected(peer);
    }

    @Override
    public void persisted(long batch) {
        observer().persisted(self, batch);
        super.persisted(batch);
    }

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {
        observer().snapshotTaken(self, meta, compactTo);
        super.snapshotTaken(meta, compactTo);
    }

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {
        observer().snapshotInstalled(self, meta);
        super.snapshotInstalled(meta);
    }

    @Override
    public Ready<M> poll() {
        Ready<M> ready = super.poll();
        engines.remember(self, ready);
        LogView after = ready.persist().isEmpty() ? log : new ChangedLog(log, ready.persist());
        observer().polled(self, ready, after);
        return ready;
    }
}
