// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.Standing;
import io.consenso.partitions.Placement;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class PartitionFoundingTest extends PartitionedTest {
    @Test
    @Tag("slow")
    void emptyNodesFoundThePartitionsAndServeMembersAndClients() {
        prepare(4);
        cluster.useZones();
        Placement placement = cluster.found(1, 2, 3);
        assertBalanced(placement);
        assertThat(placement.nodes())
                .extracting(node -> node.zone().orElseThrow())
                .containsExactly("z1", "z2", "z0");
        assertThat(placement.partitions().get(3).group()).isEqualTo("orders.3-of-4");
        assertThat(cluster.on(1).replicas()).containsOnlyKeys(0, 1, 2, 3);
        addToAll(cluster.member(1), 1);
        PartitionedCluster.Caller client = cluster.client(2);
        addToAll(client, 2);
        cluster.await(client.process()
                .call(() -> client.calls().of("123456789").typed(Tally.SCHEMA).propose(1L)));
        assertThat(cluster.await(
                        client.process().call(() -> client.calls().queryAll(Bytes.EMPTY, ReadMode.LINEARIZABLE))))
                .extracting(Bytes::toLong)
                .containsExactly(2L, 2L, 2L, 3L);
        assertThat(holders(cluster.await(client.process().call(client.calls()::placement))))
                .isEqualTo(holders(placement));
        assertThat(cluster.warnings()).isEmpty();
    }

    @Test
    @Tag("slow")
    void partitionsWithALateFounderStartAtTheVersionOfTheBuild() {
        prepare(2);
        cluster.options.version(2).oldestVersion(2).autoRaiseVersion(false);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2);
        cluster.simulation.run(Duration.ofSeconds(40));
        cluster.boot(3);
        cluster.awaitSettled();
        addToAll(cluster.member(1), 1);
        assertThat(cluster.replicasOf(cluster.group(0)))
                .hasSize(3)
                .allMatch(replica -> replica.status().version().application() == 2);
        assertThat(cluster.warnings()).allMatch(line -> line.contains("waits for an answer from [n3]"));
    }

    @Test
    @Tag("long")
    void callsBeforeTheFoundingWaitAndKeepTheirOrder() {
        prepare(1);
        cluster.want(1);
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.boot(1);
        PartitionedCluster.Caller client = cluster.client(1);
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        client.process()
                .run(() -> IntStream.range(0, 5)
                        .forEach(_ -> replies.add(
                                client.calls().of("key").typed(Tally.SCHEMA).propose(1L))));
        assertThat(replies).extracting(cluster::await).containsExactly(1L, 2L, 3L, 4L, 5L);
    }

    @Test
    @Tag("long")
    void noPartitionServesBeforeTheDirectoryHasAllIdentities() {
        prepare(2);
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.equals(cluster.group(1)) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        cluster.awaitPlacement(
                placement -> placement.partitions().getFirst().identity().isPresent());
        assertThatThrownBy(() -> cluster.await(cluster.member(1).add(0)))
                .hasCauseInstanceOf(ConsensusException.NotLeader.class);
        assertThatThrownBy(() -> cluster.backup(0)).hasCauseInstanceOf(ConsensusException.NotLeader.class);
        assertThat(cluster.on(1).replicas()).isEmpty();
        cluster.simulation.network().unfilter();
        cluster.awaitSettled();
        addToAll(cluster.member(1), 1);
    }

    @Test
    @Tag("long")
    void newNodesWhoseIdsSortFirstFoundNoSecondDirectory() {
        prepare(3);
        Placement before = cluster.found(4, 5, 6);
        addToAll(cluster.member(4), 1);
        cluster.crash(4, 5, 6);
        cluster.want(1, 2, 3, 4, 5, 6);
        cluster.boot(1, 2, 3);
        awaitAdvice(1, "waits for an answer from [n4, n5, n6]");
        cluster.run(5_000);
        assertThat(cluster.node(1).storage().groups()).isEmpty();
        cluster.boot(4, 5, 6);
        Placement after = cluster.awaitSettled();
        assertThat(after.directory().identity()).isEqualTo(before.directory().identity());
        assertThat(identities(after)).isEqualTo(identities(before));
        addToAll(cluster.member(1), 2);
    }

    @Test
    @Tag("long")
    void aFounderThatIsGoneForGoodIsReplaced() {
        prepare(1);
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.equals(cluster.group(0)) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        cluster.until(() -> cluster.replicasOf(cluster.group(0))
                .anyMatch(replica -> replica.standing().phase() == Standing.Phase.FOUNDING));
        cluster.run(1_000);
        cluster.crash(3);
        cluster.simulation.network().unfilter();

        cluster.found(new int[] {1, 2, 4}, 4);

        addToAll(cluster.client(1), 1);
    }

    @Test
    @Tag("long")
    void aDiskMayBeLostAtAnyMomentOfTheFounding() {
        for (int millis = 400; millis < 6_000; millis += 400 * Seeds.stride()) {
            prepare(2, millis);
            cluster.want(1, 2, 3);
            cluster.boot(1, 2, 3);
            cluster.run(millis);
            cluster.wipe(1 + millis % 3);
            cluster.boot(1 + millis % 3);
            cluster.awaitSettled();
            addToAll(cluster.client(1), 1);
        }
    }

    @Test
    @Tag("long")
    void theListMayChangeAtAnyMomentOfTheFounding() {
        for (int millis = 300; millis < 5_000; millis += 400 * Seeds.stride()) {
            prepare(2, millis);
            cluster.want(3, 4, 5);
            cluster.boot(3, 4, 5);
            cluster.run(millis);
            cluster.want(1, 2, 3);
            cluster.boot(1, 2);
            cluster.awaitSettled();
            addToAll(cluster.client(1), 1);
            assertThat(cluster.replicasOf(cluster.group(-1))).hasSize(3);
        }
    }
}
