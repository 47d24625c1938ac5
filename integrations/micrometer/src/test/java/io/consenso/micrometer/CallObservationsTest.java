// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.StateView;
import io.consenso.raft.Raft;
import io.consenso.runtime.Replica;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CallObservationsTest {
    private static final Bytes WRITE = RegisterMachine.add("key", 1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<RegisterMachine> cluster = SimulatedCluster.of(
                    simulation, Raft.engine(), 3, RegisterMachine::new)
            .start();
    private final PeerId leader = cluster.awaitLeader(Duration.ofSeconds(10));
    private final Replica replica = cluster.replica(leader).orElseThrow();
    private final List<String> events = new ArrayList<>();
    private final List<Throwable> errors = new ArrayList<>();
    private String failingEvent = "";

    CallObservationsTest() {
        ObservationRegistry registry = ObservationRegistry.create();
        CallObservations.observe(replica, registry);
        registry.observationConfig().observationHandler(new Recorder());
    }

    private final class Recorder implements ObservationHandler<Observation.Context> {
        @Override
        public boolean supportsContext(Observation.Context context) {
            return true;
        }

        @Override
        public void onStart(Observation.Context context) {
            note("start");
        }

        @Override
        public void onError(Observation.Context context) {
            errors.add(context.getError());
            note(context.getError().getClass().getSimpleName());
        }

        @Override
        public void onStop(Observation.Context context) {
            note("stop");
        }

        private void note(String event) {
            events.add(event);
            if (event.equals(failingEvent)) {
                throw new NoClassDefFoundError("a broken handler");
            }
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private CompletableFuture<Bytes> call(Function<Replica, CompletableFuture<Bytes>> call) {
        CompletableFuture<Bytes> reply = cluster.call(leader, call);
        simulation.run(Duration.ofMinutes(1));
        return reply;
    }

    @Test
    void theObservationStopsBeforeTheCallbacks() {
        assertThat(call(one -> one.propose(WRITE, 1).whenComplete((_, _) -> events.add("callback"))))
                .isCompleted();
        assertThat(events).containsExactly("start", "stop", "callback");
    }

    @Test
    void aCommandWithoutAMajorityReportsItsFailure() {
        cluster.peers().stream().filter(peer -> !peer.equals(leader)).forEach(cluster::crash);
        assertThatThrownBy(() -> call(one -> one.propose(WRITE)).getNow(null))
                .hasCauseInstanceOf(ConsensusException.NotLeader.class);
        assertThat(events).containsExactly("start", "NotLeader", "stop");
    }

    @Test
    void aRejectionIsRecordedWithoutItsMessage() {
        assertThatThrownBy(() -> call(one -> one.propose(RegisterMachine.fail("ann@example.com")))
                        .getNow(null))
                .hasMessageContaining("ann@example.com");
        assertThat(events).containsExactly("start", "Rejected", "stop");
        assertThat(errors).singleElement().asString().doesNotContain("ann@example.com");
    }

    @Test
    void cancellingReachesTheRequest() {
        cluster.node(leader).run(() -> replica.query(Bytes.EMPTY).cancel(false));
        simulation.run(Duration.ofSeconds(1));
        assertThat(events).containsExactly("start", "CancellationException", "stop");
    }

    @Test
    void aCallThatThrowsStopsItsObservation() {
        assertThatThrownBy(() -> replica.propose(null)).isInstanceOf(NullPointerException.class);
        assertThat(events).containsExactly("start", "NullPointerException", "stop");
    }

    @Test
    void aReadOfAViewIsObserved() {
        assertThat(call(one -> one.read(StateView.class, _ -> Bytes.EMPTY))).isDone();
        assertThat(events).containsOnlyOnce("start", "stop");
    }

    @ParameterizedTest
    @ValueSource(strings = {"start", "stop"})
    void aBrokenHandlerDoesNotFailTheCall(String event) {
        failingEvent = event;
        assertThat(call(one -> one.propose(WRITE))).isCompleted();
        assertThat(events).endsWith(event);
    }

    @Test
    void theNoopRegistryTurnsItOff() {
        CallObservations.observe(replica, ObservationRegistry.NOOP);
        assertThat(call(one -> one.propose(WRITE))).isCompleted();
        assertThat(events).isEmpty();
    }
}
