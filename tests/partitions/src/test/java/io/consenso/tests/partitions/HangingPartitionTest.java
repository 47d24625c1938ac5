// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.CommandContext;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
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
            cluster.settings = (number, builder) -> builder.stateMachine(_ -> new Tally() {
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
        Replica leader = leader();
        int number = PartitionedCluster.number(leader.node().self());
        SimulatedNode node = cluster.node(number);
        var _ = node.call(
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

    @Test
    void theBalancerHandsBackToASlowLeaderOnlyAfterAPause() {
        int planned = foundWithSlowLeader(1);
        long epoch = leader().status().epoch();
        PartitionedCluster.Caller client = cluster.client(1);
        for (int i = 0; i < 400; i++) {
            var _ = client.add(0);
            cluster.run(100);
            if (i == 120) {
                assertThat(leader().status().epoch()).isGreaterThan(epoch);
                epoch = leader().status().epoch();
            }
        }
        assertThat(leader().status().epoch()).isEqualTo(epoch);
        assertThat(leaderNumber()).isNotEqualTo(planned);
        cluster.run(300_000);
        assertThat(leaderNumber()).isEqualTo(planned);
    }

    @Test
    void theBalancerHandsBackOnlyAfterTheReplay() {
        int planned = foundWithSlowLeader(3);
        for (int i = 1; i <= 100; i++) {
            addToAll(cluster.member(planned), i);
            cluster.run(400);
        }
        cluster.crash(planned);
        cluster.run(2_000);
        cluster.boot(planned);
        for (int i = 0; i < 15; i++) {
            cluster.run(1_000);
            assertThat(leadsAny(planned)).isFalse();
        }
        cluster.run(20_000);
        assertThat(leadsAny(planned)).isTrue();
    }

    /** Returns the planned leader of partition 0, which needs 200 ms for a command. */
    private int foundWithSlowLeader(int partitions) {
        prepare(partitions);
        AtomicInteger slow = new AtomicInteger();
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> new Tally() {
            @Override
            protected Long apply(Long command, CommandContext<Long, Long> context) {
                cluster.node(number).takes(Duration.ofMillis(number == slow.get() ? 200 : 1));
                return super.apply(command, context);
            }
        });
        cluster.found(1, 2, 3);
        slow.set(leaderNumber());
        return slow.get();
    }

    private boolean leadsAny(int number) {
        return Stream.of(0, 1, 2)
                .map(cluster::group)
                .flatMap(cluster::replicasOf)
                .anyMatch(replica -> replica.status().role() == Role.LEADER
                        && replica.node().self().equals(PartitionedCluster.n(number)));
    }

    private int leaderNumber() {
        return PartitionedCluster.number(leader().node().self());
    }

    private Replica leader() {
        return cluster.replicasOf(cluster.group(0))
                .filter(replica -> replica.status().role() == Role.LEADER)
                .findAny()
                .orElseThrow();
    }
}
