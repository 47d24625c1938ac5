// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.micrometer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.WantedMembers;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The node is simulated, and stands still while the real server reads it. */
class HttpEndpointTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final Duration NEVER = Duration.ofHours(1);

    private final Simulation simulation = new Simulation(1);
    private final SimulatedCluster<?> cluster = SimulatedCluster.of(simulation, Raft.engine(), 1, RegisterMachine::new)
            .start();
    private final PeerId self = cluster.awaitLeader(Duration.ofSeconds(10));
    private final Replica first = cluster.replica(self).orElseThrow();
    private final Node node = first.node();
    private final List<Socket> sockets = new ArrayList<>();
    private HttpEndpoint http = HttpEndpoint.start(node, ANY_PORT, NEVER);

    HttpEndpointTest() throws IOException {
        simulation.run(Duration.ofSeconds(1));
    }

    @AfterEach
    void close() throws IOException {
        http.close();
        for (Socket socket : sockets) {
            socket.close();
        }
        simulation.close();
    }

    private Socket send(String text) throws IOException {
        Socket socket = new Socket(http.address().getAddress(), http.address().getPort());
        sockets.add(socket);
        socket.setSoTimeout(60_000);
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    /** Returns the status and the body. */
    private String request(String line) throws IOException {
        String answer =
                new String(send(line + " HTTP/1.1\r\n\r\n").getInputStream().readAllBytes(), UTF_8);
        return answer.substring(9, 13) + answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private <T> T inProcess(Callable<T> action) {
        CompletableFuture<T> result = new CompletableFuture<>();
        cluster.node(self).run(() -> {
            try {
                result.complete(action.call());
            } catch (Exception e) {
                result.completeExceptionally(e);
            }
        });
        simulation.run(Duration.ofSeconds(5));
        return cluster.await(result, Duration.ofSeconds(5));
    }

    private Replica.Builder second() {
        return node.replica("second").engine(Raft.engine()).stateMachine(new RegisterMachine());
    }

    private void close(Replica replica) {
        var _ = inProcess(() -> {
            replica.close();
            return true;
        });
    }

    @Test
    void oneGroupIsShownWithoutItsName() throws IOException {
        assertThat(request("GET /live")).isEqualTo("200 live\n");
        assertThat(request("GET /ready?verbose")).isEqualTo("200 ready\n");
        assertThat(request("GET /livez")).isEqualTo("200 live\n");
        assertThat(request("GET /readyz")).isEqualTo("200 ready\n");
        assertThat(request("HEAD /ready")).isEqualTo("200 ");
        assertThat(request("GET /")).isEqualTo("404 use /metrics, /live or /ready\n");

        first.advise(Optional.of("c does not answer"));
        assertThat(request("GET /ready")).isEqualTo("200 ready\nc does not answer\n");

        cluster.node(self).disk().failNextWrite(new IOException("broken"));
        var _ = cluster.propose(self, Bytes.EMPTY);
        simulation.run(Duration.ofSeconds(1));
        assertThat(request("GET /live")).startsWith("503 halted: ");
        assertThat(request("GET /ready")).startsWith("503 halted: ");
    }

    @Test
    void aReadyReplicaShowsItsHolds() throws IOException {
        cluster.node(self).disk().stall(Duration.ofSeconds(5));
        var _ = cluster.propose(self, Bytes.EMPTY);
        simulation.run(Duration.ofMillis(1_200));
        assertThat(request("GET /ready")).startsWith("200 ready\ncommands wait for a write to the disk");
    }

    @Test
    void anAddedProbeGetsTheQuery() throws IOException {
        http.probe("/health", String::isEmpty, "up", "down");

        assertThat(request("GET /health")).isEqualTo("200 up");
        assertThat(request("GET /health?deep")).isEqualTo("503 down");
        assertThat(request("GET /health/more")).startsWith("404 ");
    }

    @Test
    void anAddedProbeReplacesNoRoute() throws IOException {
        http.probe("/health", _ -> true, "up", "down");

        for (String path : List.of("/health", "/metrics", "/live", "/livez", "/ready", "/readyz")) {
            assertThatThrownBy(() -> http.probe(path, _ -> false, "up", "down"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(path);
            assertThat(request("GET " + path)).startsWith("200 ");
        }
    }

    @Test
    void anAddedProbeNeedsAPathThatARequestCanHave() {
        for (String path : List.of("", "health", "/health?deep", "/health#a", "//health", "/a%20b", "/health ")) {
            assertThatThrownBy(() -> http.probe(path, _ -> true, "up", "down"))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining(path);
        }
    }

    @Test
    void anAddedProbeRefusesNull() throws IOException {
        assertThatNullPointerException().isThrownBy(() -> http.probe(null, _ -> true, "up", "down"));
        assertThatNullPointerException().isThrownBy(() -> http.probe("/health", null, "up", "down"));
        assertThatNullPointerException().isThrownBy(() -> http.probe("/health", _ -> true, null, "down"));
        assertThatNullPointerException().isThrownBy(() -> http.probe("/health", _ -> true, "up", null));

        assertThat(request("GET /health")).startsWith("404 ");
    }

    @Test
    void anAddedProbeThatThrowsAnswersWithTheClassOfTheException() throws IOException {
        http.probe("/health", query -> Integer.parseInt(query) > 0, "up", "down");

        assertThat(request("GET /health?deep"))
                .startsWith("500 ")
                .contains("NumberFormatException")
                .doesNotContain("deep");
        assertThat(request("GET /health?1")).isEqualTo("200 up");
    }

    @Test
    void probesAndMetricsFollowTheGroupsOfTheNode() throws IOException {
        http.registry().counter("orders").increment();
        String ready = "consenso_ready{group=\"second\",node=\"n1\"} ";
        assertThat(request("GET /metrics"))
                .contains("consenso_clients{", "orders_total 1", "group=\"default\"")
                .doesNotContain(ready);

        Replica waiting = inProcess(() -> second().join().start());
        assertThat(node.groups()).containsOnlyKeys("default", "second");
        assertThat(request("GET /ready")).isEqualTo("503 second: not a member of the group\n");
        assertThat(request("GET /live")).isEqualTo("200 live\n");
        assertThat(request("GET /metrics")).contains(ready + "0");

        close(waiting);
        Replica member = inProcess(() -> second().voters(List.of(self)).start());
        assertThat(request("GET /ready")).isEqualTo("200 ready\n");
        assertThat(request("GET /metrics")).contains(ready + "1");

        close(member);
        close(first);
        assertThat(request("GET /ready")).isEqualTo("503 no replica runs\n");
        assertThat(request("GET /metrics")).doesNotContain("group=");
    }

    @Test
    void aGroupThatAwaitsItsFoundingDoesNotStopARollingUpgrade() throws IOException {
        cluster.simulation().node(PeerId.of("n2"));
        WantedMembers both = () -> Map.of(self, "n1", PeerId.of("n2"), "n2");
        var _ = inProcess(() -> Autopilot.start(second(), both));
        assertThat(request("GET /ready")).startsWith("200 ready\nsecond: waits for an answer from [n2]");

        close(first);
        assertThat(request("GET /ready")).startsWith("503 not a member of the group; waits for an answer");
    }

    @Test
    void slowClientsMakeRoomForAProbe() throws IOException {
        for (int i = 0; i < ExchangeThreads.THREADS_MAX + 8; i++) {
            send("GET /li");
        }

        assertThat(request("GET /live")).isEqualTo("200 live\n");
    }

    @Test
    void aSlowRequestEndsAfterTheTimeout() throws IOException {
        http.close();
        http = HttpEndpoint.start(node, ANY_PORT, Duration.ofMillis(1));

        Socket slow = send("GET /li");
        try {
            assertThat(slow.getInputStream().read()).isEqualTo(-1);
        } catch (SocketException e) {
            // The time was up before the server had read the bytes.
            assertThat(e).hasMessageContaining("reset");
        }
    }

    @Test
    void exchangesBeyondTheLimitsAreRejected() {
        ExchangeThreads threads = new ExchangeThreads(NEVER);
        Semaphore end = new Semaphore(0);
        int limit = ExchangeThreads.THREADS_MAX + ExchangeThreads.WAITING_MAX;
        try {
            for (int i = 0; i < limit; i++) {
                threads.execute(end::acquireUninterruptibly);
            }
            assertThatThrownBy(() -> threads.execute(() -> {})).isInstanceOf(RejectedExecutionException.class);
        } finally {
            threads.close();
            end.release(limit);
        }
    }

    @Test
    void aPortInUseIsNamedAndClosingFreesIt() throws IOException {
        InetSocketAddress address = http.address();
        assertThatThrownBy(() -> HttpEndpoint.start(node, address))
                .hasMessageStartingWith("cannot listen on ")
                .hasMessageContaining(":" + address.getPort());

        http.close();
        http = HttpEndpoint.start(node, address);

        assertThat(request("GET /live")).isEqualTo("200 live\n");
    }
}
