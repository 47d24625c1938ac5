// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.service;

import static io.consenso.tests.fixtures.RealGroup.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.examples.LocalProcess;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.transport.netty.NettyTransport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a replica notices the waits for a really slow disk, and what an operator then sees. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
class SlowDiskTest {
    private static final int ROWS = 8_000;

    /** The rows take eight times the memory. */
    static final class Pages extends RocksStateMachine<Long, Bytes, Long, Bytes> {
        private static final Table<Long, String> PAGES = Table.of("pages", Long.class, Codec.UTF8);

        private final AtomicLong hints = new AtomicLong();
        private volatile boolean namesRows;

        Pages() {
            super(Schema.of(Codec.LONG, Codec.LONG), PAGES);
        }

        @Override
        protected Long apply(Long id, Tables tables, CommandContext<Long, Bytes> context) {
            if (id >= 0 && tables.get(PAGES, id).isEmpty()) {
                tables.put(PAGES, id, "x".repeat(4_096));
            }
            return id;
        }

        @Override
        protected void prefetch(Long id, TablePrefetcher rows) {
            hints.incrementAndGet();
            if (namesRows) {
                rows.get(PAGES, id);
            }
        }

        @Override
        protected long memoryBytes() {
            return 4 << 20;
        }
    }

    @Test
    void slowReadsTurnPrefetchingOnAndAppearInTheStatusUntilAHintNamesTheRows(@TempDir Path directory)
            throws Exception {
        SlowDisk disk = SlowDisk.build(directory);
        var command = new ProcessBuilder(LocalProcess.java(
                SlowDiskTest.class, List.of(directory.resolve("data").toString())));

        String output = disk.during(true, () -> {
            Process process = disk.attach(command).redirectErrorStream(true).start();
            try {
                return new String(process.getInputStream().readAllBytes(), UTF_8);
            } finally {
                process.destroyForcibly().waitFor();
            }
        });

        assertThat(output)
                .contains("advice: commands wait for reads", "RocksStateMachine.prefetch", "stateMemoryBytes")
                .contains("all is well");
    }

    /** Runs on the slow disk. Each wait fails after a while. */
    public static void main(String[] args) throws Exception {
        var pages = new Pages();
        var transport = NettyTransport.bind(
                PeerId.of("a"), "a=127.0.0.1:" + Setup.freePorts().getFirst());
        try (Node node = Node.start(transport, RocksStorage.at(Path.of(args[0])))) {
            Replica replica = node.replica("pages")
                    .engine(Raft.engine())
                    .stateMachine(pages)
                    .start();
            replica.awaitReady(Duration.ofMinutes(1));
            for (long first = 0; first < ROWS; first += 100) {
                propose(replica, LongStream.range(first, first + 100));
            }
            replica.checkpoint().get();
            var random = new Random(1);

            await(() -> propose(replica, random.longs(200, 0, ROWS))
                    && replica.advice().isPresent()
                    && waitShare(replica) >= 0.5);
            System.out.println("advice: " + replica.advice().orElse(""));
            assertThat(pages.hints).hasPositiveValue();

            pages.namesRows = true;
            await(() -> propose(replica, random.longs(200, 0, ROWS))
                    && replica.advice().isEmpty()
                    && waitShare(replica) < 0.5);

            // Commands that read nothing end the prefetching.
            await(() -> {
                long before = pages.hints.get();
                return propose(replica, LongStream.range(-200, 0)) && pages.hints.get() == before;
            });
        }
        System.out.println("all is well");
    }

    private static double waitShare(Replica replica) {
        return ReplicaFigures.of(replica).read(Metric.APPLY_READ_WAIT);
    }

    private static boolean propose(Replica replica, LongStream ids) {
        CompletableFuture.allOf(
                        ids.mapToObj(id -> replica.propose(Bytes.ofLong(id))).toArray(CompletableFuture[]::new))
                .join();
        return true;
    }
}
