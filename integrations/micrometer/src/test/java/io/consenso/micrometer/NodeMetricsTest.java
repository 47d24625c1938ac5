// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.spi.MemoryBudget;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private final Simulation simulation = new Simulation(1);
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private Optional<Instant> expiry = Optional.of(Instant.ofEpochSecond(1_000));
    private final SimulatedCluster<?> cluster = SimulatedCluster.of(simulation, Raft.engine(), 1, RegisterMachine::new)
            .transport((_, transport) -> new ForwardingTransport(transport) {
                @Override
                public long framesDropped() {
                    return 7;
                }

                @Override
                public int clients() {
                    return 3;
                }

                @Override
                public Optional<Instant> certificateExpiry() {
                    return expiry;
                }
            })
            .start();
    private final PeerId leader = cluster.awaitLeader(Duration.ofSeconds(10));
    private final Node node = cluster.replica(leader).orElseThrow().node();
    private final NodeMetrics metrics = new NodeMetrics(node);

    @AfterEach
    void close() {
        simulation.close();
    }

    private double value(String name, String... tags) {
        return registry.get("consenso." + name)
                .tag("node", leader.value())
                .tags(tags)
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    void theMetersFollowTheTransportUntilTheyAreClosed() {
        metrics.bindTo(registry);
        assertThat(value("clients")).isEqualTo(3);
        assertThat(value("transport.dropped.frames")).isEqualTo(7);
        assertThat(value("certificate.expiry.seconds")).isEqualTo(1_000);

        expiry = Optional.of(Instant.ofEpochSecond(2_000));
        assertThat(value("certificate.expiry.seconds")).isEqualTo(2_000);

        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void withoutACertificateThereIsNoExpiry() {
        expiry = Optional.empty();
        metrics.bindTo(registry);

        assertThat(registry.scrape()).contains("consenso_clients").doesNotContain("certificate");
    }

    @Test
    void eachShareOfTheBudgetHasItsMeters() {
        metrics.bindTo(registry);
        long size = node.budget().bytesMax(MemoryBudget.Use.CLIENT_INPUT);

        try (MemoryBudget.Account account = node.budget().open(MemoryBudget.Use.CLIENT_INPUT)) {
            account.acquire(size);
            assertThat(account.tryAcquire(size)).isFalse();

            assertThat(value("budget.max.bytes", "use", "client-input")).isEqualTo((double) size);
            assertThat(value("budget.used.bytes", "use", "client-input")).isEqualTo((double) size);
            assertThat(value("budget.refusals", "use", "client-input")).isEqualTo(1);
            assertThat(value("budget.refusals", "use", "client-output")).isEqualTo(0);
        }
    }

    @Test
    void theDashboardUsesOnlyMetricsThatExist() throws IOException {
        metrics.bindTo(registry);
        new ReplicaMetrics(cluster.replica(leader).orElseThrow(), "g", leader).bindTo(registry);

        String dashboard = Files.readString(Path.of("grafana-dashboard.json"));
        assertThat(Pattern.compile("consenso_\\w+").matcher(dashboard).results().map(MatchResult::group))
                .isNotEmpty()
                .allSatisfy(name -> assertThat("\n" + registry.scrape()).contains("\n" + name + "{"));
    }
}
