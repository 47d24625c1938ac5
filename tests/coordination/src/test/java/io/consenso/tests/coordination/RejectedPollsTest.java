// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a remote {@link Coordination} whose member fails to make a view. */
class RejectedPollsTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration TIMEOUT = ClientOptions.defaults().requestTimeout();
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final int ALWAYS = Integer.MAX_VALUE;

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final SimulatedCluster<Failing> cluster = SimulatedCluster.of(
                    simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, Failing::new)
            .options(ReplicaOptions.builder().servesClients(true).build())
            .start();
    private final SimulatedNode remote = cluster.node(PeerId.of("remote"));
    private final Coordination coordination = open();
    private int failuresLeft;

    private final class Failing extends ForwardingState implements ViewableState {
        Failing() {
            super(machine);
        }

        @Override
        public StateView view(long index) {
            if (failuresLeft > 0) {
                failuresLeft--;
                throw new IllegalStateException("no view today");
            }
            return machine::query;
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    @Test
    void passingFaultsCostNoLock() {
        Grant held = acquire();
        for (int failures : new int[] {1, 10, 1}) {
            failuresLeft = failures;
            simulation.run(TIMEOUT.plus(SOON));
            assertThat(failuresLeft).isZero();
            assertThat(coordination.health().problem()).isEmpty();
            assertThat(held.lost()).isNotDone();
        }
    }

    @Test
    void aFaultThatOutlastsTheLeaseCostsOnlyTheLock() {
        Grant held = acquire();
        failuresLeft = ALWAYS;
        cluster.await(held.lost(), LEASE.plus(SOON));
        failuresLeft = 0;
        assertThat(acquire().isHeld()).isTrue();
    }

    @Test
    void anOutageBetweenTwoFaultsDoesNotMakeThemLasting() {
        acquire();
        failuresLeft = ALWAYS;
        simulation.run(SOON);
        simulation.network().isolate(remote.peer());
        simulation.run(TIMEOUT.multipliedBy(2));
        failuresLeft = 1;
        simulation.network().heal();
        assertThat(acquire().isHeld()).isTrue();
        assertThat(failuresLeft).isZero();
    }

    @Test
    void aLastingFaultEndsTheCoordinationAndItsRequests() {
        acquire();
        failuresLeft = ALWAYS;
        var added = remote.call(() -> coordination.counter("counter").add(1));
        simulation.run(TIMEOUT.plus(SOON));
        assertThat(added).isCompletedExceptionally();
        assertThat(coordination.health().isLive()).isFalse();
        assertThat(coordination.health().problem().orElseThrow())
                .contains("has ended", "Rejected")
                .doesNotContain("no view today");
        int left = failuresLeft;
        assertThat((long) ALWAYS - left).as("one try in 20 ms").isLessThan(TIMEOUT.toMillis() / 20 + 5);
        simulation.run(TIMEOUT);
        assertThat(failuresLeft).isEqualTo(left);
    }

    @Test
    void aGroupThatRejectsTheFirstQueryIsRefusedAtOnce() {
        failuresLeft = ALWAYS;
        simulation.run(SOON);
        assertThat(coordination.health().isLive()).isFalse();
        assertThat(coordination.health().problem().orElseThrow()).contains("has ended", "Rejected");
    }

    private Coordination open() {
        cluster.awaitLeader(LIMIT);
        remote.start();
        simulation.run(Duration.ofMillis(1));
        return cluster.await(
                remote.call(() -> CompletableFuture.completedFuture(Coordination.on(
                        Client.open(remote.transport(), "default", ClientOptions.defaults(), remote.host()),
                        CoordinationOptions.of(remote.peer()).withLease(LEASE),
                        remote.host()))),
                LIMIT);
    }

    private Grant acquire() {
        return cluster.await(remote.call(() -> coordination.lock("lock").acquire(LIMIT)), LIMIT);
    }
}
