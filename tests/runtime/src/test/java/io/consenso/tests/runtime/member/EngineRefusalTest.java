// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.HookedMachine;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests a change of the members that the engine cannot make. */
class EngineRefusalTest {
    private static EngineFactory<?> refusing(EngineFactory<?> engine) {
        return (EngineFactory<?>) Proxy.newProxyInstance(
                EngineFactory.class.getClassLoader(),
                new Class<?>[] {EngineFactory.class},
                (_, method, arguments) -> method.getName().equals("refusal")
                        ? Optional.of("no number is free")
                        : method.invoke(engine, arguments));
    }

    @Test
    void theChangeIsRefusedAtOnceWithTheReasonOfTheEngine() {
        try (Simulation simulation = new Simulation(1)) {
            SimulatedCluster<HookedMachine> cluster = SimulatedCluster.of(
                    simulation, refusing(Paxos.engine()), 2, () -> new HookedMachine(new HookedMachine.Hooks()));
            PeerId added = cluster.peer(2);
            cluster.voters(_ -> List.of(cluster.peer(1)))
                    .joining(List.of(added))
                    .start();
            simulation.runUntil(() -> cluster.leader().isPresent(), Duration.ofSeconds(10));
            PeerId leader = cluster.leader().orElseThrow();
            CompletableFuture<Membership> change = cluster.changeMembership(leader, now -> now.withVoter(added, ""));
            assertThatThrownBy(() -> cluster.await(change, Duration.ofSeconds(1)))
                    .isInstanceOf(ConsensusException.ChangeRefused.class)
                    .hasMessageContaining("no number is free");
            assertThat(cluster.status(leader).membership().contains(added)).isFalse();
        }
    }
}
