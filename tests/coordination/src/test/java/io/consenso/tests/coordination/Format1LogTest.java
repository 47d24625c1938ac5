// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A remote client uses a group whose log ends with commands of the coordination service of 0.1. */
class Format1LogTest {
    /** Asks for the lock "a" with a lease of one second. */
    private static final Bytes ENTER =
            Bytes.wrap(Base64.getDecoder().decode("EhwSAWEaCwkLyULukIbBcRAEIgNwMTEoATABQOgH"));

    private static final Bytes KEEP_ALIVE = Bytes.wrap(Base64.getDecoder().decode("CgA="));
    private static final int RENEWALS = 50;
    private static final Duration LIMIT = Duration.ofSeconds(20);

    private int queries;

    @ParameterizedTest
    @EnumSource
    void aRemoteClientCopiesTheStateOnceAndGetsTheLockAfterTheStoredLease(Protocol protocol) {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<CountingMachine> cluster = SimulatedCluster.of(
                            simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), 3, CountingMachine::new)
                    .options(ReplicaOptions.builder().servesClients(true).build())
                    .start();
            SimulatedNode process = simulation.node(PeerId.of("remote"));
            process.start();
            PeerId leader = cluster.awaitLeader(LIMIT);
            cluster.await(cluster.propose(leader, ENTER), LIMIT);
            for (int i = 0; i < RENEWALS; i++) {
                cluster.await(cluster.propose(leader, KEEP_ALIVE), LIMIT);
            }

            Coordination client =
                    cluster.await(process.call(() -> CompletableFuture.completedFuture(open(process))), LIMIT);
            simulation.run(Duration.ofMillis(500));
            assertThat(queries).isBetween(1, 3);

            CompletableFuture<Grant> next = process.call(() -> client.lock("a").acquire(LIMIT));
            simulation.run(Duration.ofMillis(500));
            assertThat(next).isNotDone();
            // The start of the lease, the first token and each renewal have taken a number.
            assertThat(cluster.await(next, LIMIT).token()).isEqualTo(2 + RENEWALS + 1);
        }
    }

    private static Coordination open(SimulatedNode process) {
        Client remote = Client.open(process.transport(), "default", ClientOptions.defaults(), process.host());
        return Coordination.on(remote, CoordinationOptions.of(process.peer()), process.host());
    }

    private final class CountingMachine implements StateMachine {
        private final CoordinationMachine machine = new CoordinationMachine();

        @Override
        public Bytes apply(Command command) {
            return machine.apply(command);
        }

        @Override
        public Bytes query(Bytes query) {
            queries++;
            return machine.query(query);
        }

        @Override
        public Snapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(in);
        }
    }
}
