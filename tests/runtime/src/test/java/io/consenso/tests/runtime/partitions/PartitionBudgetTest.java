// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.internal.base.Channel;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.route.OwnReplicas;
import io.consenso.partitions.internal.route.Router;
import io.consenso.spi.MemoryBudget;
import io.consenso.testkit.simulation.SimulatedNode;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** Tests the memory that the calls of all partitions share. */
class PartitionBudgetTest extends PartitionedTest {
    private static final Bytes LARGE = Bytes.wrap(new byte[1 << 20]);

    @Test
    void callsShareTheBudgetAndOnePartitionCannotTakeAll() {
        prepare(4);
        MemoryBudget budget = MemoryBudget.of(64 << 20);
        SimulatedNode process = cluster.simulation.node(PeerId.of("caller"));
        process.start();
        cluster.run(1);
        long[] taken = new long[4];
        cluster.simulation.network().isolate(process.peer());

        process.run(() -> {
            var channel = new Channel(process.transport(), process.host().lane("caller"), new Names("orders"), false);
            var router = new Router(channel, process.host(), ClientOptions.defaults(), 4, OwnReplicas.NONE, budget);
            for (int partition = 0; partition < 3; partition++) {
                while (!router.partition(partition).propose(LARGE).isDone()) {
                    taken[partition] += LARGE.length();
                }
            }
            taken[3] = router.partition(3).propose(Bytes.ofLong(1)).isDone() ? 0 : Long.BYTES;
        });
        cluster.run(1);

        assertThat(Arrays.stream(taken).sum()).isLessThan(budget.bytesMax(MemoryBudget.Use.LOCAL_REQUESTS));
        assertThat(taken[1]).isPositive();
        assertThat(taken[3]).isPositive();
        cluster.run(11_000);
        assertThat(budget.usedBytes()).isZero();
    }
}
