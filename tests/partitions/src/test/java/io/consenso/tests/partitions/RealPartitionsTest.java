// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.SimpleStateMachine;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.tests.fixtures.RealGroup;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs partitions with real threads, sockets and disks. */
@Tag("process")
class RealPartitionsTest {
    private static final int COUNT = 4;
    private static final Schema<Long, Bytes, Long, Bytes> SCHEMA = Schema.of(Codec.LONG, Codec.LONG);

    private final Map<PeerId, InetSocketAddress> addresses = new TreeMap<>();
    private final Map<PeerId, Running> running = new TreeMap<>();
    private volatile Map<PeerId, String> wanted = Map.of();

    private record Running(Node node, Partitions partitions) {}

    private static final class Sum extends SimpleStateMachine<Long, Long> {
        private long sum;

        Sum() {
            super(SCHEMA);
        }

        @Override
        protected Long apply(Long amount) {
            sum += amount;
            return sum;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofLong(sum)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            sum = Bytes.readFrom(in).toLong();
        }
    }

    private String address(String id) {
        return "127.0.0.1:"
                + Objects.requireNonNull(addresses.get(PeerId.of(id))).getPort();
    }

    private void want(String... ids) {
        wanted = Stream.of(ids).collect(Collectors.toMap(PeerId::of, this::address));
    }

    private Partitions start(Path directory, String id) throws IOException {
        PeerId self = PeerId.of(id);
        Node node = Node.start(
                NettyTransport.bind(self, Map.of(self, Objects.requireNonNull(addresses.get(self)))),
                RocksStorage.at(directory.resolve(id)));
        Partitions partitions = Partitions.builder("orders")
                .partitions(COUNT)
                .engine(Raft.engine())
                .stateMachine(_ -> new Sum())
                .options(ReplicaOptions.builder()
                        .servesClients(true)
                        .requestTimeout(Duration.ofMinutes(1))
                        .build())
                .autopilot(AutopilotOptions.defaults().withInterval(Duration.ofMillis(50)))
                .drainTimeout(Duration.ofMinutes(1))
                .start(node, () -> wanted);
        running.put(self, new Running(node, partitions));
        return partitions;
    }

    private void stop(PeerId id) throws IOException {
        Running process = Objects.requireNonNull(running.remove(id));
        process.partitions().close();
        process.node().close();
    }

    @AfterEach
    void stopAll() throws IOException {
        for (PeerId id : List.copyOf(running.keySet())) {
            stop(id);
        }
    }

    private static void addToAll(PartitionCalls calls, long expected) {
        assertThat(IntStream.range(0, COUNT)
                        .mapToObj(partition ->
                                calls.partition(partition).typed(SCHEMA).propose(1L))
                        .toList())
                .allMatch(reply -> reply.join() == expected);
    }

    @Test
    @Tag("long")
    void aNodeReplacesAnotherAndRestarts(@TempDir Path directory) throws Exception {
        for (String id : List.of("a", "b", "c", "d")) {
            addresses.put(PeerId.of(id), FreePorts.nextAddress());
        }
        want("a", "b", "c");
        List<Partitions> founders = List.of(start(directory, "a"), start(directory, "b"), start(directory, "c"));
        for (int node = 0; node < founders.size(); node++) {
            addToAll(founders.get(node), node + 1);
        }
        try (Transport transport = NettyTransport.client(address("a"));
                PartitionClient client = PartitionClient.open(
                        transport, "orders", ClientOptions.defaults().withRequestTimeout(Duration.ofMinutes(1)))) {
            addToAll(client, 4);
            want("b", "c", "d");
            addToAll(start(directory, "d"), 5);
            stop(PeerId.of("a"));
            try (RocksStorage drained = RocksStorage.open(directory.resolve("a"), PeerId.of("a"))) {
                assertThat(drained.groups()).containsExactly("orders.node");
            }
            addToAll(client, 6);
            stop(PeerId.of("d"));
            Partitions again = start(directory, "d");
            // The stored copies run at once, but serve only when the other nodes have shown that they have no later
            // restore.
            assertThat(Objects.requireNonNull(running.get(PeerId.of("d")))
                            .node()
                            .groups()
                            .keySet())
                    .filteredOn(group -> group.endsWith("-of-" + COUNT))
                    .hasSize(COUNT);
            RealGroup.await(() -> again.replicas().size() == COUNT);
            addToAll(again, 7);
            assertThat(client.placement().get().partitions())
                    .allMatch(partition -> Set.copyOf(partition.holders()).equals(wanted.keySet()));
        }
    }
}
