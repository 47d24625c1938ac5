// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Nodes with real sockets and disks that run the partitions "orders", and the command line beside them. */
final class PartitionedNodes implements AutoCloseable {
    static final int COUNT = 4;
    private static final int KEYS = 40;
    private static final Duration LONG = Duration.ofMinutes(1);

    int copies = 3;
    Duration interval = Duration.ofMillis(100);
    UnaryOperator<Transport> wrapper = transport -> transport;
    EngineFactory<?> engine = Raft.engine();
    final ReplicaOptions.Builder options = ReplicaOptions.builder();
    Supplier<ReplicatedState> machine = Lines::new;
    int exitCode;

    private final Path directory;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<String, Running> running = new TreeMap<>();
    private volatile Map<PeerId, String> wanted = Map.of();

    private record Running(Node node, Partitions partitions) {}

    /** Keeps all commands, each on a line. */
    static final class Lines implements StateMachine {
        private String lines = "";

        @Override
        public Bytes apply(Command command) {
            lines += command.payload().toUtf8() + "\n";
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return Bytes.ofUtf8(lines);
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.ofUtf8(lines)::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            lines = Bytes.readFrom(in).toUtf8();
        }
    }

    PartitionedNodes(Path directory) throws IOException {
        this.directory = directory;
        while (ports.size() < 5) {
            ports.put(Character.toString('a' + ports.size()), FreePorts.next());
        }
    }

    String address(String id) {
        return "127.0.0.1:" + ports.get(id);
    }

    void want(String... ids) {
        wanted = Stream.of(ids).collect(Collectors.toMap(PeerId::of, this::address));
    }

    /** Starts these nodes as the wanted ones, and waits until all is in its place. */
    Placement found(String... ids) throws IOException {
        want(ids);
        start(ids);
        return awaitSettled();
    }

    /** Starts those that do not run. Each has a zone of its own. */
    void start(String... ids) throws IOException {
        for (String id : ids) {
            if (!running.containsKey(id)) {
                PeerId self = PeerId.of(id);
                Node node = Node.start(
                        wrapper.apply(NettyTransport.bind(self, Map.of(self, Addresses.parse(address(id))))),
                        RocksStorage.at(directory.resolve(id)));
                Partitions partitions = Partitions.builder("orders")
                        .partitions(COUNT)
                        .copies(copies)
                        .zone("zone-" + id)
                        .engine(engine)
                        .stateMachine(_ -> machine.get())
                        .options(
                                options.servesClients(true).requestTimeout(LONG).build())
                        .autopilot(AutopilotOptions.defaults().withInterval(interval))
                        .drainTimeout(Duration.ZERO)
                        .start(node, () -> wanted);
                running.put(id, new Running(node, partitions));
            }
        }
    }

    Partitions on(String id) {
        return Objects.requireNonNull(running.get(id)).partitions();
    }

    Placement placement() {
        return running.values().iterator().next().partitions().placement().join();
    }

    Placement awaitSettled() {
        until(() -> isSettled(placement())
                && running.values().stream()
                        .allMatch(each -> each.partitions().health().isReady()));
        return placement();
    }

    private boolean isSettled(Placement placement) {
        return placement.isSettled()
                && placement.nodes().stream()
                        .map(Placement.Member::id)
                        .collect(Collectors.toSet())
                        .equals(wanted.keySet());
    }

    static void until(BooleanSupplier condition) {
        long end = System.nanoTime() + LONG.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime() - end).isNegative();
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    void stop(String... ids) throws IOException {
        for (String id : ids) {
            Running process = running.remove(id);
            if (process != null) {
                process.partitions().close();
                process.node().close();
            }
        }
    }

    void wipe(String... ids) throws IOException {
        stop(ids);
        for (String id : ids) {
            DurableFiles.deleteTree(directory.resolve(id));
        }
    }

    private static List<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(number -> "key-" + number).toList();
    }

    void writeValues(String via) {
        keys().stream()
                .map(key -> on(via).of(key).propose(Bytes.ofUtf8(key)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    /** Checks that each key is in its partition, once. */
    void assertValues(String via) throws IOException {
        try (Transport transport = NettyTransport.client(address(via));
                PartitionClient client = PartitionClient.open(
                        transport, "orders", ClientOptions.defaults().withRequestTimeout(LONG))) {
            for (String key : keys()) {
                assertThat(client.of(key)
                                .query(Bytes.EMPTY, ReadMode.LINEARIZABLE)
                                .join()
                                .toUtf8()
                                .lines())
                        .containsOnlyOnce(key);
            }
        }
    }

    /** Runs a command, and returns all that it prints. {@code DIR} stands for the directory, {@code @a} for the address of a. */
    String run(String line) {
        String[] words = Stream.of(line.split(" ", -1))
                .map(word -> word.startsWith("@")
                        ? "--at=" + address(word.substring(1))
                        : word.replace("DIR", directory.toString()))
                .toArray(String[]::new);
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        exitCode = Consenso.commandLine(Map.of()).setOut(writer).setErr(writer).execute(words);
        return output.toString().replace(directory.toString(), "DIR");
    }

    String run(int expectedCode, String line) {
        String output = run(line);
        assertThat(exitCode).as("%s: %s", line, output).isEqualTo(expectedCode);
        return output;
    }

    /** Repeats the command until it has this exit code and prints all these texts. */
    String await(int expectedCode, String line, String... parts) {
        List<String> outputs = new ArrayList<>();
        try {
            until(() -> {
                outputs.add(0, run(line));
                return exitCode == expectedCode && Stream.of(parts).allMatch(outputs.getFirst()::contains);
            });
        } catch (AssertionError e) {
            throw new AssertionError(line + ": " + exitCode + "\n" + outputs.getFirst(), e);
        }
        return outputs.getFirst();
    }

    @Override
    public void close() throws IOException {
        stop(running.keySet().toArray(String[]::new));
    }
}
