// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import io.consenso.engine.EngineFactory;
import io.consenso.paxos.internal.wire.Message;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.engine.TestedEngine;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;

/** Provides Multi-Paxos to the test suites that run every engine. */
@SuppressWarnings("exports") // the messages are the engine's own
public final class TestedPaxos implements TestedEngine<Message> {
    private final Quorums quorums;

    /** How many voters elect a leader, and how many choose a command. */
    private record Quorums(int election, int write) {}

    public TestedPaxos() {
        this(0, 0);
    }

    /** Creates engines with these quorum sizes instead of majorities. All groups must have the same size. */
    TestedPaxos(int election, int write) {
        quorums = new Quorums(election, write);
    }

    private boolean hasMajorities() {
        return quorums.election() == 0;
    }

    @Override
    public EngineFactory<Message> factory() {
        return new Paxos.Factory(PaxosClusters.OPTIONS);
    }

    /** Returns engines with small windows and messages, so that the limits are reached. */
    @Override
    public EngineFactory<Message> factory(SplittableRandom random) {
        return new Paxos.Factory(PaxosClusters.OPTIONS.toBuilder()
                .slotsMax(1 + random.nextInt(12))
                .entriesBytesMax(40 + random.nextInt(200))
                .uncommittedBytesMax(100 + random.nextInt(1000))
                .quorumReads(random.nextBoolean())
                .build());
    }

    @Override
    public EngineFactory<Message> factory(EngineLimits limits) {
        return new Paxos.Factory(options(limits));
    }

    private PaxosOptions options(EngineLimits limits) {
        PaxosOptions options = PaxosOptions.builder()
                .electionTimeout(limits.electionTimeout())
                .entriesBytesMax(Math.min(limits.bytesMax() / 8, 1 << 20))
                .uncommittedBytesMax(limits.bytesMax())
                .build();
        return hasMajorities()
                ? options
                : options.toBuilder()
                        .quorums(quorums.election(), quorums.write())
                        .build();
    }

    @Override
    public Optional<EngineFactory<Message>> withOtherSettings(int voters) {
        return voters < 3
                ? Optional.empty()
                : Optional.of(new Paxos.Factory(
                        PaxosClusters.OPTIONS.toBuilder().quorums(voters, 1).build()));
    }

    @Override
    public Duration timeout() {
        return PaxosClusters.OPTIONS.electionTimeout();
    }

    @Override
    public ProtocolInvariants<Message> protocol() {
        if (hasMajorities()) {
            return protocol(PaxosQuorums::watching, PaxosQuorums::majority);
        }
        return protocol(
                durable -> PaxosQuorums.watching(durable, _ -> quorums.election(), _ -> quorums.write()),
                _ -> quorums.write());
    }

    private static ProtocolInvariants<Message> protocol(
            ProtocolInvariants<Message> invariants, IntUnaryOperator q2OfN) {
        return invariants.withQuorum((membership, peers) -> PaxosQuorums.isAnyQuorum(membership, peers, q2OfN));
    }
}
