// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.kv;

import static io.consenso.tests.processes.cluster.Checks.print;

import io.consenso.PeerId;
import io.consenso.client.Admin;
import io.consenso.client.Client;
import io.consenso.examples.DirectoryTree;
import io.consenso.examples.HostPort;
import io.consenso.examples.LocalCluster;
import io.consenso.examples.Protocol;
import io.consenso.tests.processes.cluster.HostsFile;
import io.consenso.tests.processes.cluster.ProcessCluster;
import io.consenso.tests.processes.cluster.Scripts;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Nodes of the key-value store: three at first, and those that join later. */
final class KvCluster extends ProcessCluster<NodeProcess> {
    /** Stands for the id of each node in a flag. */
    static final String ID = "{id}";

    /** The name of the cluster and of its group. */
    private static final String NAME = "kv";

    /** Where each node listens for peers and remote clients. */
    private final Map<String, String> listening = new HashMap<>();

    /** The nodes that are members of the group. */
    private final List<NodeProcess> members = new CopyOnWriteArrayList<>();

    private final Map<String, HostsFile> hosts;
    private final List<String> launcher;
    private final Protocol protocol;
    private final List<String> flags;
    private final String peers;

    KvCluster(Path launcher, Protocol protocol, Path data, List<String> flags) {
        this(words(launcher), protocol, data, flags);
    }

    /** @param launcher the command that starts a node, without its options */
    KvCluster(List<String> launcher, Protocol protocol, Path data, List<String> flags) {
        this(launcher, protocol, data, flags, Map.of(), KvCluster::address);
    }

    /** Creates a cluster whose last node is connected to the others by a link with this rate. */
    static KvCluster withSlowLink(
            Path launcher, Protocol protocol, Path data, List<String> flags, long bytesPerSecond) {
        // The node with the smaller id connects, so all connections of the last one go through the port that the others
        // know.
        BiFunction<KvCluster, String, String> address = (cluster, id) ->
                LOOPBACK + ":" + (id.equals("c") ? cluster.link(id, bytesPerSecond) : cluster.port(id));
        return new KvCluster(words(launcher), protocol, data, flags, Map.of(), address);
    }

    /** Creates a cluster whose nodes use host names, and whose connections can be cut. */
    static KvCluster withHostNames(List<String> launcher, Protocol protocol, Path data, List<String> flags)
            throws IOException {
        String names =
                FOUNDERS.stream().map(id -> LOOPBACK + " " + id + ".smoke\n").collect(Collectors.joining());
        Map<String, HostsFile> hosts = new HashMap<>();
        for (String id : FOUNDERS) {
            hosts.put(id, new HostsFile(data.resolve(id + ".hosts"), names));
        }
        return new KvCluster(
                launcher,
                protocol,
                data,
                flags,
                hosts,
                (cluster, id) -> id + ".smoke:" + cluster.link(id, Long.MAX_VALUE));
    }

    /** @param address returns where the others reach a founder */
    private KvCluster(
            List<String> launcher,
            Protocol protocol,
            Path data,
            List<String> flags,
            Map<String, HostsFile> hosts,
            BiFunction<KvCluster, String, String> address) {
        super(data, Duration.ofSeconds(60), Duration.ofMillis(20));
        this.launcher = launcher;
        this.protocol = protocol;
        this.flags = flags;
        this.hosts = hosts;
        peers = peers(id -> address.apply(this, id));
        for (String id : FOUNDERS) {
            listening.put(id, address(id));
            members.add(add(node(id, log(id), port(id), freePort(), peers)));
        }
    }

    private static int freePort() {
        return LocalCluster.freePorts(1).getFirst();
    }

    private static List<String> words(Path launcher) {
        return List.of(launcher.toString(), "node");
    }

    private NodeProcess node(String id, Path log, int listen, int resp, String... startedWith) {
        HostsFile names = hosts.get(id);
        String options = String.join(" ", JAVA_OPTIONS) + (names == null ? "" : " " + names.javaOptions());
        List<String> command = new ArrayList<>(List.of("env", "JAVA_OPTS=" + options));
        command.addAll(launcher);
        command.addAll(List.of("--id", id, "--data", path(id).toString()));
        command.addAll(List.of("--listen", LOOPBACK + ":" + listen, "--resp", LOOPBACK + ":" + resp));
        command.add("--peers");
        command.addAll(List.of(startedWith));
        command.addAll(List.of("--engine", protocol.word()));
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
    NodeProcess secondProcess(NodeProcess node) {
        return node(node.id(), log(node.id() + "-second"), freePort(), freePort(), peers);
    }

    /** Starts a node that waits to join the group. */
    NewNode startNew(String id) throws IOException {
        return startNew(id, freePort());
    }

    private NewNode startNew(String id, int resp) throws IOException {
        int listen = freePort();
        String address = LOOPBACK + ":" + listen;
        listening.put(id, address);
        NodeProcess node = add(node(id, log(id), listen, resp, id + "=" + address, "--join"));
        node.start();
        return new NewNode(node, address);
    }

    /** A node that was not started with the others, and the address that they must learn. */
    record NewNode(NodeProcess node, String address) {}

    /** Adds the node to the group, or changes its address if it is a member. */
    void addMember(NewNode joining) throws IOException, InterruptedException {
        PeerId id = PeerId.of(joining.node().id());
        administer(
                "the addition of " + id,
                admin -> admin.members()
                        .thenCompose(now -> admin.changeMembership(now.withVoter(id, joining.address()))));
        members.add(joining.node());
    }

    /** Removes the node from the group and stops its process. */
    void removeMember(NodeProcess removed) throws IOException, InterruptedException {
        PeerId id = PeerId.of(removed.id());
        administer(
                "the removal of " + id,
                admin -> admin.members().thenCompose(now -> admin.changeMembership(now.without(id))));
        members.remove(removed);
        removed.stop();
    }

    /** Restarts a node that has joined the group. Its new process has another address, but the same data. */
    void move(NodeProcess node) throws IOException, InterruptedException {
        members.remove(node);
        node.stop();
        NewNode moved = startNew(node.id(), node.port());
        addMember(moved);
        // The next node may stop only when this one votes again.
        awaitCaughtUp(moved.node());
    }

    /** Restarts the node with an empty directory and the same options. Returns when it takes part again. */
    void wipe(NodeProcess node) throws IOException, InterruptedException {
        node.stop();
        DirectoryTree.delete(path(node.id()));
        node.start();
        administer("the new disk of " + node.id(), admin -> admin.replaceStorage(PeerId.of(node.id())));
    }

    /** Stops all nodes, deletes the data of the others, and continues the group with this one. */
    void recover(Path kv, NodeProcess survivor) throws IOException, InterruptedException {
        stop();
        for (NodeProcess lost : List.copyOf(members)) {
            if (!lost.equals(survivor)) {
                members.remove(lost);
                DirectoryTree.delete(path(lost.id()));
            }
        }
        Scripts.run(
                kv.resolveSibling("../cli/consenso"),
                "recover",
                "--yes",
                "--peers=" + peers,
                "--data=" + path(survivor.id()));
        survivor.start();
    }

    /** Makes the node the leader. */
    void transferTo(NodeProcess node) throws IOException, InterruptedException {
        administer("the transfer to " + node.id(), admin -> admin.transferLeadership(PeerId.of(node.id())));
        await(node.id() + " as the leader", () -> leader().equals(Optional.of(node)));
    }

    /** Repeats a request with the current leader until it succeeds. */
    private void administer(String what, Function<Admin, CompletableFuture<?>> request)
            throws IOException, InterruptedException {
        await(what, () -> {
            try (NettyTransport transport = NettyTransport.bind(NettyOptions.client(List.of(Objects.requireNonNull(
                                    listening.get(awaitLeader().id()))))
                            .cluster(NAME)
                            .build());
                    Client client = Client.open(transport, NAME)) {
                request.apply(client.admin()).get();
                return true;
            } catch (ExecutionException e) {
                print("  repeating %s: %s", what, String.valueOf(e.getCause()));
                return false;
            }
        });
    }

    /** Returns the members of the group. */
    List<NodeProcess> nodes() {
        return members;
    }

    @Override
    public void start() throws IOException, InterruptedException {
        super.start();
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
        return find("a leader", this::leader);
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

    private Stream<String> digests() {
        return nodes().stream().map(node -> node.info().getOrDefault("state_digest", "unavailable"));
    }

    @Override
    protected String describe() {
        return members.stream()
                .map(node -> "\n  " + node.id() + " " + node.info())
                .collect(Collectors.joining("", "; nodes:", ""));
    }
}
