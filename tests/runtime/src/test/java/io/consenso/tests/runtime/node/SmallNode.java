// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.TypedStateMachine;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A process with 256 partitions and default options. The first node sends random commands, which become events and rows.
 * Some consumers fail until it has been restarted, and must then get all their events.
 */
final class SmallNode {
    private static final int COUNT = 256;
    private static final int STALLED = 8;
    private static final int ROUNDS = 32;
    private static final int COMMAND_BYTES = 64 << 10;
    private static final int EVENT_BYTES = 4 << 10;
    private static final Schema<Bytes, Bytes, Long, Bytes> SCHEMA =
            Schema.of(Codec.BYTES, Codec.LONG).withEvents(Codec.BYTES);

    private SmallNode() {}

    /** Takes the volume, a file that marks the restart, the kind of state, the engine, its number, and all ports. */
    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            System.out.println("failed: " + failure);
            Runtime.getRuntime().halt(1);
        });
        Path volume = Path.of(args[0]);
        Path restarted = Path.of(args[1]);
        int number = Integer.parseInt(args[4]);
        Map<PeerId, String> wanted = new TreeMap<>();
        for (int i = 5; i < args.length; i++) {
            wanted.put(PeerId.of("n" + (i - 5)), "127.0.0.1:" + args[i]);
        }
        PeerId self = PeerId.of("n" + number);
        Node node = Node.start(
                NettyTransport.bind(
                        self,
                        Map.of(
                                self,
                                new InetSocketAddress(
                                        InetAddress.getLoopbackAddress(), Integer.parseInt(args[5 + number])))),
                RocksStorage.at(volume.resolve("data")));
        Partitions orders = Partitions.builder("orders")
                .partitions(COUNT)
                .copies(wanted.size())
                .engine(Protocol.valueOf(args[3]).engine(Duration.ofSeconds(1)))
                // The machine of a test may be busy.
                .options(ReplicaOptions.builder()
                        .requestTimeout(Duration.ofMinutes(3))
                        .build())
                .stateMachine(_ -> args[2].equals("heap") ? new InHeap() : new OnDisk())
                .start(node, () -> wanted);
        for (int partition = 0; partition < COUNT; partition++) {
            boolean stalls = partition < STALLED;
            orders.partition(partition).consume("outbox", _ -> {
                if (stalls && Files.notExists(restarted)) {
                    throw new IOException("the broker is down");
                }
            });
        }
        while (number > 0 || !orders.health().isReady() || orders.replicas().size() < COUNT) {
            Thread.sleep(200);
        }
        report("ready", volume);
        if (Files.notExists(restarted)) {
            send(orders, 0, ROUNDS - 8);
            CompletableFuture.allOf(orders.replicas().values().stream()
                            .map(Replica::checkpoint)
                            .toArray(CompletableFuture<?>[]::new))
                    .join();
            report("snapshots", volume);
            send(orders, ROUNDS - 8, ROUNDS);
            report("loaded", volume);
            Files.createFile(restarted);
        } else {
            send(orders, ROUNDS, ROUNDS + 4);
            // A consumer that has lost events would wait for good.
            while (orders.replicas().values().stream()
                    .anyMatch(replica -> ReplicaFigures.of(replica).read(Metric.CONSUMER_LAG) > 0)) {
                Thread.sleep(200);
            }
            report("consumed", volume);
        }
        Runtime.getRuntime().halt(0);
    }

    private static void send(Partitions orders, int from, int until) {
        var random = new SplittableRandom(from);
        for (int round = from; round < until; round++) {
            List<CompletableFuture<Long>> replies = new ArrayList<>();
            for (int partition = 0; partition < COUNT; partition++) {
                byte[] command = new byte[COMMAND_BYTES];
                random.nextBytes(command);
                replies.add(orders.partition(partition).typed(SCHEMA).propose(Bytes.wrap(command)));
            }
            for (CompletableFuture<Long> reply : replies) {
                assertThat(reply.join()).isEqualTo(round + 1);
            }
        }
    }

    private static void report(String stage, Path volume) {
        System.gc();
        long heap = Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
        long disk = volume.toFile().getTotalSpace() - volume.toFile().getFreeSpace();
        System.out.println("stage " + stage + ": heap " + (heap >> 20) + " MiB, disk " + (disk >> 20) + " MiB");
    }

    private static void emit(Bytes command, CommandContext<Bytes, Bytes> context) {
        for (int at = 0; at < command.length(); at += EVENT_BYTES) {
            context.emit(command.slice(at, at + EVENT_BYTES));
        }
    }

    private static final class InHeap extends TypedStateMachine<Bytes, Bytes, Long, Bytes> {
        private long count;

        InHeap() {
            super(SCHEMA);
        }

        @Override
        protected Long apply(Bytes command, CommandContext<Bytes, Bytes> context) {
            SmallNode.emit(command, context);
            return ++count;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(count)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            count = Bytes.readFrom(in).toLong();
        }
    }

    private static final class OnDisk extends RocksStateMachine<Bytes, Bytes, Long, Bytes> {
        private static final Table<String, Bytes> ROWS = Table.of("rows", Codec.UTF8, Codec.BYTES);

        OnDisk() {
            super(SCHEMA, ROWS);
        }

        @Override
        protected Long apply(Bytes command, Tables tables, CommandContext<Bytes, Bytes> context) {
            SmallNode.emit(command, context);
            long count = tables.get(ROWS, "count").map(Bytes::toLong).orElse(0L) + 1;
            tables.put(ROWS, "count", Bytes.ofLong(count));
            tables.put(ROWS, "last", command);
            return count;
        }
    }
}
