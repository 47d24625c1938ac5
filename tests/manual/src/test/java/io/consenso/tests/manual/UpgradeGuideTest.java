// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Runs the state in the heap of the guide "Change your application". */
class UpgradeGuideTest extends ClusterTest<Stock> {
    private final Map<PeerId, Integer> builds = new HashMap<>();

    @Override
    public Stock machine(PeerId peer) {
        return new Stock();
    }

    @Override
    public void forget() {
        builds.clear();
    }

    private static CompletableFuture<Bytes> takeBack(Replica replica) {
        return replica.propose(Bytes.ofUtf8("return"), 2);
    }

    @Test
    void theNewCommandWorksWhenAllReplicasRunTheNewBuild() {
        prepare(3, 1);
        cluster.options(peer -> options.version(builds.getOrDefault(peer, 1)).build())
                .start();
        PeerId first = cluster.awaitLeader(SOON);
        for (PeerId peer : cluster.peers()) {
            cluster.await(send(first, "sell"), SOON);
            checkpoint(first);
            assertThat(takeBack(cluster.replica(first).orElseThrow()))
                    .isCompletedExceptionally()
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(ConsensusException.NotSupported.class);
            builds.put(peer, 2);
            node(peer).kill();
            cluster.restart(peer);
            run(1);
            cluster.awaitLeader(SOON);
        }
        runUntil(() -> cluster.peers().stream()
                .allMatch(peer -> cluster.status(peer).version().application() == 2));
        cluster.await(takeBack(cluster.replica(first).orElseThrow()), SOON);
        checkpoint(first);
        node(first).kill();
        cluster.restart(first);
        run(1);
        cluster.awaitLeader(SOON);
        assertThat(cluster.await(cluster.query(first, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON)
                        .toLong())
                .isEqualTo(1);
    }
}
