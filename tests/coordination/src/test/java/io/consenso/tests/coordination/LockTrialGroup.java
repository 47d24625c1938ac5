// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated group whose processes take turns to hold one lock. At each grant and every few milliseconds, the test
 * checks that at most one process has a valid grant of the lock and that tokens only increase.
 */
final class LockTrialGroup implements AutoCloseable {
    static final Duration LEASE = Duration.ofSeconds(1);

    final Simulation simulation;
    final SimulatedCluster<CoordinationMachine> cluster;
    final Map<PeerId, Client> clients = new LinkedHashMap<>();
    long highestToken;
    long grants;
    long losses;
    long refused;

    @Nullable
    String finding;

    LockTrialGroup(EngineFactory<?> engine, long seed, ReplicaOptions options) {
        simulation = new Simulation(seed);
        cluster = SimulatedCluster.ofEach(simulation, engine, 3, this::machine).options(options);
        look();
    }

    private CoordinationMachine machine(PeerId peer) {
        CoordinationMachine machine = new CoordinationMachine();
        SimulatedNode node = simulation.node(peer);
        begin(node, node.incarnations(), machine);
        return machine;
    }

    /** Starts the client as soon as the replica has started. */
    private void begin(SimulatedNode node, int incarnation, CoordinationMachine machine) {
        simulation.after(Duration.ofMillis(1), () -> {
            if (!node.isUp() || node.incarnations() != incarnation) {
                return;
            }
            Host host = node.host();
            cluster.replica(node.peer())
                    .ifPresentOrElse(
                            replica -> node.run(() -> {
                                Coordination coordination = Coordination.on(
                                        replica,
                                        machine,
                                        CoordinationOptions.of(node.peer()).withLease(LEASE),
                                        host);
                                Client client = new Client(node, host, coordination);
                                clients.put(node.peer(), client);
                                client.begin();
                            }),
                            () -> begin(node, incarnation, machine));
        });
    }

    private void look() {
        assertThat(finding).isNull();
        requireOneHolder();
        simulation.after(Duration.ofMillis(7), this::look);
    }

    private void requireOneHolder() {
        long holders = clients.values().stream().filter(Client::hasValidGrant).count();
        assertThat(holders).as("processes with a valid grant").isLessThanOrEqualTo(1);
    }

    @Override
    public void close() {
        simulation.close();
    }

    /** Acquires the lock repeatedly. */
    final class Client {
        private final SimulatedNode node;
        private final int incarnation;
        private final Host.Lane lane;
        private final RandomGenerator random;
        final Coordination coordination;

        @Nullable
        Grant hold;

        long turns;

        Client(SimulatedNode node, Host host, Coordination coordination) {
            this.node = node;
            this.incarnation = node.incarnations();
            this.coordination = coordination;
            lane = host.lane("client");
            random = simulation.random("client/" + node.peer() + incarnation);
        }

        private boolean isAlive() {
            return node.isUp() && node.incarnations() == incarnation;
        }

        /** Returns whether the process has a grant that is valid by its own clock. */
        boolean hasValidGrant() {
            Grant held = hold;
            if (held == null || !isAlive()) {
                return false;
            }
            boolean[] answer = new boolean[1];
            node.run(() -> answer[0] = held.isHeld());
            return answer[0];
        }

        void begin() {
            Duration deadline = Duration.ofMillis(500L + random.nextInt(8_000));
            CompletableFuture<Void> _ = coordination
                    .lock("file")
                    .acquire(deadline)
                    .handle((granted, failure) -> {
                        lane.execute(() -> {
                            if (failure == null) {
                                work(granted);
                            } else {
                                again();
                            }
                        });
                        granted(granted);
                        return null;
                    });
        }

        private void granted(@Nullable Grant granted) {
            if (granted != null) {
                grants++;
                if (granted.token() <= highestToken) {
                    // Exceptions in a callback are not reported.
                    finding = "token " + granted.token() + " is granted after " + highestToken;
                }
                highestToken = granted.token();
                hold = granted;
                CompletableFuture<Void> _ = granted.lost().thenRun(() -> losses++);
            }
        }

        private void work(Grant held) {
            // Most processes are quick, some hold the lock for longer than a lease.
            int millis = random.nextInt(random.nextInt(4) == 0 ? 3_000 : 300);
            lane.after(Duration.ofMillis(millis).toNanos(), () -> {
                if (held.isHeld()) {
                    // No event can occur between this check and this write, so the write must be valid.
                    assertThat(held.token()).isEqualTo(highestToken);
                    turns++;
                } else if (held.token() < highestToken) {
                    refused++;
                }
                CompletableFuture<Void> _ = held.release().handle((_, _) -> {
                    lane.execute(this::again);
                    return null;
                });
            });
        }

        private void again() {
            lane.after(Duration.ofMillis(1 + random.nextInt(300)).toNanos(), this::begin);
        }
    }
}
