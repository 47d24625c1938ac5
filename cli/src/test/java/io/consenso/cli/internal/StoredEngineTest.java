// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import java.time.Duration;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class StoredEngineTest {
    private static Membership voters(int count) {
        return Membership.of(
                IntStream.range(0, count).mapToObj(i -> PeerId.of("n" + i)).toList());
    }

    static Stream<EngineFactory<?>> engines() {
        return Stream.of(
                Raft.engine(),
                Raft.engine(RaftOptions.builder()
                        .electionTimeout(Duration.ofMillis(250))
                        .leaseReads(1e-5)
                        .build()),
                Paxos.engine(),
                Paxos.engine(PaxosOptions.builder().leaseReads(0).slotsMax(7).build()),
                Paxos.engine(PaxosOptions.builder().quorums(4, 2).build()));
    }

    @ParameterizedTest
    @MethodSource("engines")
    void findsTheSameSettingsAndQuorums(EngineFactory<?> engine) {
        EngineFactory<?> found = StoredEngine.of(engine.settings(voters(5)), 5);

        assertThat(found.settings(voters(5))).isEqualTo(engine.settings(voters(5)));
        assertThat(found.settings(voters(4))).isEqualTo(engine.settings(voters(4)));
    }

    @Test
    void namesTheWayForAnotherEngine() {
        assertThatThrownBy(() -> StoredEngine.of("viewstamped", 3)).hasMessageContaining("SurvivingReplica");
    }
}
