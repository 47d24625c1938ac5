// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.replay;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.engine.Engine;
import io.consenso.engine.EngineFactory;
import io.consenso.engine.InvariantViolation;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import java.util.Set;

/** The transport and the protocol of a loop that never starts. */
final class NoPeers implements Transport, EngineFactory<Bytes>, EngineFactory.Codec<Bytes> {
    private final PeerId self;

    NoPeers(PeerId self) {
        this.self = self;
    }

    @Override
    public PeerId self() {
        return self;
    }

    @Override
    public String address() {
        return "";
    }

    @Override
    public Set<PeerId> peers() {
        return Set.of(self);
    }

    @Override
    public void connect(PeerId peer, String address) {}

    @Override
    public void subscribe(String group, Receiver receiver) {}

    @Override
    public void unsubscribe(String group) {}

    @Override
    public void send(String group, PeerId to, Frame frame) {}

    @Override
    public void close() {}

    @Override
    public String name() {
        return "replay";
    }

    @Override
    public Engine<Bytes> create(Boot boot) {
        throw new InvariantViolation("a replay runs no engine");
    }

    @Override
    public EngineFactory.Codec<Bytes> codec() {
        return this;
    }

    @Override
    public Frame encode(Bytes message) {
        return Frame.of(message);
    }

    @Override
    public Bytes decode(Bytes frame) {
        return frame;
    }
}
