// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how long it takes to move a replica to another process, and what a client notices. */
class AutopilotMoveTest extends PilotedTest {
    /** An interval until the list is read, four until it has settled, and less than one for all steps. */
    private static final Duration MOVE_MAX = Duration.ofSeconds(3);

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    @Tag("slow")
    void aMoveWaitsOnlyForTheListAndHoldsUpNoCommand(int leader) {
        options.servesClients(true);
        formed(4, 1, 2, 3);
        cluster.await(cluster.transferLeadership(leader(), n(leader)), SOON);
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(5_000);
        Client client = cluster.await(
                remote.call(() -> CompletableFuture.completedFuture(
                        Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host()))),
                SOON);

        want(1, 2, 4);
        boot(4);
        CompletableFuture<Boolean> left = cluster.closeAutopilot(n(3));
        long end = simulation.now() + MOVE_MAX.toNanos();
        long applied = 1;
        while (simulation.now() < end) {
            Bytes reply = cluster.await(remote.call(() -> client.propose(Bytes.EMPTY)), Duration.ofMillis(100));
            assertThat(reply.toLong()).isEqualTo(++applied);
            run(20);
        }

        assertThat(voterSets).containsExactly(ids(1, 2, 3), ids(1, 2, 3, 4), ids(1, 2, 4));
        cluster.await(left, Duration.ofMillis(500));
    }
}
