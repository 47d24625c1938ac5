// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.OperatorLog;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SlowRequestsTest extends ReplicaTest {
    private static final Duration SLOW = Duration.ofMillis(900);

    private final OperatorLog log = new OperatorLog();

    @AfterEach
    void closeLog() {
        log.close();
    }

    private List<String> lines() {
        return log.take().stream().filter(line -> line.contains(" took ")).toList();
    }

    private void assertLogged(String pattern) {
        assertThat(lines()).singleElement().asString().startsWith("WARN").containsPattern(pattern);
    }

    @Test
    void aSlowStateMachineIsNamedOncePerPauseOnEachReplica() {
        start(3);
        for (PeerId peer : cluster.peers()) {
            proposeMany(peer, 20, "fast");
            assertThat(lines()).isEmpty();
            hooks(peer).apply = _ -> node(peer).takes(SLOW);
            hooks(peer).query = _ -> node(peer).takes(SLOW);
            propose(peer, "slow");
            propose(peer, "slow");
            assertLogged(peer + ": a command at entry .* 900 ms in apply");
            cluster.await(ask(peer), SOON);
            assertLogged(peer + ": a query .* 900 ms in the query");
            hooks(peer).apply = _ -> {};

            ReplicaFigures figures = ReplicaFigures.of(replica(peer));
            run(55_000);
            assertThat(figures.read(Metric.COMMAND_MAX_SECONDS)).isBetween(0.9, 1.0);
            assertThat(figures.read(Metric.QUERY_MAX_SECONDS)).isBetween(0.9, 1.0);
            run(66_000);
            assertThat(figures.read(Metric.COMMAND_MAX_SECONDS)).isZero();
        }
    }

    @Test
    void theLeaderAndTheClientLogARemoteCommand() {
        options.servesClients(true);
        PeerId leader = start(3);
        hooks(leader).apply = _ -> node(leader).takes(SLOW);
        hooks(leader).query = _ -> node(leader).takes(SLOW);
        SimulatedNode process = node(PeerId.of("client"));
        process.start();
        run(1);
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        process.run(() -> {
            Client client = Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host());
            replies.add(client.query(Bytes.EMPTY, ReadMode.LINEARIZABLE));
            replies.add(client.propose(Bytes.ofUtf8("remote")));
        });
        run(1);
        replies.forEach(reply -> cluster.await(reply, SOON));
        assertThat(lines())
                .anyMatch(line -> line.matches(".*a command of the client client .* 900 ms in apply"))
                .anyMatch(line -> line.matches(".*a query of a client .* 900 ms in the query"))
                .anyMatch(line -> line.matches(".*client of default: .* [0-9]{3,} ms for the network and the leader"));
    }

    @Test
    void aSlowNetworkIsNotBlamedOnTheStateMachine() {
        PeerId follower = others(start(3)).getFirst();
        propose(follower, "fast");
        run(100);
        delayMessages(200, 0);
        propose(follower, "slow");
        assertLogged("[5-9].. ms for the commit, 0 ms behind earlier work, 0 ms in apply");
        cluster.await(ask(follower), SOON);
        assertLogged("[5-9].. ms for the leader");
    }

    @Test
    void aCommandBehindASlowQuerySaysSo() {
        PeerId leader = start(3);
        propose(leader, "fast");
        hooks(leader).query = _ -> node(leader).takes(SLOW);
        var _ = ask(leader);
        run(50);
        propose(leader, "behind");
        assertThat(lines()).anyMatch(line -> line.matches(".*8.. ms behind earlier work, 0 ms in apply"));
    }

    @Test
    void theWaitForALeaderCountsAsTheQueue() {
        PeerId leader = start(3);
        run(100);
        simulation.network().filter((_, _, _, _) -> Verdict.DROP);
        var reply = send(others(leader).getFirst(), "waits");
        run(3_000);
        simulation.network().unfilter();
        cluster.await(reply, SOON);
        assertLogged("[3-9]... ms in the queue");
    }

    @Test
    void aCommandIsLoggedEvenAfterItsDeadline() {
        PeerId only = start(1);
        hooks(only).apply = _ -> node(only).takes(Duration.ofSeconds(12));
        failureOf(send(only, "late"));
        run(3_000);
        assertLogged("12000 ms in apply");
    }
}
