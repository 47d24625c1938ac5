// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.Partitions;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.spi.Storage;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nodes are simulated, and stand still while the real server reads them. Each partition has one copy. */
class PartitionMetricsTest {
    private static final int COUNT = 4;

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, String> wanted = new TreeMap<>();
    private final List<Running> running = new ArrayList<>();

    private record Running(SimulatedNode process, Partitions partitions, HttpEndpoint http) {}

    @AfterEach
    void close() {
        running.forEach(node -> node.http().close());
        simulation.close();
    }

    private Running start(String id) {
        return start(id, COUNT, false);
    }

    private Running start(String id, int count, boolean hasGroup) {
        SimulatedNode process = simulation.node(PeerId.of(id));
        wanted.put(PeerId.of(id), id);
        process.run(() -> {
            try {
                Storage storage = process.storage();
                Node node = Node.start(process.transport(), _ -> storage, process.host());
                if (hasGroup) {
                    node.replica("of-" + id)
                            .engine(Raft.engine())
                            .stateMachine(new RegisterMachine())
                            .voters(List.of(node.self()))
                            .start();
                }
                Partitions partitions = Partitions.builder("orders")
                        .partitions(count)
                        .copies(1)
                        .engine(Raft.engine())
                        .stateMachine(_ -> new RegisterMachine())
                        .autopilot(AutopilotOptions.defaults().withInterval(Duration.ofMillis(100)))
                        .start(node, () -> Map.copyOf(wanted));
                PartitionMetrics metrics = new PartitionMetrics(partitions, node.self());
                HttpEndpoint http =
                        HttpEndpoint.start(node, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                running.add(new Running(process, partitions, http.follow(metrics)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        return running.getLast();
    }

    private void runUntil(BooleanSupplier condition) {
        for (int step = 0; !condition.getAsBoolean(); step++) {
            assertThat(step).isLessThan(1_000);
            simulation.run(Duration.ofMillis(50));
        }
    }

    private static String get(Running node, String path) {
        InetSocketAddress address = node.http().address();
        try (Socket socket = new Socket(address.getAddress(), address.getPort())) {
            socket.getOutputStream().write(("GET " + path + " HTTP/1.1\r\n\r\n").getBytes(UTF_8));
            String answer = new String(socket.getInputStream().readAllBytes(), UTF_8);
            return answer.substring(9, 13) + answer.substring(answer.indexOf("\r\n\r\n") + 4);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double value(Running node, String name) {
        return node.http()
                .registry()
                .get("consenso." + name)
                .tag("group", "orders")
                .meter()
                .measure()
                .iterator()
                .next()
                .getValue();
    }

    @Test
    @Tag("slow")
    void theMetersFollowTheCopiesAndANodeStaysReadyWhileTheyMove() {
        Running a = start("a");
        assertThat(get(a, "/ready")).startsWith("503 the partitions are not founded");
        assertThat(get(a, "/live")).isEqualTo("200 live\n");
        runUntil(() -> value(a, "leader") == COUNT && value(a, "partitions.moving") == 0 && value(a, "ready") == 1);
        assertThat(value(a, "partitions")).isEqualTo(COUNT);
        assertThat(value(a, "partitions.copies")).isEqualTo(COUNT);
        assertThat(value(a, "tolerated.failures")).isZero();
        assertThat(get(a, "/metrics"))
                .contains("consenso_leader{group=\"orders\",node=\"a\"} 4.0", "orders.directory")
                .contains("consenso_application_version{group=\"orders\",node=\"a\"} 1.0")
                .doesNotContain("-of-");

        Running b = start("b");
        List<Double> applied = new ArrayList<>();
        List<Double> moving = new ArrayList<>();
        runUntil(() -> {
            applied.add(value(a, "apply"));
            moving.add(value(a, "partitions.moving"));
            assertThat(get(a, "/ready")).startsWith("200 ready");
            return value(a, "partitions.copies") == 2 && value(b, "leader") == 2 && value(a, "partitions.moving") == 0;
        });
        assertThat(applied).isSorted().allMatch(count -> count > 0);
        assertThat(moving).contains(2.0);
        assertThat(value(b, "partitions.moving")).isNaN();

        b.process().crash();
        runUntil(() -> value(a, "partitions.leaderless") == 2 && value(a, "advice") == 1);
        assertThat(value(a, "partitions.underreplicated")).isEqualTo(2);
        assertThat(get(a, "/ready")).startsWith("200 ready\n").contains("[b] do not report");
    }

    @Test
    void aReadyNodeShowsThatTheLogTimeOfAPartitionIsAhead() {
        Running a = start("a");
        a.process().clock().stepWall(Duration.ofDays(30));
        runUntil(() -> value(a, "leader") == COUNT && value(a, "ready") == 1);
        Replica copy = List.copyOf(a.partitions().replicas().values()).getFirst();
        runUntil(a.process().call(() -> copy.propose(Bytes.EMPTY))::isDone);
        a.process().clock().stepWall(Duration.ofDays(-30));
        runUntil(() -> copy.advice().isPresent());

        assertThat(get(a, "/ready"))
                .startsWith("200 ready\n")
                .contains("orders.0-of-4: synchronize the clocks")
                .containsOnlyOnce("the log time is 30 days ahead");
    }

    @Test
    void closedPartitionsAreNotLiveAndNewMetersReplaceTheOldOnes() {
        Running a = start("a");
        int meters = a.http().registry().getMeters().size();
        PartitionMetrics next = new PartitionMetrics(a.partitions(), PeerId.of("a"));
        a.http().follow(next);
        assertThat(a.http().registry().getMeters()).hasSize(meters);

        a.process().run(a.partitions()::close);
        assertThat(get(a, "/live")).isEqualTo("503 closed\n");
        next.close();
        assertThat(get(a, "/metrics")).doesNotContain("orders");
    }

    @Test
    @Tag("slow")
    void partitionsThatARolloutAddsNeverMakeAnUpgradedNodeUnready() {
        wanted.put(simulation.node(PeerId.of("b")).peer(), "b");
        Running a = start("a", COUNT, true);
        runUntil(() -> get(a, "/ready").startsWith("200"));

        Running b = start("b", COUNT, true);

        runUntil(() -> {
            assertThat(get(a, "/ready")).startsWith("200");
            assertThat(b.partitions().awaitsFounding()).isFalse();
            return !a.partitions().awaitsFounding() && get(b, "/ready").startsWith("200");
        });
    }

    @Test
    @Tag("slow")
    void anotherGroupDoesNotMakeANodeReadyThatIsOutsideItsPartitions() {
        Running a = start("a");
        runUntil(() -> a.partitions().health().isReady());
        Running added = start("b", COUNT, true);
        runUntil(() -> get(added, "/ready").startsWith("200"));
        assertThat(added.partitions().health().isReady()).isTrue();

        Running refused = start("c", COUNT + 1, true);
        simulation.run(Duration.ofSeconds(5));

        assertThat(get(refused, "/ready")).startsWith("503 orders: ");
    }
}
