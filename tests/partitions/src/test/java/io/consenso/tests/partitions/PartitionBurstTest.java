// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.spi.MemoryBudget;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests how much a process may submit to partitions at once, with default options. */
class PartitionBurstTest extends PartitionedTest {
    private static final long HEAP_BYTES = 3 * MemoryBudget.defaultBytes();

    /** Enough that the limits of each partition do not end a flood. */
    private static final int COUNT = (int) (HEAP_BYTES >> 25) + 1;

    @Test
    void aNodeTakesABurstAndRefusesAFlood() {
        prepareWithOneCopy(COUNT);
        cluster.want(1, 2, 3);
        cluster.boot(1);
        cluster.run(100);

        assertLimit(cluster.member(1));
    }

    @Test
    void aClientTakesABurstAndRefusesAFlood() {
        prepareWithOneCopy(COUNT);
        cluster.found(1);
        PartitionedCluster.Caller client = cluster.client(1);
        cluster.await(client.read(0));
        cluster.crash(1);

        assertLimit(client);
    }

    @Test
    void aClientThatHasReachedNoNodeHasTheSameLimit() {
        prepareWithOneCopy(COUNT);

        assertLimit(cluster.client(1));
    }

    @Test
    void theFirstBurstOfAClientMayExceedTheLimitOfOnePartition() {
        prepareWithOneCopy(2);
        cluster.found(1);
        PartitionedCluster.Caller client = cluster.client(1);
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        client.process().run(() -> {
            for (int i = 0; i < 5_000; i++) {
                replies.add(client.calls().partition(i % 2).typed(Tally.SCHEMA).propose(1L));
            }
        });
        cluster.run(2_000);

        for (int i = 0; i < 5_000; i++) {
            assertThat(replies.get(i)).isCompletedWithValue(i / 2 + 1L);
        }
    }

    @Test
    void closedPartitionsGiveTheirShareBack() {
        prepareWithOneCopy(1);
        cluster.found(1);
        MemoryBudget budget = cluster.on(1).replicas().get(0).node().budget();
        cluster.await(cluster.stop(1));

        assertThat(budget.bytesMax(MemoryBudget.Use.LOCAL_REQUESTS)).isLessThanOrEqualTo(budget.bytesMax() / 4);
    }

    private void prepareWithOneCopy(int count) {
        prepare(count);
        cluster.settings = (_, builder) -> builder.copies(1);
    }

    /** No partition answers, and the commands share one array, so they take little of the real heap. */
    private void assertLimit(PartitionedCluster.Caller caller) {
        for (int bytes : new int[] {8 << 10, 1 << 20}) {
            Bytes command = Bytes.wrap(new byte[bytes]);
            List<CompletableFuture<Bytes>> replies = new ArrayList<>();
            caller.process().run(() -> {
                do {
                    replies.add(caller.calls().partition(replies.size() % COUNT).propose(command));
                } while (!replies.getLast().isDone());
            });
            cluster.run(11_000);

            assertThat((long) replies.size() * bytes).isBetween(HEAP_BYTES / 6, HEAP_BYTES / 4);
            assertThat(replies.getLast())
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(ConsensusException.Overloaded.class);
        }
    }
}
