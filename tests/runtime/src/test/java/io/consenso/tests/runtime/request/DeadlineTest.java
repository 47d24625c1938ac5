// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionClient;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests end at their deadlines, also in a sleeping group, whatever the application holds up. */
class DeadlineTest extends ReplicaTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final List<CompletableFuture<?>> requests = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBatchWaitsForItsOwnRequest(boolean isCommand) {
        PeerId leader = startAsleep();
        var _ = cluster.call(leader, replica -> {
            replica.batch(() -> submitAndWait(leader, isCommand));
            return CompletableFuture.completedFuture(true);
        });
        assertAllEndWithin(1_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSlowCallbackWaitsForItsOwnRequest(boolean isCommand) {
        PeerId leader = startAsleep();
        var _ = cluster.call(
                leader,
                replica -> replica.query(Bytes.EMPTY).thenRun(() -> {
                    node(leader).takes(Duration.ofSeconds(20));
                    submitAndWait(leader, isCommand);
                }));
        assertAllEndWithin(31_000);
    }

    @Test
    void theApplyLaneHangs() {
        PeerId leader = startAsleep();
        Replica replica = replica(leader);
        var _ = cluster.call(
                leader,
                same -> same.propose(Bytes.EMPTY).thenRun(() -> node(leader).takes(HOUR)));
        run(60_000);
        node(leader)
                .run(() -> requests.addAll(List.of(
                        replica.propose(Bytes.EMPTY),
                        replica.query(Bytes.EMPTY),
                        replica.query(Bytes.EMPTY, ReadMode.LOCAL),
                        replica.query(Bytes.EMPTY, ReadMode.atLeast(replica.position())),
                        replica.timers("", null),
                        replica.admin().members(),
                        replica.admin().raiseVersion(),
                        replica.admin().removeConsumer("mail"))));
        assertAllEndWithin(11_000);
    }

    @Test
    void aCallbackOfARouterBlocks() {
        SimulatedNode process = node(start(1));
        process.run(() -> {
            var client = PartitionClient.open(process.transport(), "absent", ClientOptions.defaults(), process.host());
            var _ = client.partition(0).propose(Bytes.EMPTY).whenComplete((_, _) -> process.takes(HOUR));
            requests.add(client.partition(0).propose(Bytes.EMPTY));
            requests.add(client.placement());
        });
        assertAllEndWithin(11_000);
    }

    private PeerId startAsleep() {
        PeerId leader = start(3);
        propose(leader, "first");
        run(60_000);
        return leader;
    }

    private void submitAndWait(PeerId peer, boolean isCommand) {
        Replica replica = replica(peer);
        CompletableFuture<Bytes> request = isCommand ? replica.propose(Bytes.EMPTY) : replica.query(Bytes.EMPTY);
        requests.add(request);
        node(peer).host().await(request, HOUR.toNanos());
    }

    private void assertAllEndWithin(long millis) {
        run(millis);
        assertThat(requests).isNotEmpty().allMatch(CompletableFuture::isDone);
    }
}
