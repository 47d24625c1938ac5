// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.smoke;

import io.consenso.examples.DirectoryTree;
import io.consenso.examples.HostPort;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.lab.Scripts;
import io.consenso.lab.process.HostsFile;
import io.consenso.lab.process.SlowLink;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** Three nodes on free ports of this machine. */
final class SmokeCluster implements AutoCloseable {
    /** Stands for the id of each node in a flag. */
    static final String ID = "{id}";

    private static final List<String> IDS = List.of("a", "b", "c");
    private static final String LOOPBACK = "127.0.0.1";

    /** The processes live for seconds, so the optimizing compiler would only take CPU time. */
    static final String JAVA_OPTIONS = "-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC";

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final LocalCluster<NodeProcess> cluster;

    /** The nodes that are members of the group. */
    private final List<NodeProcess> members;

    /** The processes that were started after the others. */
    private final List<NodeProcess> added = new ArrayList<>();

    private final String peers;
    private final List<String> launcher;
    private final List<String> flags;
    private final Path data;
    private final Map<String, SlowLink> links;
    private final Map<String, HostsFile> hosts;

    SmokeCluster(Path launcher, Protocol protocol, Path data, List<String> flags) throws IOException {
        this(words(launcher), protocol, data, flags, LocalCluster.freePorts(2 * IDS.size()), Map.of(), Map.of());
    }

    /**
     * Creates a cluster whose nodes can run several builds.
     *
     * @param launcher the command that starts a node, without its options
     */
    static SmokeCluster withBuilds(List<String> launcher, Protocol protocol, Path data, List<String> flags)
            throws IOException {
        List<Integer> ports = LocalCluster.freePorts(2 * IDS.size());
        return new SmokeCluster(launcher, protocol, data, flags, ports, Map.of(), Map.of());
    }

    /** Creates a cluster whose last node is connected to the others by a link with this rate. */
    static SmokeCluster withSlowLink(
            Path launcher, Protocol protocol, Path data, List<String> flags, long bytesPerSecond) throws IOException {
        List<Integer> ports = LocalCluster.freePorts(2 * IDS.size());
        // The node with the smaller id connects, so all connections of the last one go through the port that the others
        // know.
        SlowLink link = new SlowLink(ports.get(IDS.size() - 1), bytesPerSecond);
        Map<String, SlowLink> links = Map.of(IDS.get(IDS.size() - 1), link);
        return new SmokeCluster(words(launcher), protocol, data, flags, ports, links, Map.of());
    }

    /**
     * Creates a cluster whose nodes use host names, and whose connections can be cut.
     *
     * @param launcher the command that starts a node, without its options
     */
    static SmokeCluster withHostNames(List<String> launcher, Protocol protocol, Path data, List<String> flags)
            throws IOException {
        List<Integer> ports = LocalCluster.freePorts(2 * IDS.size());
        Map<String, SlowLink> links = new HashMap<>();
        Map<String, HostsFile> hosts = new HashMap<>();
        String names =
                IDS.stream().map(id -> LOOPBACK + " " + hostName(id) + "\n").collect(Collectors.joining());
        for (int i = 0; i < IDS.size(); i++) {
            String id = IDS.get(i);
            links.put(id, new SlowLink(ports.get(i), Long.MAX_VALUE));
            hosts.put(id, new HostsFile(data.resolve(id + ".hosts"), names));
        }
        return new SmokeCluster(launcher, protocol, data, flags, ports, links, hosts);
    }

    private SmokeCluster(
            List<String> launcher,
            Protocol protocol,
            Path data,
            List<String> flags,
            List<Integer> ports,
            Map<String, SlowLink> links,
            Map<String, HostsFile> hosts) {
        this.launcher = launcher;
        this.data = data;
        this.links = links;
        this.hosts = hosts;
        List<String> addresses = new ArrayList<>();
        for (int i = 0; i < IDS.size(); i++) {
            String id = IDS.get(i);
            SlowLink link = links.get(id);
            String host = hosts.containsKey(id) ? hostName(id) : LOOPBACK;
            addresses.add(id + "=" + host + ":" + (link == null ? ports.get(i) : link.port()));
        }
        peers = String.join(",", addresses);
        this.flags = new ArrayList<>(List.of("--engine", protocol.word()));
        this.flags.addAll(flags);
        List<NodeProcess> nodes = new ArrayList<>();
        for (int i = 0; i < IDS.size(); i++) {
            String id = IDS.get(i);
            nodes.add(process(id, data.resolve(id + ".log"), ports.get(i), ports.get(IDS.size() + i), peers));
        }
        cluster = new LocalCluster<>(nodes);
        members = new CopyOnWriteArrayList<>(nodes);
    }

    private static List<String> words(Path launcher) {
        return List.of(launcher.toString(), "node");
    }

    private static String hostName(String id) {
        return id + ".smoke";
    }

    private NodeProcess process(String id, Path log, int listen, int resp, String... startedWith) {
        HostsFile names = hosts.get(id);
        String options = names == null ? JAVA_OPTIONS : JAVA_OPTIONS + " " + names.javaOptions();
        List<String> command = new ArrayList<>(List.of("env", "JAVA_OPTS=" + options));
        command.addAll(launcher);
        command.addAll(List.of("--id", id, "--data", data.resolve(id).toString()));
        command.addAll(List.of("--listen", LOOPBACK + ":" + listen, "--resp", LOOPBACK + ":" + resp));
        command.add("--peers");
        command.addAll(List.of(startedWith));
        flags.forEach(flag -> command.add(flag.replace(ID, id)));
        return new NodeProcess(id, command, log, resp);
    }

    /** Returns where the first node listens for its peers. */
    String firstAddress() {
        return HostPort.show(HostPort.parsePeers(peers).values().iterator().next());
    }

    /** Returns the hosts file of the node. Use this only {@linkplain #withHostNames with host names}. */
    HostsFile hostsFile(NodeProcess node) {
        return Objects.requireNonNull(hosts.get(node.id()));
    }

    /** Returns a second process with the id and the directory of this node, but other ports. */
    NodeProcess secondProcess(NodeProcess node) throws IOException {
        List<Integer> ports = LocalCluster.freePorts(2);
        return process(node.id(), data.resolve(node.id() + "-second.log"), ports.get(0), ports.get(1), peers);
    }

    /** Starts a node that waits to join the group. */
    NewNode startNew(String id) throws IOException {
        return startNew(id, LocalCluster.freePorts(1).get(0));
    }

    private NewNode startNew(String id, int resp) throws IOException {
        int listen = LocalCluster.freePorts(1).get(0);
        String address = LOOPBACK + ":" + listen;
        NodeProcess node = process(id, data.resolve(id + ".log"), listen, resp, id + "=" + address, "--join");
        added.add(node);
        node.start();
        return new NewNode(node, address);
    }

    /** A node that was not started with the others, and the address that they must learn. */
    record NewNode(NodeProcess node, String address) {}

    /** Adds the node to the group, or changes its address if it is a member. */
    void add(NewNode joining) throws InterruptedException {
        administer("ADDMEMBER", joining.node().id(), joining.address());
        members.add(joining.node());
    }

    /** Removes the node from the group and stops its process. */
    void remove(NodeProcess removed) throws InterruptedException {
        administer("REMOVEMEMBER", removed.id());
        members.remove(removed);
        removed.stop();
    }

    /** Restarts a node that has joined the group. Its new process has another address, but the same data. */
    void move(NodeProcess node) throws IOException, InterruptedException {
        members.remove(node);
        node.stop();
        NewNode moved = startNew(node.id(), node.port());
        add(moved);
        // The next node may stop only when this one votes again.
        awaitCaughtUp(moved.node());
    }

    /** Restarts the node with an empty directory and the same options. Returns when it takes part again. */
    void wipe(NodeProcess node) throws IOException, InterruptedException {
        node.stop();
        DirectoryTree.delete(data.resolve(node.id()));
        node.start();
        administer("REPLACEDISK", node.id());
    }

    /** Stops all nodes, deletes the data of the others, and continues the group with this one. */
    void recover(Path kv, NodeProcess survivor) throws IOException, InterruptedException {
        stop();
        for (NodeProcess lost : List.copyOf(members)) {
            if (!lost.equals(survivor)) {
                members.remove(lost);
                DirectoryTree.delete(data.resolve(lost.id()));
            }
        }
        Scripts.run(
                kv,
                "recover",
                "--yes",
                "--id=" + survivor.id(),
                "--peers=" + peers,
                "--data=" + data.resolve(survivor.id()),
                flags.get(0),
                flags.get(1));
        survivor.start();
    }

    /** Makes the node the leader. */
    void transferTo(NodeProcess node) throws InterruptedException {
        administer("TRANSFER", node.id());
        await(node.id() + " as the leader", () -> leader().equals(Optional.of(node)));
    }

    private void administer(String command, String... words) throws InterruptedException {
        await(command + " " + List.of(words), () -> {
            try (Jedis leader = leader().orElseThrow().connect()) {
                leader.sendCommand(() -> command.getBytes(StandardCharsets.UTF_8), words);
                return true;
            } catch (NoSuchElementException | JedisException e) {
                // The leader has changed.
                return false;
            }
        });
    }

    /** Closes all connections between the nodes. They may connect again immediately. */
    void cutConnections() throws IOException {
        for (SlowLink link : links.values()) {
            link.cut();
        }
    }

    /** Returns the members of the group. */
    List<NodeProcess> nodes() {
        return members;
    }

    void start() throws IOException, InterruptedException {
        cluster.start();
        awaitLeader();
    }

    /** Returns the leader. If two nodes report this role, returns the one with the higher epoch. */
    Optional<NodeProcess> leader() {
        return nodes().stream()
                .filter(NodeProcess::isRunning)
                .filter(node -> "leader".equals(node.info().get("role")))
                .max(Comparator.comparingLong(node -> node.number("epoch")));
    }

    NodeProcess awaitLeader() throws InterruptedException {
        await("a leader", () -> leader().isPresent());
        return leader().orElseGet(() -> nodes().get(0));
    }

    /** Waits until the node has applied all entries that are committed now. */
    void awaitCaughtUp(NodeProcess node) throws InterruptedException {
        long goal = nodes().stream()
                .mapToLong(each -> each.number("commit_index"))
                .max()
                .orElse(0);
        await(node.id() + " at index " + goal, () -> node.number("applied_index") >= goal);
    }

    /** Waits until all nodes report the same digest at the same index, and returns it. */
    String awaitSameDigest() throws InterruptedException {
        await(
                "the same digest everywhere",
                () -> digests().distinct().count() == 1 && digests().allMatch(d -> d.contains("@")));
        return digests().findFirst().orElse("");
    }

    private java.util.stream.Stream<String> digests() {
        return nodes().stream().map(node -> node.info().getOrDefault("state_digest", "unavailable"));
    }

    void await(String what, BooleanSupplier condition) throws InterruptedException {
        long giveUp = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > giveUp) {
                StringBuilder seen = new StringBuilder();
                nodes().forEach(node ->
                        seen.append("\n  ").append(node.id()).append(' ').append(node.info()));
                throw new IllegalStateException(
                        "after " + TIMEOUT.toSeconds() + " s still waiting for " + what + "; nodes:" + seen);
            }
            TimeUnit.MILLISECONDS.sleep(20);
        }
    }

    /** Stops all nodes in order. */
    void stop() throws InterruptedException {
        if (!cluster.stop()) {
            throw new IllegalStateException("a node did not stop in time");
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        new LocalCluster<>(added).close();
        for (SlowLink link : links.values()) {
            link.close();
        }
    }
}
