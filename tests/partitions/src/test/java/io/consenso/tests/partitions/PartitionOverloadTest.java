// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.CommandContext;
import io.consenso.ConsensusException;
import io.consenso.ReadMode;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests more requests than one partition can answer. */
@Tag("slow")
class PartitionOverloadTest extends PartitionedTest {
    /** Requests per second. */
    private static final int CAPACITY = 10;

    private static final int PEAK_SECONDS = 40;

    private int successes;
    private int queryRuns;

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 10"})
    void excessCommandsAreRefusedAndNotApplied(boolean isClient, int factor) {
        PartitionedCluster.Caller caller = start(isClient);

        assertSurvivesPeak(caller, factor, () -> caller.add(0));
        assertThat(cluster.await(caller.read(0))).isEqualTo(1 + successes);
    }

    @ParameterizedTest
    @CsvSource({"false, 10, false", "false, 2, true", "true, 2, false"})
    void excessQueriesAreRefusedAndNotRun(boolean isClient, int factor, boolean isLocal) {
        PartitionedCluster.Caller caller = start(isClient);

        assertSurvivesPeak(caller, factor, () -> caller.read(0, isLocal ? ReadMode.LOCAL : ReadMode.LINEARIZABLE));
        assertThat(queryRuns - successes).isLessThan(queryRuns / 10);
    }

    private PartitionedCluster.Caller start(boolean isClient) {
        prepare(2);
        Duration cost = Duration.ofSeconds(1).dividedBy(CAPACITY);
        cluster.settings = (number, builder) -> builder.stateMachine(_ -> new Tally() {
            @Override
            protected Long apply(Long command, CommandContext<Long, Long> context) {
                cluster.node(number).takes(cost);
                return super.apply(command, context);
            }

            @Override
            protected Long answer(Bytes query) {
                queryRuns++;
                cluster.node(number).takes(cost);
                return super.answer(query);
            }
        });
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller caller = isClient ? cluster.client(1) : cluster.member(1);
        addToAll(caller, 1);
        return caller;
    }

    private void assertSurvivesPeak(
            PartitionedCluster.Caller caller, int factor, Supplier<CompletableFuture<Long>> request) {
        List<CompletableFuture<Long>> peak = new ArrayList<>();
        for (int second = 0; second < PEAK_SECONDS; second++) {
            CompletableFuture<Long> ofOtherPartition = caller.add(1);
            peak.addAll(offer(factor * CAPACITY, 1, request));
            assertThat(ofOtherPartition).isCompleted();
            assertThat(cluster.running()).allMatch(cluster::isReady);
        }
        assertThat(successes).isGreaterThanOrEqualTo(PEAK_SECONDS * CAPACITY * 9 / 10);

        offer(CAPACITY / 2, 10, request);
        offer(CAPACITY / 2, 5, request).forEach(cluster::await);
        assertThat(peak).allMatch(CompletableFuture::isDone);
        assertThat(peak.stream()
                        .filter(CompletableFuture::isCompletedExceptionally)
                        .map(reply -> reply.handle(
                                        (_, failure) -> failure.getClass().getName())
                                .join())
                        .distinct())
                .containsExactly(ConsensusException.Overloaded.class.getName());
    }

    private List<CompletableFuture<Long>> offer(int rate, int seconds, Supplier<CompletableFuture<Long>> request) {
        List<CompletableFuture<Long>> replies = new ArrayList<>();
        for (int i = 0; i < rate * seconds; i++) {
            replies.add(request.get());
            var _ = replies.get(i).thenRun(() -> successes++);
            cluster.run(1_000 / rate);
        }
        return replies;
    }
}
