// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.partitions.Partitions;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.runtime.fixture.Tally;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class PartitionStandbyTest {
    private static final String REFUSAL = "partitions cannot have stand-bys";

    @Test
    void aFixedListFailsTheStartAndAFileCausesAdvice(@TempDir Path directory) throws IOException {
        String list = "a=127.0.0.1:" + FreePorts.next() + ",d=127.0.0.1:" + FreePorts.next() + "/standby";
        Partitions.Builder builder = Partitions.builder("orders")
                .partitions(1)
                .copies(1)
                .engine(Raft.engine())
                .stateMachine(_ -> new Tally());
        try (Node node =
                Node.start(NettyTransport.bind(PeerId.of("a"), list), RocksStorage.at(directory.resolve("a")))) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> builder.start(node, WantedMembers.of(list)))
                    .withMessageContaining(REFUSAL);

            Path file = Files.writeString(directory.resolve("members"), list);
            try (Partitions partitions = builder.start(node, WantedMembers.file(file))) {
                long endNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();
                while (!partitions.advice().orElse("").contains(REFUSAL) && System.nanoTime() - endNanos < 0) {
                    LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
                }
                assertThat(partitions.advice().orElse("")).contains(REFUSAL);
                assertThat(partitions.health().isReady()).isFalse();
            }
        }
    }
}
