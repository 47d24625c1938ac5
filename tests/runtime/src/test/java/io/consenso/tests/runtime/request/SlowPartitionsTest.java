// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.runtime.fixture.OperatorLog;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlowPartitionsTest extends PartitionedTest {
    @Test
    void theWarningsDoNotGrowWithThePartitions() {
        prepare(64);
        cluster.found(1, 2, 3);
        PartitionedCluster.Caller client = cluster.client(1);
        addToAll(client, 1);
        try (OperatorLog log = new OperatorLog()) {
            cluster.node(2).pause(Duration.ofMillis(600));
            cluster.node(3).pause(Duration.ofMillis(600));
            all().boxed()
                    .flatMap(partition -> Stream.of(client.add(partition), client.read(partition)))
                    .toList()
                    .forEach(cluster::await);
            List<String> lines =
                    log.take().stream().filter(line -> line.contains(" took ")).toList();
            for (String kind : List.of("client of orders", "n1: a command", "n1: a query")) {
                assertThat(lines.stream().filter(line -> line.contains(kind)).count())
                        .as("%s, of %s lines", kind, lines.size())
                        .isBetween(1L, 3L);
            }
        }
    }
}
