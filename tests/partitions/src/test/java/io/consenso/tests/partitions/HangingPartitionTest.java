// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class HangingPartitionTest extends PartitionedTest {
    @Test
    void aQueryKeepsItsDeadlineWhenItsLocalCopyEnds() {
        prepare(1);
        cluster.found(1, 2, 3);
        Replica copy = cluster.replicasOf(cluster.group(0)).findFirst().orElseThrow();
        int number = PartitionedCluster.number(copy.node().self());
        var answer = cluster.member(number).read(0, ReadMode.atLeast(1_000_000));
        cluster.run(7_000);

        cluster.node(number).run(copy::close);
        cluster.run(2_500);
        assertThat(answer).isNotDone();
        cluster.run(1_000);
        assertThat(answer).isCompletedExceptionally();
    }

    @Test
    void aSlowQueryRunsOnOneCopyWhoeverAsks() {
        for (int asker = 0; asker <= 3; asker++) {
            prepare(1);
            List<Integer> runs = new ArrayList<>();
            cluster.settings = (number, builder) -> builder.stateMachine(any -> new Tally() {
                @Override
                protected Long answer(Bytes query) {
                    if (query.length() > 0) {
                        runs.add(number);
                        cluster.node(number).takes(Duration.ofSeconds(9));
                    }
                    return super.answer(query);
                }
            });
            cluster.found(1, 2, 3);
            PartitionedCluster.Caller caller = asker == 0 ? cluster.client(1) : cluster.member(asker);
            addToAll(caller, 1);
            var slow = caller.call(0, group -> group.query(Bytes.ofLong(1), ReadMode.LINEARIZABLE));
            cluster.run(100);

            assertThat(cluster.await(caller.read(0))).isEqualTo(1);
            assertThat(slow).isNotDone();
            assertThat(cluster.await(slow)).isEqualTo(1);
            assertThat(runs).hasSize(1);
        }
    }

    @Test
    void theBalancerHandsBackOnlyAfterTheHang() {
        prepare(3);
        cluster.found(1, 2, 3);
        Replica leader = cluster.replicasOf(cluster.group(0))
                .filter(replica -> replica.status().role() == Role.LEADER)
                .findAny()
                .orElseThrow();
        int number = PartitionedCluster.number(leader.node().self());
        SimulatedNode node = cluster.node(number);
        var unused = node.call(
                () -> leader.query(Bytes.EMPTY, ReadMode.LOCAL).thenRun(() -> node.takes(Duration.ofSeconds(60))));
        cluster.run(6_000);
        assertThat(leader.status().role()).isEqualTo(Role.FOLLOWER);
        long epoch = leader.status().epoch();

        PartitionedCluster.Caller client = cluster.client(number);
        for (int i = 1; i <= 5; i++) {
            addToAll(client, i);
            cluster.run(9_000);
        }

        assertThat(leader.status().epoch()).isEqualTo(epoch);
        cluster.run(10_000);
        assertBalanced(cluster.awaitSettled());
    }
}
