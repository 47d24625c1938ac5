// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.DefaultLockingTaskExecutor;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockingTaskExecutor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
class GuideTest {
    @Test
    void aJobIsNotRepeatedWithinItsLeastTimeAfterARestart(@TempDir Path directory) throws IOException {
        AtomicInteger runs = new AtomicInteger();
        PeerId self = PeerId.of("a");
        Map<PeerId, InetSocketAddress> peers =
                Map.of(self, RealGroup.freeAddresses().values().iterator().next());
        for (int start = 0; start < 2; start++) {
            try (Node node = Node.start(NettyTransport.bind(self, peers), RocksStorage.at(directory))) {
                runOnce(node, runs::incrementAndGet);
                assertThat(runs).hasValue(1);
            }
        }
    }

    private static void runOnce(Node node, Runnable report) throws IOException {
        // tag::plain[]
        Replica replica = node.replica("shedlock")
                .engine(Raft.engine())
                .stateMachine(new ShedLockMachine())
                .start();
        LockingTaskExecutor executor = new DefaultLockingTaskExecutor(new ConsensoLockProvider(replica));

        Duration atMost = Duration.ofMinutes(10);
        Duration atLeast = Duration.ofMinutes(1);
        executor.executeWithLock(report, new LockConfiguration(Instant.now(), "report", atMost, atLeast));
        // end::plain[]
    }
}
