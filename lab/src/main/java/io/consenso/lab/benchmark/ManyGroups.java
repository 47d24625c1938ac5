// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import com.sun.management.OperatingSystemMXBean;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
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
    private static final Duration SLEEP_AFTER = Duration.ofMillis(300);

    /** Groups start in steps of this size. Thousands of elections at the same time would overload a small machine. */
    private static final int GROUPS_PER_STEP = 500;

    private static final Bytes COMMAND = Bytes.of(new byte[128]);

    @Option(names = "--engine", defaultValue = "raft", description = "raft (default) or paxos.")
    private Protocol engine;

    @Option(names = "--groups", defaultValue = "1000", description = "How many groups write; 1000 by default.")
    private int groups;

    @Option(names = "--idle", defaultValue = "10000", description = "How many are idle at the end; 10000 by default.")
    private int idle;

    @Option(names = "--in-flight", defaultValue = "1024", description = "Writes in flight in all groups together.")
    private int inFlight;

    @Option(names = "--seconds", defaultValue = "10", description = "How long each measurement takes.")
    private int seconds;

    private List<Node> nodes;
    private final List<Replica> replicas = new ArrayList<>();

    public static void main(String[] args) {
        System.exit(new CommandLine(new ManyGroups())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(args));
    }

    @Override
    public Integer call() throws Exception {
        try (LocalNodes local = new LocalNodes(3)) {
            nodes = local.all();
            measure();
        }
        return 0;
    }

    private void measure() throws IOException, InterruptedException {
        List<Replica> single = startGroups(1);
        System.out.println("warm-up:      " + load(single));
        Result one = load(single);
        System.out.println("1 group:      " + one);

        awaitSleep();
        long heapBefore = heap();
        List<Replica> leaders = startGroups(groups);
        System.out.println("warm-up:      " + load(leaders));
        Result all = load(leaders);
        System.out.printf(
                "%,d groups: %s, %.2f of one group%n", groups, all, (double) all.perSecond() / one.perSecond());

        leaders.addAll(startGroups(idle - groups));
        int total = leaders.size();
        awaitSleep();
        double cpu = cpuShare();
        System.out.printf(
                "%,d idle groups: %.1f %% of a core on each node, %.1f KiB of heap per replica, %d threads%n",
                total,
                100 * cpu / nodes.size(),
                (heap() - heapBefore) / 1024.0 / total / nodes.size(),
                ManagementFactory.getThreadMXBean().getThreadCount());
        wake(leaders);
    }

    /** Writes once to each group, at the same time. */
    private static void wake(List<Replica> leaders) {
        long start = System.nanoTime();
        List<CompletableFuture<Boolean>> failures = leaders.stream()
                .map(leader -> leader.propose(COMMAND).handle((reply, failure) -> failure != null))
                .toList();
        long failed = failures.stream().filter(CompletableFuture::join).count();
        System.out.printf("one write to each: %.1f s, %d failed%n", (System.nanoTime() - start) / 1e9, failed);
    }

    private static void awaitSleep() throws InterruptedException {
        Thread.sleep(SLEEP_AFTER.plusSeconds(5).toMillis());
    }

    /** Starts groups and returns their leaders. */
    private List<Replica> startGroups(int count) throws IOException, InterruptedException {
        List<Replica> leaders = new ArrayList<>();
        while (leaders.size() < count) {
            leaders.addAll(startTogether(Math.min(GROUPS_PER_STEP, count - leaders.size())));
        }
        return leaders;
    }

    private List<Replica> startTogether(int count) throws IOException, InterruptedException {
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
        return LocalNodes.awaitLeaders(replicas.subList(first, replicas.size()), count);
    }

    private Result load(List<Replica> leaders) throws InterruptedException {
        List<Long> epochs = leaders.stream().map(ManyGroups::epoch).toList();
        Writes writes =
                new Writes(System.nanoTime() + Duration.ofSeconds(seconds).toNanos());
        for (int i = 0; i < Math.max(inFlight, leaders.size()); i++) {
            writes.repeat(leaders.get(i % leaders.size()));
        }
        Thread.sleep(Duration.ofSeconds(seconds).toMillis());
        long changed = IntStream.range(0, leaders.size())
                .filter(i -> epoch(leaders.get(i)) != epochs.get(i))
                .count();
        return new Result(writes.completed.get() / seconds, writes.failed.get(), changed);
    }

    private static long epoch(Replica replica) {
        return replica.status().epoch();
    }

    private record Result(long perSecond, long failed, long groupsWithElection) {
        @Override
        public String toString() {
            return "%,8d writes/s, %d failed, elections in %d groups".formatted(perSecond, failed, groupsWithElection);
        }
    }

    private static final class Writes {
        private final AtomicLong completed = new AtomicLong();
        private final AtomicLong failed = new AtomicLong();
        private final long endNanos;

        Writes(long endNanos) {
            this.endNanos = endNanos;
        }

        /** Writes again when the last write has completed, until the end. */
        void repeat(Replica leader) {
            if (System.nanoTime() < endNanos) {
                var unused = leader.propose(COMMAND).whenComplete((reply, failure) -> {
                    (failure == null ? completed : failed).incrementAndGet();
                    repeat(leader);
                });
            }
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
