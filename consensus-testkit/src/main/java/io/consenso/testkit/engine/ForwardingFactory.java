// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.engine;

import io.consenso.LogPosition;
import io.consenso.Membership;
import io.consenso.Role;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.LostEntry;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.LogView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Forwards all calls to another factory. Subclasses override what they change. */
class ForwardingFactory<M> implements EngineFactory<M> {
    private final EngineFactory<M> factory;

    ForwardingFactory(EngineFactory<M> factory) {
        this.factory = factory;
    }

    @Override
    public String name() {
        return factory.name();
    }

    @Override
    public String describe(Membership membership) {
        return factory.describe(membership);
    }

    @Override
    public String settings(Membership membership) {
        return factory.settings(membership);
    }

    @Override
    public boolean mayPause() {
        return factory.mayPause();
    }

    @Override
    public Duration electionTimeout() {
        return factory.electionTimeout();
    }

    @Override
    public Optional<String> refusal(Membership current, Membership requested) {
        return factory.refusal(current, requested);
    }

    @Override
    public int writeQuorum(Membership membership) {
        return factory.writeQuorum(membership);
    }

    @Override
    public int electionQuorum(Membership membership) {
        return factory.electionQuorum(membership);
    }

    @Override
    public Log.Batch continueAlone(Boot boot, long storageId) {
        return factory.continueAlone(boot, storageId);
    }

    @Override
    public boolean canRepair() {
        return factory.canRepair();
    }

    @Override
    public Log.Batch repair(LogView log, LogPosition snapshot) {
        return factory.repair(log, snapshot);
    }

    @Override
    public Log.Batch replace(LostEntry lost) {
        return factory.replace(lost);
    }

    @Override
    public Engine<M> create(Boot boot) {
        return factory.create(boot);
    }

    @Override
    public Codec<M> codec() {
        return factory.codec();
    }

    @Override
    public List<Entry> entries(M message) {
        return factory.entries(message);
    }

    @Override
    public List<Entry> requestedEntries(M message) {
        return factory.requestedEntries(message);
    }

    @Override
    public boolean countsInQuorum(M message, Role role) {
        return factory.countsInQuorum(message, role);
    }

    @Override
    public boolean isCommitNotice(M message) {
        return factory.isCommitNotice(message);
    }

    @Override
    public long messageBytesMax(long payloadBytesMax) {
        return factory.messageBytesMax(payloadBytesMax);
    }
}
