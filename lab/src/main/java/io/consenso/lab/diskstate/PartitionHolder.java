// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.diskstate;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.SimpleStateMachine;
import io.consenso.autopilot.WantedMembers;
import io.consenso.examples.LocalProcess;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** One process of {@link ManyPartitions}. It prints a line after each step, and writes only at its first start. */
final class PartitionHolder {
    static final String READY = "ready";
    static final String SETTLED = "settled";
    static final String WRITTEN = "written";

    private PartitionHolder() {}

    /** Takes the id, the members, the directory, the number of partitions, and the MiB of each. */
    public static void main(String[] args) throws IOException, InterruptedException {
        LocalProcess.exitWithParent();
        Path directory = Path.of(args[2]);
        boolean isFirstStart = !Files.exists(directory);
        int mebibytes = Integer.parseInt(args[4]);
        Node node = Node.start(
                NettyTransport.bind(PeerId.of(args[0]), Addresses.parsePeers(args[1])), RocksStorage.at(directory));
        Partitions partitions = Partitions.builder("rows")
                .partitions(Integer.parseInt(args[3]))
                .engine(Raft.engine())
                .stateMachine(_ -> mebibytes == 0 ? new Sum() : new Rows())
                .options(ReplicaOptions.builder()
                        .requestTimeout(Duration.ofMinutes(2))
                        .build())
                .start(node, WantedMembers.of(args[1]));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> close(partitions, node)));
        while (!partitions.health().isReady()) {
            Thread.sleep(500);
        }
        System.out.println(READY);
        if (isFirstStart) {
            while (!partitions.placement().thenApply(Placement::isSettled).join()) {
                Thread.sleep(500);
            }
            System.out.println(SETTLED);
            write(partitions, mebibytes, args[0].charAt(0) - 'a');
            System.out.println(WRITTEN);
        }
        TimeUnit.DAYS.sleep(1);
    }

    private static void write(Partitions partitions, int mebibytes, int third) {
        List<GroupCalls> own = IntStream.range(0, partitions.count())
                .filter(number -> number % 3 == third)
                .mapToObj(partitions::partition)
                .toList();
        if (mebibytes == 0) {
            ManyMachines.onAll(own, group -> group.propose(Bytes.ofLong(1)));
        } else {
            ManyMachines.fill(
                    own.stream().map(group -> group.typed(Rows.SCHEMA)).toList(), mebibytes);
            ManyMachines.onAll(List.copyOf(partitions.replicas().values()), Replica::checkpoint);
        }
    }

    private static void close(Partitions partitions, Node node) {
        partitions.close();
        try {
            node.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Sum extends SimpleStateMachine<Long, Long> {
        private long sum;

        Sum() {
            super(Codec.LONG, Codec.LONG);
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
}
