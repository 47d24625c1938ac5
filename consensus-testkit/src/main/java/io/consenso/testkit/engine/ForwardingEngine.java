// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import java.util.List;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Forwards all calls to another engine. Subclasses override what they change.
 *
 * @param <M> the engine's messages
 */
public abstract class ForwardingEngine<M> implements Engine<M> {
    private final Engine<M> engine;

    /** Creates a wrapper around this engine. */
    protected ForwardingEngine(Engine<M> engine) {
        this.engine = engine;
    }

    /** Returns the other engine. Called for each forwarded call. */
    protected Engine<M> inner() {
        return engine;
    }

    /** Returns a factory that wraps each engine of another factory. */
    public static <M> EngineFactory<M> around(
            EngineFactory<M> factory, BiFunction<EngineFactory.Boot, Engine<M>, Engine<M>> wrap) {
        return new ForwardingFactory<>(factory) {
            @Override
            public Engine<M> create(Boot boot) {
                return wrap.apply(boot, super.create(boot));
            }
        };
    }

    @Override
    public void tick(long nowNanos) {
        inner().tick(nowNanos);
    }

    @Override
    public void receive(PeerId from, M message) {
        inner().receive(from, message);
    }

    @Override
    public void propose(List<Proposal> proposals) {
        inner().propose(proposals);
    }

    @Override
    public void read(long readId) {
        inner().read(readId);
    }

    @Override
    public void readByLease(long readId) {
        inner().readByLease(readId);
    }

    @Override
    public void forgotten(PeerId peer) {
        inner().forgotten(peer);
    }

    @Override
    public void transferLeadership(PeerId to) {
        inner().transferLeadership(to);
    }

    @Override
    public void resign() {
        inner().resign();
    }

    @Override
    public void excuseSilence(PeerId peer, long fromNanos, long toNanos) {
        inner().excuseSilence(peer, fromNanos, toNanos);
    }

    @Override
    public void disconnected(PeerId peer) {
        inner().disconnected(peer);
    }

    @Override
    public void avoidAsLeaders(Set<PeerId> members) {
        inner().avoidAsLeaders(members);
    }

    @Override
    public void stepDownAndAbstain(long abstainNanos) {
        inner().stepDownAndAbstain(abstainNanos);
    }

    @Override
    public void changeMembership(Membership requested) {
        inner().changeMembership(requested);
    }

    @Override
    public void blockedByDisk(long nanos) {
        inner().blockedByDisk(nanos);
    }

    @Override
    public void committedElsewhere(LogPosition position) {
        inner().committedElsewhere(position);
    }

    @Override
    public long replicatedIndex() {
        return inner().replicatedIndex();
    }

    @Override
    public void persisted(long batch) {
        inner().persisted(batch);
    }

    @Override
    public void snapshotTaken(SnapshotMeta meta, long compactTo) {
        inner().snapshotTaken(meta, compactTo);
    }

    @Override
    public void snapshotInstalled(SnapshotMeta meta) {
        inner().snapshotInstalled(meta);
    }

    @Override
    public void fetchFailed(Progress.Fetch fetch) {
        inner().fetchFailed(fetch);
    }

    @Override
    public Ready<M> poll() {
        return inner().poll();
    }
}
