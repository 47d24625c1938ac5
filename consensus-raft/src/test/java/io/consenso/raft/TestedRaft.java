// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.engine.EngineFactory;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.engine.TestedEngine;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;

/** Provides Raft to the test suites that run every engine. */
@SuppressWarnings("exports") // the messages are the engine's own
public final class TestedRaft implements TestedEngine<Message> {
    /** Creates engines with timeouts for a simulation. */
    public TestedRaft() {}

    @Override
    public EngineFactory<Message> factory() {
        return new Raft.Factory(RaftClusters.OPTIONS);
    }

    /** Returns engines with small windows and messages, so that the limits are reached. */
    @Override
    public EngineFactory<Message> factory(SplittableRandom random) {
        return new Raft.Factory(RaftOptions.builder()
                .electionTimeout(timeout())
                .inFlightMax(1 + random.nextInt(4), 40 + random.nextInt(400))
                .entriesBytesMax(40 + random.nextInt(200))
                .uncommittedBytesMax(100 + random.nextInt(1000))
                .build());
    }

    @Override
    public EngineFactory<Message> factory(EngineLimits limits) {
        return new Raft.Factory(RaftOptions.builder()
                .electionTimeout(limits.electionTimeout())
                .inFlightMax(256, limits.bytesMax())
                .entriesBytesMax(Math.min(limits.bytesMax(), 1 << 20))
                .uncommittedBytesMax(limits.bytesMax())
                .build());
    }

    @Override
    public Optional<EngineFactory<Message>> withOtherSettings(int voters) {
        return Optional.of(new Raft.Factory(
                RaftClusters.OPTIONS.toBuilder().leaseReads(0.01).build()));
    }

    @Override
    public Duration timeout() {
        return RaftClusters.OPTIONS.electionTimeout();
    }

    @Override
    public ProtocolInvariants<Message> protocol() {
        return RaftQuorums::watching;
    }
}
