// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limit on the bytes of replies that wait for the callbacks of a remote client. */
@Tag("long")
class RemoteRepliesTest {
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final Bytes LARGE = Bytes.wrap(new byte[500_000]);
    private static final Bytes SMALL = Bytes.ofUtf8("small");
    private static final int FITTING = (int) (MemoryBudget.defaultBytes() / LARGE.length()) + 1;

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<Large> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, Large::new)
            .options(ReplicaOptions.builder().servesClients(true).build())
            .start();
    private final SimulatedNode remote = cluster.node(PeerId.of("remote"));
    private final List<Throwable> failures = new ArrayList<>();
    private Client client;
    private int answers;

    private static final class Large extends ForwardingState {
        Large() {
            super(new CoordinationMachine());
        }

        @Override
        public Bytes apply(Command command) {
            return command.payload().equals(SMALL) ? SMALL : LARGE;
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            return LARGE;
        }
    }

    @BeforeEach
    void open() {
        cluster.awaitLeader(LIMIT);
        remote.start();
        simulation.run(Duration.ofMillis(1));
        ClientOptions options = ClientOptions.defaults().withRequestTimeout(LIMIT);
        remote.run(() -> client = Client.open(remote.transport(), "default", options, remote.host()));
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void repliesBehindABlockedCallbackTakeAThirdOfTheHeap(boolean areCommands) {
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        remote.run(() -> {
            var _ = client.propose(SMALL).thenRun(() -> remote.host().await(release, LIMIT.toNanos()));
        });
        simulation.run(Duration.ofSeconds(1));
        // More than the heap, so nothing may keep a reply that was dropped.
        submit(3 * FITTING, areCommands);
        CompletableFuture<Bytes> small = remote.call(() -> client.propose(SMALL));
        simulation.run(Duration.ofSeconds(1));
        release.complete(true);
        simulation.run(Duration.ofSeconds(1));

        assertThat(answers).isEqualTo(FITTING);
        assertThat(small).isCompletedWithValue(SMALL);
        assertThat(failures)
                .hasSize(2 * FITTING)
                .hasOnlyElementsOfType(
                        areCommands ? ConsensusException.OutcomeUnknown.class : ConsensusException.Overloaded.class)
                .allMatch(failure -> failure.getMessage().contains("wait for slow callbacks"));

        submit(FITTING + 100, areCommands);
        simulation.run(Duration.ofSeconds(1));
        assertThat(answers).as("all pass if no callback is slow").isEqualTo(2 * FITTING + 100);
    }

    /** Submits slowly enough for the member to send each reply. */
    private void submit(int count, boolean areCommands) {
        for (int i = 0; i < count; i++) {
            remote.run(() -> {
                var _ = (areCommands ? client.propose(Bytes.EMPTY) : client.query(Bytes.EMPTY))
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                answers++;
                            } else {
                                failures.add(failure);
                            }
                        });
            });
            simulation.run(Duration.ofMillis(10));
        }
    }
}
