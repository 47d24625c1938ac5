// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ReadMode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node returns with data that a restore has replaced. With one copy, it is a majority of the old history. */
@Tag("long")
class ReplacedCopyTest extends PartitionedTest {
    private int foundOneCopy() {
        prepare(1);
        cluster.settings = (number, builder) -> builder.copies(1);
        int holder = numbers(holders(cluster.found(1, 2, 3, 4)).get(0))[0];
        addToAll(cluster.member(1), 1);
        return holder;
    }

    @Test
    void afterARestoreOfEverythingItIsNotReady() {
        int former = foundOneCopy();
        byte[] backup = cluster.backup(0);
        cluster.crash(1, 2, 3, 4);
        cluster.restore(5, 0, backup);
        cluster.found(5, 6, 7);
        cluster.want(former, 5, 6, 7);
        cluster.boot(former);
        awaitAdvice(former, "leads another directory");
        cluster.run(2_000);
        assertThat(cluster.on(former).health().problem().orElse("")).contains("leads another directory");
    }

    /** Restores the partition on a new node, and lets the former holder return. */
    private void replace(int former, int successor, int... others) {
        byte[] backup = cluster.backup(0);
        cluster.crash(former);
        cluster.restore(successor, 0, backup);
        cluster.want(others);
        cluster.boot(successor);
        cluster.awaitSettled();
        cluster.want(
                IntStream.concat(IntStream.of(former), IntStream.of(others)).toArray());
        cluster.boot(former);
        awaitAdvice(former, "from another group or history");
        cluster.run(3_000);
    }

    @Test
    void itAcknowledgesNothingAlsoAfterARestartWithoutTheDirectory() {
        int first = foundOneCopy();
        int[] rest = IntStream.rangeClosed(1, 5).filter(node -> node != first).toArray();
        replace(first, 5, rest);
        addToAll(cluster.member(first), 2);
        assertThat(cluster.await(cluster.member(5).read(0, ReadMode.LOCAL))).isEqualTo(2);
        assertThat(cluster.on(first).replicas()).isEmpty();

        cluster.crash(first);
        replace(5, 6, IntStream.of(rest).map(node -> node == 5 ? 6 : node).toArray());
        assertThat(cluster.on(5).replicas()).isEmpty();
        cluster.crash(rest);
        cluster.boot(5);
        cluster.run(1_000);
        addToAll(cluster.member(5), 3);
        assertThat(cluster.await(cluster.member(6).read(0, ReadMode.LOCAL))).isEqualTo(3);
    }
}
