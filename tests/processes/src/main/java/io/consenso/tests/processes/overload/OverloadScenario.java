// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.overload;

import static io.consenso.tests.processes.cluster.Checks.print;
import static io.consenso.tests.processes.cluster.Checks.require;
import static io.consenso.tests.processes.cluster.ProcessCluster.FOUNDERS;

import io.consenso.Bytes;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
import io.consenso.testkit.history.Operation.Kind;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scenario;
import io.consenso.tests.processes.load.Audit;
import io.consenso.tests.processes.load.Load;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/**
 * Three members with 256 MiB of heap and 1,024 file descriptors face 2,000 clients that write, read large answers and
 * never read, and some that flood them or stay silent. No member may halt, no election may happen, and each request of
 * a modest client must succeed. A follower that restarts must get through to the others.
 */
public final class OverloadScenario implements Scenario {
    private static final Duration LOAD_MIN = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long PAUSE_MILLIS_MAX = 30_000;

    /** With fewer commands, answers and refusals, the load would prove nothing. */
    private static final int EVENTS_MIN = 200;

    private static final List<String> FAULTS =
            List.of(OverloadedNode.HALTED, "OutOfMemoryError", "Too many open files");

    @Override
    public String name() {
        return "2,000 clients";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        try (var cluster = new ProcessCluster<LocalProcess>(data, TIMEOUT, Duration.ofMillis(50));
                NettyTransport transport = NettyTransport.client(
                        FOUNDERS.stream().map(cluster::address).toArray(String[]::new));
                Client modest = Client.open(transport, OverloadedNode.GROUP);
                Load load = new Load(cluster::await)) {
            FOUNDERS.forEach(id -> cluster.add(process(cluster, id, protocol)));
            cluster.start();
            new Run(cluster, modest, load).run();
        }
    }

    private static LocalProcess process(ProcessCluster<?> cluster, String id, Protocol protocol) {
        List<String> arguments =
                new ArrayList<>(List.of(id, protocol.word(), cluster.path(id).toString()));
        FOUNDERS.forEach(each -> arguments.add(Integer.toString(cluster.port(each))));
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"));
        command.addAll(ProcessCluster.java(OverloadedNode.class, arguments, "-XX:+ExitOnOutOfMemoryError"));
        return new LocalProcess(id, command, cluster.log(id));
    }

    /** The last status that a node has printed. */
    private record Report(Role role, long epoch, long appliedIndex) {
        static Report of(LocalProcess node) throws IOException {
            return node.logLines().stream()
                    .filter(line -> line.matches(OverloadedNode.STATUS + "\\w+ \\d+ \\d+"))
                    .reduce((_, later) -> later)
                    .map(line -> line.split(" ", -1))
                    .map(words ->
                            new Report(Role.valueOf(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3])))
                    .orElse(new Report(Role.FOLLOWER, 0, 0));
        }
    }

    private static final class Run {
        private final ProcessCluster<LocalProcess> cluster;
        private final List<LocalProcess> nodes;
        private final List<InetSocketAddress> addresses;
        private final Client modest;
        private final Load load;

        Run(ProcessCluster<LocalProcess> cluster, Client modest, Load load) {
            this.load = load;
            this.cluster = cluster;
            this.modest = modest;
            nodes = cluster.processes();
            addresses = FOUNDERS.stream()
                    .map(id -> new InetSocketAddress(InetAddress.getLoopbackAddress(), cluster.port(id)))
                    .toList();
        }

        void run() throws Exception {
            await("a leader", () -> leader().isPresent());
            load.start(1, Duration.ofMillis(50), _ -> _ -> useGroup());
            await("commands on all members", () -> hasApplied(nodes, 10));
            LocalProcess leader = leader().orElseThrow();
            long epoch = Report.of(leader).epoch();
            long began = System.nanoTime();
            try (Crowd crowd = crowd(addresses.get(nodes.indexOf(leader)))) {
                crowd.start();
                try {
                    long end = System.nanoTime() + LOAD_MIN.toNanos();
                    await("enough load", () -> System.nanoTime() - end > 0 && isEnough(crowd));
                    restart(nodes.get(nodes.indexOf(leader) == 0 ? 1 : 0), leader);
                } finally {
                    print("  the crowd: %s", crowd);
                }
            }
            long ended = System.nanoTime();
            load.stop();
            load.audit().requireLinearizable();
            long pause = load.audit().timings().longestPauseNanos(began, ended) / 1_000_000;
            print("  the modest client: %s, longest pause %d ms", load.audit().summary(), pause);
            require(pause <= PAUSE_MILLIS_MAX, "the modest client waited for " + pause + " ms");
            for (LocalProcess node : nodes) {
                require(Report.of(node).epoch() == epoch, node.id() + " has seen an election");
            }
            require(leader().equals(Optional.of(leader)), leader.id() + " does not lead any more");
            requireNoFault();
        }

        private Crowd crowd(InetSocketAddress leader) throws IOException {
            Crowd crowd = new Crowd();
            crowd.add(500, CrowdClient.Kind.WRITES, List.of(leader));
            crowd.add(750, CrowdClient.Kind.READS, addresses);
            crowd.add(750, CrowdClient.Kind.NEVER_READS, addresses);
            crowd.add(12, CrowdClient.Kind.FLOODS, addresses);
            crowd.add(300, CrowdClient.Kind.SILENT, addresses);
            return crowd;
        }

        private static boolean isEnough(Crowd crowd) {
            return crowd.count(Crowd.Event.WRITTEN) >= EVENTS_MIN
                    && crowd.count(Crowd.Event.ANSWERED) >= EVENTS_MIN
                    && crowd.count(Crowd.Event.REFUSED) >= EVENTS_MIN
                    && crowd.count(Crowd.Event.CLOSED_UNREAD) > 0;
        }

        private void restart(LocalProcess follower, LocalProcess leader) throws Exception {
            follower.kill();
            load.awaitNewWriteNanos();
            load.awaitMore(1); // so the query after that write is answered too
            follower.start();
            long goal = Math.max(
                    Report.of(leader).appliedIndex(), Report.of(follower).appliedIndex() + 10);
            await(follower.id() + " at index " + goal, () -> hasApplied(List.of(follower), goal));
        }

        /** The commands of the crowd add nothing to the sum. */
        private void useGroup() throws Exception {
            Audit audit = load.audit();
            long write = audit.begin(0, "sum", Kind.COMMAND);
            audit.answered(write, modest.propose(Bytes.ofLong(1)).get().toLong());
            long read = audit.begin(0, "sum", Kind.QUERY);
            audit.answered(read, modest.query(Bytes.EMPTY).get().toLong());
        }

        private Optional<LocalProcess> leader() throws IOException {
            for (LocalProcess node : nodes) {
                if (Report.of(node).role() == Role.LEADER) {
                    return Optional.of(node);
                }
            }
            return Optional.empty();
        }

        private static boolean hasApplied(List<LocalProcess> some, long index) throws IOException {
            for (LocalProcess node : some) {
                if (Report.of(node).appliedIndex() < index) {
                    return false;
                }
            }
            return true;
        }

        private void requireNoFault() throws IOException {
            for (LocalProcess node : nodes) {
                for (String line : node.logLines()) {
                    require(FAULTS.stream().noneMatch(line::contains), node.id() + " has logged: " + line);
                }
            }
            cluster.requireRunning();
        }

        private void await(String what, Callable<Boolean> condition) throws Exception {
            cluster.await(what, () -> {
                if (condition.call()) {
                    return true;
                }
                requireNoFault();
                load.requireNoFailure();
                return false;
            });
        }
    }
}
