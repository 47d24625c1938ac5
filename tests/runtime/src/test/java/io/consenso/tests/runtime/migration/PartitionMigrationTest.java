// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Health;
import io.consenso.ReadMode;
import io.consenso.partitions.Placement;
import io.consenso.runtime.Replica;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Upgrades the nodes of partitions one by one, while copies move. Each partition migrates when its own holders are new. */
@Tag("long")
class PartitionMigrationTest extends PartitionedTest {
    private static final int ROWS = 100;

    private final Set<Integer> upgraded = new HashSet<>();
    private final Map<Long, String> rows = new TreeMap<>();

    private static Build build(boolean isNew, Runnable beforeRow) {
        return new Build(isNew ? Set.of(2) : Set.of(), beforeRow, () -> {});
    }

    private void found(Duration rowTime, int... nodes) {
        prepare(4);
        cluster.settings = (number, builder) -> {
            boolean isNew = upgraded.contains(number);
            builder.options(cluster.options.version(isNew ? 2 : 1).build())
                    .stateMachine(_ ->
                            new HeapJobs(build(isNew, () -> cluster.node(number).takes(rowTime))));
        };
        cluster.found(nodes);
        write(nodes[0], LongStream.range(0, ROWS));
    }

    private void write(int via, LongStream ids) {
        StringBuilder command = new StringBuilder();
        ids.forEach(id -> {
            rows.put(id, "job" + id);
            command.append(id).append("=job").append(id).append('\n');
        });
        all().forEach(partition -> cluster.await(cluster.node(via)
                .call(() -> cluster.on(via).partition(partition).propose(Bytes.ofUtf8(command.toString())))));
    }

    private void upgrade(int node) {
        cluster.await(cluster.stop(node));
        cluster.run(10);
        upgraded.add(node);
        cluster.boot(node);
        cluster.until(() ->
                cluster.running().contains(node) && cluster.on(node).health().isReady());
    }

    private String state(int node, int partition) {
        return cluster.await(cluster.node(node)
                        .call(() -> cluster.on(node).partition(partition).query(Bytes.EMPTY, ReadMode.LOCAL)))
                .toUtf8();
    }

    private Stream<Replica> replicas() {
        return all().boxed().flatMap(partition -> cluster.replicasOf(cluster.group(partition)));
    }

    private void assertAllCopiesAreConverted() {
        Placement placement = cluster.awaitSettled();
        assertBalanced(placement);
        Map<Long, String> converted = new TreeMap<>(rows);
        converted.replaceAll((_, text) -> build(true, () -> {}).convert(text, 2));
        for (Placement.Partition partition : placement.partitions()) {
            for (int node : numbers(partition.holders())) {
                cluster.until(() -> state(node, partition.number()).startsWith("2 "));
                assertThat(state(node, partition.number())).isEqualTo("2 " + converted);
            }
        }
        assertThat(replicas()).allMatch(replica -> replica.divergences().isEmpty());
    }

    @Test
    void aCopyMovesInTheMiddleOfItsMigration() {
        found(Duration.ofMillis(100), 1, 2, 3);
        IntStream.of(1, 2, 3).forEach(this::upgrade);
        upgraded.add(4);
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        cluster.until(() -> cluster.running().contains(4)
                && cluster.on(4).replicas().values().stream()
                        .anyMatch(replica -> replica.migration().isPresent()));
        write(4, LongStream.of(ROWS));
        assertAllCopiesAreConverted();
    }

    @Test
    void aMoveToANodeWithTheOldBuildWaitsForItsUpgrade() {
        found(Duration.ofMillis(1), 1, 2, 3);
        IntStream.of(1, 2, 3).forEach(this::upgrade);
        all().forEach(partition -> cluster.until(() -> state(1, partition).startsWith("2 ")));
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        cluster.until(
                () -> replicas().anyMatch(replica -> replica.advice().orElse("").contains("n4 only supports")));
        cluster.run(10_000);
        assertThat(cluster.on(4).health()).isEqualTo(new Health(true, Optional.empty()));
        write(4, LongStream.of(ROWS));
        upgrade(4);
        assertAllCopiesAreConverted();
    }

    @Test
    void aNodeLeavesDuringARollingUpgrade() {
        found(Duration.ofMillis(20), 1, 2, 3, 4, 5);
        IntStream.of(1, 2, 3).forEach(this::upgrade);
        cluster.want(2, 3, 4, 5);
        cluster.run(1_500);
        write(2, LongStream.of(ROWS));
        upgrade(4);
        write(4, LongStream.of(ROWS + 1));
        upgrade(5);
        cluster.await(cluster.stop(1));
        assertAllCopiesAreConverted();
    }
}
