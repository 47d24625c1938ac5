// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.partitions;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.partitions.PartitionClient;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.partitions.internal.base.Names;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Simulated nodes that run one set of partitions. Each process knows only the peers that it was told. The simulation fails
 * if a node deletes the data of a voter.
 */
public final class SimulatedPartitions {
    private final Simulation simulation;
    private final String name;
    private final Program program;
    private final SortedMap<PeerId, Running> running = new TreeMap<>();
    private final Map<PeerId, Exception> refusedStarts = new TreeMap<>();
    private final SortedMap<String, GroupLedger> ledgers = new TreeMap<>();
    private final List<String> deletions = new ArrayList<>();
    private final List<SimulatedNode> tools = new ArrayList<>();

    /** The nodes that are still starting their partitions. Some of their copies may run already. */
    private final SortedMap<PeerId, Node> starting = new TreeMap<>();

    /** What each process runs. */
    public interface Program {
        Partitions start(SimulatedNode process, Node node) throws IOException;

        default NodeOptions nodeOptions() {
            return NodeOptions.defaults();
        }

        default Storage storage(SimulatedNode process) {
            return process.storage();
        }

        default Transport transport(SimulatedNode process) {
            return process.transport();
        }
    }

    /** Works on a storage that no node uses. */
    public interface StorageTool {
        void run(Storage storage) throws IOException;
    }

    private record Running(Node node, Partitions partitions) {}

    public SimulatedPartitions(Simulation simulation, String name, Program program) {
        this.simulation = simulation;
        this.name = name;
        this.program = program;
    }

    public static PeerId n(int number) {
        return PeerId.of("n" + number);
    }

    /** Returns wanted members. In the simulator, the address of a node is its id. */
    public static Map<PeerId, String> addresses(Collection<PeerId> nodes) {
        Map<PeerId, String> all = new TreeMap<>();
        nodes.forEach(node -> all.put(node, node.value()));
        return all;
    }

    /** Returns the group of a partition, or with -1 that of the directory. */
    public String group(int partition, int count) {
        return new Names(name).group(partition, count);
    }

    public SortedSet<PeerId> running() {
        return new TreeSet<>(running.keySet());
    }

    public Optional<Partitions> on(PeerId peer) {
        return Optional.ofNullable(running.get(peer)).map(Running::partitions);
    }

    public Map<PeerId, Exception> refusedStarts() {
        return refusedStarts;
    }

    /** Returns a line "node group" for each deletion. */
    public List<String> deletions() {
        return deletions;
    }

    public Stream<Replica> replicasOf(String group) {
        return running.values().stream()
                .flatMap(process -> Stream.ofNullable(process.node().groups().get(group)));
    }

    /** Lets each further process of the node run the partitions. One that runs is not affected. */
    public void install(PeerId peer) {
        simulation.node(peer).program(this::start);
    }

    /** Starts the partitions on a node that is down or idle, without waiting for them. */
    public void boot(PeerId peer) {
        SimulatedNode machine = simulation.node(peer);
        install(peer);
        if (machine.isUp()) {
            machine.start();
        } else {
            machine.restart();
        }
    }

    private void start(SimulatedNode process) {
        PeerId peer = process.peer();
        int incarnation = process.incarnations();
        // The code of a process that has died runs on until it blocks.
        BooleanSupplier isAlive = () -> process.isUp() && process.incarnations() == incarnation;
        refusedStarts.remove(peer);
        process.onDeath(_ -> endStart(peer));
        process.onDeath(_ -> Stream.ofNullable(running.remove(peer)).forEach(dead -> see(dead.node())));
        try {
            Storage storage = checked(peer, program.storage(process), isAlive);
            Node node = Node.start(
                    knowing(program.transport(process)), _ -> storage, program.nodeOptions(), process.host());
            if (isAlive.getAsBoolean()) {
                starting.put(peer, node);
            }
            Partitions partitions = program.start(process, node);
            if (isAlive.getAsBoolean()) {
                starting.remove(peer);
                running.put(peer, new Running(node, partitions));
            }
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            if (isAlive.getAsBoolean()) {
                endStart(peer);
                refusedStarts.put(peer, e);
            }
        }
    }

    private void endStart(PeerId peer) {
        Stream.ofNullable(starting.remove(peer)).forEach(this::see);
    }

    /** Returns the nodes that run or start the partitions. */
    Stream<Node> nodes() {
        return Stream.concat(running.values().stream().map(Running::node), starting.values().stream());
    }

    Optional<Node> node(PeerId peer) {
        return nodes().filter(node -> node.self().equals(peer)).findFirst();
    }

    GroupLedger ledger(String group) {
        return ledgers.computeIfAbsent(group, _ -> new GroupLedger());
    }

    /** Brings all ledgers up to date. */
    void see() {
        nodes().forEach(this::see);
    }

    private void see(Node node) {
        node.groups().forEach((group, replica) -> ledger(group).see(node.self(), replica));
    }

    private Storage checked(PeerId peer, Storage storage, BooleanSupplier isAlive) {
        return new ForwardingStorage(storage) {
            @Override
            public void removeGroup(String group) throws IOException {
                if (isAlive.getAsBoolean()) {
                    deletes(peer, group, groups().contains(group) && log(group).lastIndex() > 0);
                }
                super.removeGroup(group);
            }
        };
    }

    private void deletes(PeerId peer, String group, boolean hasData) {
        GroupLedger ledger = ledger(group);
        nodes().flatMap(node -> Stream.ofNullable(node.groups().get(group)))
                .forEach(replica -> ledger.see(replica.node().self(), replica));
        if (hasData && ledger.voters().contains(peer)) {
            throw new AssertionError("rule 3: " + peer + " deletes " + group + ", which has committed " + ledger);
        }
        ledger.forget(peer);
        deletions.add(peer + " " + group);
    }

    /** The simulator's own transport lists all processes, which would hide a search that cannot find them. */
    private static Transport knowing(Transport transport, PeerId... first) {
        SortedSet<PeerId> known = new TreeSet<>(List.of(first));
        known.add(transport.self());
        return new ForwardingTransport(transport) {
            @Override
            public Set<PeerId> peers() {
                return new TreeSet<>(known);
            }

            @Override
            public void connect(PeerId peer, String address) {
                super.connect(peer, address);
                known.add(peer);
            }

            @Override
            public Optional<String> addressOf(PeerId peer) {
                return known.contains(peer) ? Optional.of(peer.value()) : Optional.empty();
            }
        };
    }

    /** Gives a node that is down an empty disk. */
    public void wipe(PeerId peer) {
        simulation.node(peer).disk().wipe();
        ledgers.values().forEach(ledger -> ledger.forget(peer));
    }

    /** Closes the partitions and the node, which drains an unwanted one. The process then idles. */
    public CompletableFuture<Boolean> close(PeerId peer) {
        Running process = Objects.requireNonNull(running.get(peer));
        return simulation.node(peer).call(() -> {
            process.partitions().close();
            running.remove(peer, process);
            try {
                process.node().close();
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Kills the process of the node, and runs a tool on its storage. That takes no time. The node stays down. */
    public void offline(PeerId peer, StorageTool tool) {
        SimulatedNode machine = simulation.node(peer);
        machine.kill();
        machine.restart();
        try {
            tool.run(machine.storage());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            machine.kill();
        }
    }

    /** Takes a backup of a group, from a process of its own. */
    public CompletableFuture<Bytes> backup(String group) {
        SimulatedNode tool = simulation.node(PeerId.of("tool" + tools.size()));
        tools.add(tool);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Transport transport = knowing(tool.transport(), running.keySet().toArray(PeerId[]::new));
        return tool.call(() -> Client.open(transport, group, ClientOptions.defaults(), tool.host())
                        .admin()
                        .backup(out))
                .whenComplete((_, _) -> simulation.after(Duration.ZERO, tool::kill))
                .thenApply(_ -> Bytes.wrap(out.toByteArray()));
    }

    void abortBackups() {
        tools.forEach(SimulatedNode::kill);
    }

    /** Opens a remote client that knows only one node. */
    public PartitionClient client(SimulatedNode process, PeerId contact, ClientOptions options) {
        return PartitionClient.open(knowing(process.transport(), contact), name, options, process.host());
    }

    /** Asks a node for the placement. Returns empty if the directory does not answer in time. */
    public Optional<Placement> placement(PeerId asked, Duration limit) {
        return on(asked).flatMap(partitions -> {
            CompletableFuture<Optional<Placement>> placement =
                    simulation.node(asked).call(partitions::placement).handle((known, _) -> Optional.ofNullable(known));
            simulation.runUntil(placement::isDone, limit);
            return placement.getNow(Optional.empty());
        });
    }

    /** Returns lines about each node and its unsettled replicas, and the placement. Lets a moment pass. */
    public String describe() {
        StringBuilder text = new StringBuilder("refused starts: " + refusedStarts);
        running.forEach((peer, process) -> {
            text.append("\n" + peer + ": " + process.partitions().health() + " "
                    + process.partitions().advice());
            process.node().groups().forEach((group, replica) -> {
                if (replica.advice().isPresent() || !replica.health().isReady()) {
                    text.append("\n  " + group + " " + replica.standing().phase() + " "
                            + replica.status().role() + " "
                            + replica.status().membership() + " "
                            + replica.healthWithoutAdvice().problem() + " "
                            + replica.advice());
                }
            });
        });
        return text + "\n"
                + running().stream()
                        .findFirst()
                        .flatMap(first -> placement(first, Duration.ofMillis(300)))
                        .map(Placement::toString)
                        .orElse("no placement");
    }
}
