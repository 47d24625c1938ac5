// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import io.consenso.Bytes;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.LocalProcess;
import io.consenso.examples.Protocol;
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
import java.util.concurrent.TimeUnit;

/**
 * Three members with 256 MiB of heap and 1,024 file descriptors face 2,000 clients that write, read large answers and
 * never read, and some that flood them or stay silent. No member may halt, no election may happen, and each request of
 * a modest client must succeed. A follower that restarts must get through to the others.
 */
final class CrowdScenario implements Smoke.Scenario {
    private static final Duration LOAD_MIN = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final long PAUSE_MILLIS_MAX = 5_000;

    /** With fewer commands, answers and refusals, the load would prove nothing. */
    private static final int EVENTS_MIN = 200;

    private static final List<String> FAULTS = List.of(CrowdedNode.HALTED, "OutOfMemoryError", "Too many open files");

    @Override
    public String name() {
        return "2,000 clients";
    }

    @Override
    public void run(Path launcher, Protocol protocol, Path data) throws Exception {
        List<Integer> ports = LocalCluster.freePorts(CrowdedNode.IDS.size());
        List<LocalProcess> nodes = CrowdedNode.IDS.stream()
                .map(id -> process(id, protocol, data, ports))
                .toList();
        String[] addresses = ports.stream().map(port -> "127.0.0.1:" + port).toArray(String[]::new);
        try (LocalCluster<LocalProcess> cluster = new LocalCluster<>(nodes);
                NettyTransport transport = NettyTransport.client(addresses);
                Client modest = Client.open(transport, CrowdedNode.GROUP)) {
            cluster.start();
            new Run(nodes, ports, modest).run();
        }
    }

    private static LocalProcess process(String id, Protocol protocol, Path data, List<Integer> ports) {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"));
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of(SmokeCluster.JAVA_OPTIONS.split(" ", -1)));
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(
                CrowdedNode.class.getName(),
                id,
                protocol.word(),
                data.resolve(id).toString()));
        ports.forEach(port -> command.add(port.toString()));
        return new LocalProcess(id, command, data.resolve(id + ".log"));
    }

    /** The last status that a node has printed. */
    private record Report(Role role, long epoch, long appliedIndex) {
        static Report of(LocalProcess node) throws IOException {
            return node.logLines().stream()
                    .filter(line -> line.matches(CrowdedNode.STATUS + "\\w+ \\d+ \\d+"))
                    .reduce((earlier, later) -> later)
                    .map(line -> line.split(" ", -1))
                    .map(words ->
                            new Report(Role.valueOf(words[1]), Long.parseLong(words[2]), Long.parseLong(words[3])))
                    .orElse(new Report(Role.FOLLOWER, 0, 0));
        }
    }

    private static final class Run {
        private final List<LocalProcess> nodes;
        private final List<InetSocketAddress> addresses;
        private final Client modest;
        private final Pauses pauses = new Pauses();
        private long sum;

        Run(List<LocalProcess> nodes, List<Integer> ports, Client modest) {
            this.nodes = nodes;
            this.modest = modest;
            addresses = ports.stream()
                    .map(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                    .toList();
        }

        void run() throws Exception {
            await("a leader", () -> leader().isPresent(), this::pause);
            await("commands on all members", () -> hasApplied(nodes, 10), this::useGroup);
            LocalProcess leader = leader().orElseThrow();
            long epoch = Report.of(leader).epoch();
            try (Crowd crowd = crowd(addresses.get(nodes.indexOf(leader)))) {
                pauses.takeMillis();
                crowd.start();
                try {
                    long end = System.nanoTime() + LOAD_MIN.toNanos();
                    await("enough load", () -> System.nanoTime() - end > 0 && isEnough(crowd), this::useGroup);
                    restart(nodes.get(nodes.indexOf(leader) == 0 ? 1 : 0), leader);
                } finally {
                    Smoke.print("  the crowd: %s", crowd);
                }
            }
            long pause = pauses.takeMillis();
            Smoke.print("  the modest client: %,d commands and queries each, longest pause %d ms", sum, pause);
            Smoke.require(pause <= PAUSE_MILLIS_MAX, "the modest client waited for " + pause + " ms");
            for (LocalProcess node : nodes) {
                Smoke.require(Report.of(node).epoch() == epoch, node.id() + " has seen an election");
            }
            Smoke.require(leader().equals(Optional.of(leader)), leader.id() + " does not lead any more");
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
            useGroup();
            follower.start();
            long goal = Math.max(
                    Report.of(leader).appliedIndex(), Report.of(follower).appliedIndex() + 10);
            await(follower.id() + " at index " + goal, () -> hasApplied(List.of(follower), goal), this::useGroup);
        }

        /** The commands of the crowd add nothing to the sum. */
        private void useGroup() throws Exception {
            long replied = modest.propose(Bytes.ofLong(1)).get().toLong();
            pauses.acknowledged();
            long read = modest.query(Bytes.EMPTY).get().toLong();
            pauses.acknowledged();
            sum++;
            Smoke.require(replied == sum && read == sum, "the sum is " + sum + ", not " + replied + " and " + read);
            pause();
        }

        private void pause() throws InterruptedException {
            TimeUnit.MILLISECONDS.sleep(50);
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
                    Smoke.require(FAULTS.stream().noneMatch(line::contains), node.id() + " has logged: " + line);
                }
                Smoke.require(node.isRunning(), node.id() + " has ended");
            }
        }

        private interface Step {
            void run() throws Exception;
        }

        private void await(String what, Callable<Boolean> condition, Step meanwhile) throws Exception {
            long giveUp = System.nanoTime() + TIMEOUT.toNanos();
            while (!condition.call()) {
                requireNoFault();
                Smoke.require(
                        System.nanoTime() - giveUp < 0,
                        "after " + TIMEOUT.toSeconds() + " s still waiting for " + what);
                meanwhile.run();
            }
        }
    }
}
