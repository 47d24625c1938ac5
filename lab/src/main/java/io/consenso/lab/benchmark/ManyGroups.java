// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import com.sun.management.OperatingSystemMXBean;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.NullUnmarked;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/**
 * Measures what many groups on the same three nodes cost: their throughput compared with one group, and the CPU time and
 * memory of idle groups. All nodes run in this process.
 */
@NullUnmarked // picocli fills the fields
@CommandLine.Command(
        name = "groups",
        description = "Measures what many groups on the same three nodes cost.",
        mixinStandardHelpOptions = true,
        sortOptions = false)
public final class ManyGroups implements Callable<Integer> {
    private static final Duration SLEEP_AFTER = Duration.ofSeconds(3);
    private static final Bytes COMMAND = Bytes.of(new byte[128]);

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private Protocol engine;

    @Option(names = "--groups", defaultValue = "1000", description = "How many groups; 1000 by default.")
    private int groups;

    @Option(names = "--in-flight", defaultValue = "1024", description = "Writes in flight in all groups together.")
    private int inFlight;

    @Option(names = "--seconds", defaultValue = "10", description = "How long each measurement takes.")
    private int seconds;

    private final List<Node> nodes = new ArrayList<>();
    private final List<Replica> replicas = new ArrayList<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ManyGroups())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        Path directory = Files.createTempDirectory("consenso-groups");
        try {
            startNodes(directory);
            measure();
        } finally {
            for (Node node : nodes) {
                node.close();
            }
            DirectoryTree.delete(directory);
        }
        return 0;
    }

    private void startNodes(Path directory) throws IOException {
        List<Integer> ports = LocalCluster.freePorts(3);
        Map<PeerId, InetSocketAddress> addresses = new LinkedHashMap<>();
        for (int port : ports) {
            addresses.put(
                    PeerId.of("n" + (addresses.size() + 1)),
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        }
        for (PeerId id : addresses.keySet()) {
            nodes.add(Node.start(NettyTransport.bind(id, addresses), RocksStorage.at(directory.resolve(id.value()))));
        }
    }

    private void measure() throws IOException, InterruptedException {
        List<Replica> single = startGroups(1);
        writesPerSecond(single);
        long one = writesPerSecond(single);
        System.out.printf("1 group:       %,8d writes/s%n", one);

        awaitSleep();
        long heapBefore = heap();
        long startedAt = System.nanoTime();
        List<Replica> leaders = startGroups(groups);
        System.out.printf("%,d groups started after %.1f s%n", groups, (System.nanoTime() - startedAt) / 1e9);
        writesPerSecond(leaders);
        long all = writesPerSecond(leaders);
        System.out.printf("%,d groups:  %,8d writes/s, %.2f of one group%n", groups, all, (double) all / one);

        awaitSleep();
        double cpu = cpuShare();
        System.out.printf(
                "%,d idle groups: %.1f %% of a core on each node, %.1f KiB of heap per replica, %d threads%n",
                groups,
                100 * cpu / nodes.size(),
                (heap() - heapBefore) / 1024.0 / groups / nodes.size(),
                ManagementFactory.getThreadMXBean().getThreadCount());
    }

    private static void awaitSleep() throws InterruptedException {
        Thread.sleep(SLEEP_AFTER.multipliedBy(4).toMillis());
    }

    /** Starts groups and returns their leaders. */
    private List<Replica> startGroups(int count) throws IOException, InterruptedException {
        int first = replicas.size();
        List<PeerId> voters = nodes.stream().map(Node::self).toList();
        for (int group = 0; group < count; group++) {
            for (Node node : nodes) {
                replicas.add(node.replica("group-" + first + "-" + group)
                        .voters(voters)
                        .engine(engine.engine(Protocol.ELECTION_TIMEOUT))
                        .stateMachine(new ConsensoSystem.Counter(new AtomicLong()))
                        .options(ReplicaOptions.defaults().toBuilder()
                                .sleepAfter(SLEEP_AFTER)
                                .build())
                        .start());
            }
        }
        List<Replica> started = replicas.subList(first, replicas.size());
        List<Replica> leaders = List.of();
        while (leaders.size() < count) {
            Thread.sleep(100);
            leaders = started.stream()
                    .filter(replica -> replica.status().role() == Role.LEADER)
                    .toList();
        }
        return leaders;
    }

    private long writesPerSecond(List<Replica> leaders) throws InterruptedException {
        AtomicLong completed = new AtomicLong();
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        for (int i = 0; i < Math.max(inFlight, leaders.size()); i++) {
            write(leaders.get(i % leaders.size()), completed, end);
        }
        Thread.sleep(Duration.ofSeconds(seconds).toMillis());
        return completed.get() / seconds;
    }

    /** Writes again when the last write has completed, until the end. */
    private static void write(Replica leader, AtomicLong completed, long endNanos) {
        if (System.nanoTime() < endNanos) {
            var unused = leader.propose(COMMAND).whenComplete((reply, failure) -> {
                if (failure == null) {
                    completed.incrementAndGet();
                }
                write(leader, completed, endNanos);
            });
        }
    }

    /** Returns how many cores this process uses on average. */
    private double cpuShare() throws InterruptedException {
        OperatingSystemMXBean system = (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();
        long cpu = system.getProcessCpuTime();
        long at = System.nanoTime();
        Thread.sleep(Duration.ofSeconds(seconds).toMillis());
        return (double) (system.getProcessCpuTime() - cpu) / (System.nanoTime() - at);
    }

    private static long heap() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
