// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.testkit.replay.LogReplay;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PartitionReplayTest extends EngineTest {
    @Test
    void eachPartitionHasItsOwnHistory(@TempDir Path archive) throws IOException {
        try (var cluster = new PartitionedCluster(1, engine(), 2)) {
            cluster.options = cluster.options.archive(archive.toString());
            cluster.settings = (_, builder) -> builder.stateMachine(_ -> new Stock());
            cluster.found(1, 2, 3);
            var replies = IntStream.range(0, 2)
                    .mapToObj(i -> cluster.node(1)
                            .call(() -> cluster.on(1)
                                    .partition(i)
                                    .typed(Stock.SCHEMA)
                                    .propose("add a " + i)))
                    .toList();
            cluster.simulation.run(Duration.ofSeconds(10));
            assertThat(replies).allMatch(CompletableFuture::isDone);
        }
        for (int i = 0; i < 2; i++) {
            try (var replay = LogReplay.ofArchive(archive.toString(), "orders." + i + "-of-2")
                    .start(Stock.SCHEMA, new Stock())) {
                assertThat(replay.steps().flatMap(step -> step.command().stream()))
                        .containsExactly("add a " + i);
                assertThat(replay.compareWithSeals().difference()).isEmpty();
            }
        }
    }
}
