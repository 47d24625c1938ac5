// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.autopilot.Autopilot;
import io.consenso.engine.EngineFactory;
import io.consenso.examples.AutopilotFlags;
import io.consenso.examples.HostPort;
import io.consenso.examples.Monitoring;
import io.consenso.examples.Parts;
import io.consenso.examples.kv.internal.server.Backend;
import io.consenso.examples.kv.internal.server.ClientMemory;
import io.consenso.examples.kv.internal.server.Passwords;
import io.consenso.examples.kv.internal.server.RespServer;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** A node: transport, storage, replica and server. They are started in this order and closed in reverse. */
final class KvNode implements Closeable {
    private static final Logger LOG = ForeignText.logger(KvNode.class);
    private static final int HALT_LENGTH_MAX = 4_000;
    private static final long REDIRECT_NANOS = TimeUnit.SECONDS.toNanos(10);
    static final String CLUSTER = "kv";
    static final String GROUP = "kv";
    static final String HAS_PARTITIONS =
            " has the data of partitions; start with the same --partitions as before, or choose another --data";

    private final Parts parts = new Parts();
    private @Nullable Partitions partitions;
    private IntSupplier clientCount = () -> 0;

    private KvNode() {}

    /**
     * The settings of a node.
     *
     * @param network the id of the node, the addresses of all nodes, and TLS
     * @param resp the address where it listens for clients
     * @param passwords what these clients must send
     * @param http the address for metrics and health checks
     * @param data the directory of the node
     * @param engine the consensus engine
     * @param reads the default mode of reads
     * @param replica the options of the replica
     * @param storage the options of the storage
     * @param formWithout the nodes that a new cluster does not wait for
     * @param witnesses the nodes that vote but store no data
     * @param join whether the node joins an existing cluster, with only its own address among the peers
     * @param isSwitched whether standard input can cut the node off from the others
     * @param node the limits of the node; its Redis clients get half of the connections
     * @param maxMemory the limit on the size of the store that this node sets when it leads; 0 for no limit
     * @param autopilot present if the group runs itself
     * @param partitions present if the store is divided into partitions
     */
    record Settings(
            NettyOptions network,
            InetSocketAddress resp,
            Passwords passwords,
            Optional<InetSocketAddress> http,
            Path data,
            EngineFactory<?> engine,
            ReadMode reads,
            ReplicaOptions replica,
            RocksOptions storage,
            List<String> formWithout,
            List<String> witnesses,
            boolean join,
            boolean isSwitched,
            NodeOptions node,
            OptionalLong maxMemory,
            Optional<AutopilotFlags.Settings> autopilot,
            Optional<PartitionFlags.Settings> partitions) {
        Settings {
            formWithout = List.copyOf(formWithout);
            witnesses = List.copyOf(witnesses);
        }

        /** Creates settings with the default limits, and without passwords. */
        Settings(
                NettyOptions network,
                InetSocketAddress resp,
                Optional<InetSocketAddress> http,
                Path data,
                EngineFactory<?> engine,
                ReadMode reads,
                ReplicaOptions replica,
                RocksOptions storage,
                List<String> formWithout,
                List<String> witnesses,
                boolean join,
                boolean isSwitched) {
            this(
                    network,
                    resp,
                    Passwords.NONE,
                    http,
                    data,
                    engine,
                    reads,
                    replica,
                    storage,
                    formWithout,
                    witnesses,
                    join,
                    isSwitched,
                    NodeOptions.defaults(),
                    OptionalLong.empty(),
                    Optional.empty(),
                    Optional.empty());
        }
    }

    static KvNode start(Settings settings) throws IOException {
        KvNode node = new KvNode();
        try {
            node.startParts(settings);
            return node;
        } catch (IOException | RuntimeException e) {
            node.close();
            throw e;
        }
    }

    private void startParts(Settings settings) throws IOException {
        Files.createDirectories(settings.data());
        int connections = settings.node().connectionsMax();
        ClientMemory clients = ClientMemory.ofHeap(Math.max(1, connections / 2));
        clientCount = clients::connections;
        NodeOptions limits = settings.node().toBuilder()
                .connectionsMax(connections - connections / 2)
                .build();
        Node node = parts.add(open(settings, limits));
        if (settings.partitions().isPresent()) {
            partitions =
                    PartitionedStore.start(node, settings, settings.partitions().get(), clients, parts);
        } else {
            startGroup(node, settings, clients);
        }
    }

    private void startGroup(Node node, Settings settings, ClientMemory clients) throws IOException {
        KvStore store = new KvStore();
        Replica.Builder builder = replica(node, settings).stateMachine(store);
        Autopilot autopilot =
                settings.autopilot().isPresent() ? settings.autopilot().get().start(builder) : null;
        Replica replica = parts.add(autopilot == null ? builder.start() : autopilot.replica());
        long snapshot = replica.status().snapshotIndex();
        if (snapshot > 0) {
            LOG.info("{}: restored snapshot at index {}", node.self(), snapshot);
        }
        Backend backend = Backend.of(replica, store::longestValueBytes);
        parts.add(new LeaderTimer(replica, store, settings.maxMemory()));
        if (settings.http().isPresent()) {
            parts.add(Monitoring.serve(node, settings.http().get()));
        }
        parts.add(RespServer.bind(
                HostPort.resolved(settings.resp()), backend, settings.reads(), clients, settings.passwords()));
        if (autopilot != null) {
            // It closes first, so that the node serves while it waits for its removal.
            parts.add(autopilot);
        }
    }

    private static Replica.Builder replica(Node node, Settings settings) {
        Replica.Builder builder = node.replica(GROUP);
        if (settings.join()) {
            builder.join();
        }
        return builder.engine(settings.engine())
                .options(settings.replica())
                .listener(new Reporter(node.self()))
                .formWithout(settings.formWithout().stream().map(PeerId::of).toList())
                .witnesses(settings.witnesses().stream()
                        .map(PeerId::of)
                        // The autopilot asks each other node whether it is a witness.
                        .filter(id -> settings.autopilot().isEmpty() || id.equals(node.self()))
                        .toList());
    }

    static NettyOptions.Builder network(String id, String peers) {
        Map<String, InetSocketAddress> all = HostPort.parsePeers(peers);
        if (!all.containsKey(id)) {
            throw new IllegalArgumentException(
                    "--id " + ForeignText.line(id) + " is not among --peers " + HostPort.showPeers(all));
        }
        Map<PeerId, InetSocketAddress> byId = new HashMap<>();
        all.forEach((name, address) -> byId.put(PeerId.of(name), address));
        return NettyOptions.builder(PeerId.of(id), byId).cluster(CLUSTER);
    }

    static RocksOptions.Builder storage() {
        return RocksOptions.builder().cluster(CLUSTER);
    }

    /** Opens the storage first, because its message is clear if the node already runs. */
    private static Node open(Settings settings, NodeOptions limits) throws IOException {
        Storage storage = RocksStorage.at(settings.data(), settings.storage())
                .open(settings.network().self());
        try {
            requireSameLayout(settings, storage.groups());
            Transport transport = NettyTransport.bind(settings.network());
            return Node.start(
                    settings.isSwitched() ? SwitchedTransport.around(transport) : transport, _ -> storage, limits);
        } catch (Throwable t) {
            storage.close();
            throw t;
        }
    }

    /** One group and partitions have different names, so either would begin empty beside the data of the other. */
    private static void requireSameLayout(Settings settings, List<String> stored) {
        if (settings.partitions().isPresent() && stored.contains(GROUP)) {
            throw new IllegalArgumentException(settings.data()
                    + " has the data of one group; start without --partitions, or choose another --data");
        }
        if (settings.partitions().isEmpty() && stored.stream().anyMatch(group -> group.startsWith(GROUP + "."))) {
            throw new IllegalArgumentException(settings.data() + HAS_PARTITIONS);
        }
    }

    /** Ends the process, so that its supervisor notices. */
    static void exitAfterHalt(Throwable cause) {
        // The replica has logged the details. This line is for a user who started the node by hand.
        System.err.println("kv: halted: " + ForeignText.line(String.valueOf(cause.getMessage()), HALT_LENGTH_MAX));
        // Exit on another thread: closing waits for the thread that calls the listener.
        new Thread(() -> System.exit(1), "halted").start();
    }

    /** Closes the node in a shutdown hook. The exit code is 1 if it is unwanted, but its data is still needed. */
    void shutDown() {
        try (parts) {
            if (partitions != null && partitions.drain()) {
                awaitClients();
            }
        } catch (TimeoutException | InterruptedException e) {
            System.err.println("kv: the drain has not finished: " + e.getMessage());
            // In a shutdown hook, only this changes the exit code.
            Runtime.getRuntime().halt(1);
        }
    }

    /** A client learns the new master of a slot only from its next request to the old one. */
    private void awaitClients() throws InterruptedException {
        long beganNanos = System.nanoTime();
        while (clientCount.getAsInt() > 0 && System.nanoTime() - beganNanos < REDIRECT_NANOS) {
            Thread.sleep(100);
        }
    }

    @Override
    public void close() {
        parts.close();
    }

    /** Logs the events of the replica. */
    private record Reporter(PeerId self) implements ReplicaListener {
        @Override
        public void onRole(Role role, long epoch) {
            LOG.info("{}: {} in epoch {}", self, role, epoch);
        }

        @Override
        public void onMembership(Membership members) {
            LOG.info(
                    "{}: the members are {}{}",
                    self,
                    ForeignText.line(members.toString()),
                    members.contains(self) ? "" : ", without this node");
        }

        @Override
        public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
            LOG.info(
                    "{}: snapshot {} at index {}",
                    self,
                    installed ? "installed" : "taken",
                    snapshot.position().index());
        }

        @Override
        public void onHalted(Throwable cause) {
            exitAfterHalt(cause);
        }
    }
}
