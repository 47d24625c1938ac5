// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.CommandContext;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One replica halts while the copy of n3 moves to n4. Timers fire meanwhile, and a named consumer handles their events. */
@Tag("long")
class HaltDuringMoveTest extends PartitionedTest {
    private static final int TIMERS = 100;

    private final List<Long> handled = new ArrayList<>();
    private int broken;

    private void beginMove() {
        prepare(1);
        broken = 0;
        handled.clear();
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> new Tally() {
            @Override
            protected Long apply(Long command, CommandContext<Long, Long> context) {
                if (number == broken) {
                    throw new InternalError("bad memory");
                }
                return super.apply(command, context);
            }
        });
        cluster.afterStart = partitions ->
                partitions.partition(0).typed(Tally.SCHEMA).consume("mail", event -> handled.add(event.value()));
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller caller = cluster.member(1);
        LongStream.rangeClosed(1, TIMERS)
                .mapToObj(timer -> caller.call(0, group -> group.propose(-50 * timer)))
                .toList()
                .forEach(cluster::await);
        cluster.want(1, 2, 4);
        cluster.boot(4);
        cluster.runUntil(() -> cluster.replicasOf(cluster.group(0))
                .anyMatch(replica -> replica.status().membership().contains(n(4))));
    }

    private void halt(int node) {
        broken = node;
        cluster.runUntil(() -> !cluster.on(node).health().isLive());
        broken = 0;
    }

    private void assertEachTimerIsHandled() {
        cluster.awaitSettled();
        cluster.until(() -> handled.contains((long) TIMERS));
        assertThat(handled.stream().distinct())
                .isEqualTo(LongStream.rangeClosed(1, TIMERS).boxed().toList());
        addToAll(cluster.member(1), TIMERS + 1);
    }

    @Test
    void theLeavingCopyIsReplacedAndDeleted() {
        beginMove();
        halt(3);
        assertEachTimerIsHandled();
        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
    }

    @Test
    void aCopyThatStaysIsNamedAndContinuesAfterARestart() {
        for (int node : List.of(1, 2, 4)) {
            beginMove();
            halt(node);
            cluster.until(() -> handled.contains((long) TIMERS));
            awaitAdvice(1, "n" + node + ": " + cluster.group(0));
            cluster.crash(node);
            cluster.boot(node);
            assertEachTimerIsHandled();
        }
    }

    @Test
    void theNewCopyIsDeletedIfThePlanGoesBack() {
        beginMove();
        halt(4);
        cluster.want(1, 2, 3);
        assertEachTimerIsHandled();
        assertThat(cluster.deletions()).contains("n4 " + cluster.group(0));
    }
}
