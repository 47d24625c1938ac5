// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.internal.version.VersionCeilings;
import io.consenso.runtime.internal.node.AddressBook;
import io.consenso.runtime.internal.node.LogLane;
import io.consenso.runtime.internal.node.NodeResources;
import io.consenso.runtime.internal.remote.GroupDirectory;
import io.consenso.spi.Host;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.ProtobufVersion;
import io.consenso.spi.Storage;
import io.consenso.spi.Surroundings;
import io.consenso.spi.Transport;
import java.io.Closeable;
import java.io.IOException;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;

/**
 * One process of a cluster. A node owns the network connections, the addresses of the peers, and the storage. The
 * replicas of all its groups share them.
 *
 * <pre>{@code
 * try (Node node = Node.start(NettyTransport.bind(self, addresses), RocksStorage.at(directory));
 *         Autopilot autopilot = Autopilot.start(
 *                 node.replica("counter").engine(Raft.engine()).stateMachine(counter), wantedMembers)) {
 *     autopilot.replica().awaitReady(Duration.ofMinutes(5));
 *     autopilot.replica().typed(counter.schema()).propose(1L).get();
 * }
 * }</pre>
 *
 * <p>Safe for use by any number of threads.
 */
public final class Node implements AutoCloseable {
    private static final Logger LOG = ForeignText.logger(Node.class);

    static {
        VersionCeilings.findWith(node -> ((Node) node).resources().versionCeilings());
    }

    private final NodeResources resources;
    private final Closeable shared;
    private final GroupDirectory directory;

    /** The replicas that have started. Needs no lock, because the storage and virtual threads read it. */
    private final Map<String, Replica> running = new ConcurrentHashMap<>();

    /** The groups and records that the storage had at the start, without the groups that were in use since. */
    private final Set<String> unused = ConcurrentHashMap.newKeySet();

    /** The groups in use, in the order of their starts. Guarded by this, like the fields below. */
    private final Set<String> groups = new LinkedHashSet<>();

    private boolean closing;
    private boolean replicasClosed;

    private Node(NodeResources resources, Closeable shared) {
        this.resources = resources;
        this.shared = shared;
        directory = new GroupDirectory(resources);
    }

    /**
     * Opens the storage and returns a node that owns it and the transport. If the storage cannot be opened, closes the
     * transport.
     *
     * @throws IOException if the storage cannot be opened
     */
    public static Node start(Transport transport, Storage.Provider storage) throws IOException {
        return start(transport, storage, Host.system());
    }

    /** Opens the storage and returns a node that uses this source of time, randomness and threads. */
    public static Node start(Transport transport, Storage.Provider storage, Host host) throws IOException {
        return start(transport, storage, NodeOptions.defaults(), host);
    }

    /** Opens the storage and returns a node with these limits. */
    public static Node start(Transport transport, Storage.Provider storage, NodeOptions options) throws IOException {
        return start(transport, storage, options, Host.system());
    }

    /** Opens the storage and returns a node with these limits and this source of time, randomness and threads. */
    public static Node start(Transport transport, Storage.Provider storage, NodeOptions options, Host host)
            throws IOException {
        try {
            ProtobufVersion.require();
            MemoryBudget budget = MemoryBudget.of(options.memoryBytesMax());
            transport.limit(budget, options.connectionsMax());
            PeerId self = transport.self();
            Storage opened = storage.open(self);
            LogLane log = new LogLane(opened, host);
            NodeResources resources = new NodeResources(
                    new AddressBook(self, transport), opened, host, log, budget, options.snapshotBytesPerSecond());
            Node node = new Node(resources, () -> {
                try (opened) {
                    transport.close();
                    log.close();
                }
            });
            node.unused.addAll(storedGroups(opened));
            opened.onSnapshotNeeded(node::snapshotNeeded);
            opened.onCompactionAdvised(node::compactionAdvised);
            return node;
        } catch (Throwable t) {
            transport.close();
            throw t;
        }
    }

    private static List<String> storedGroups(Storage storage) {
        try {
            return storage.groups();
        } catch (RuntimeException _) {
            // Only partitions need a storage that can list its groups, and their start reports the failure.
            return List.of();
        }
    }

    private void snapshotNeeded(String group) {
        Replica replica = running.get(group);
        if (replica != null) {
            replica.snapshotNeeded();
        }
    }

    private void compactionAdvised(Storage.CompactionAdvice advice) {
        Replica replica = running.get(advice.group());
        if (replica != null) {
            replica.compactionAdvised(advice);
        }
    }

    /** Returns the id of this process. */
    public PeerId self() {
        return resources.self();
    }

    /** Returns the transport, which this node closes. The application may use it for frames of its own. */
    public Transport transport() {
        return resources.transport();
    }

    /** Returns the source of time, randomness and threads. */
    public Host host() {
        return resources.host();
    }

    /** Returns the memory budget, which tells its size, its use and its refusals. */
    public MemoryBudget budget() {
        return resources.budget();
    }

    /** Returns how many remote clients are connected. */
    public int clients() {
        return resources.transport().clients();
    }

    /**
     * Returns how many frames the transport has dropped. {@link io.consenso.Status#framesDropped} counts those that a
     * replica has dropped.
     */
    public long framesDropped() {
        return resources.transport().framesDropped();
    }

    /** Returns when the certificate of this process expires, if it has one. */
    public Optional<Instant> certificateExpiry() {
        return resources.transport().certificateExpiry();
    }

    /**
     * Returns the replicas that have started and are not closed, by the name of their group. Halted ones are included.
     * The map is a copy.
     */
    public SortedMap<String, Replica> groups() {
        return Collections.unmodifiableSortedMap(new TreeMap<>(running));
    }

    /** Returns a builder for this process's replica of a group. The name of the group is the same on all members. */
    public Replica.Builder replica(String group) {
        return new Replica.Builder(this, requireUnreserved(group));
    }

    private static String requireUnreserved(String group) {
        if (group.startsWith(Transport.FROM_CLIENT) || group.startsWith(Transport.TO_CLIENT)) {
            throw new IllegalArgumentException("the name '" + group + "' is reserved for the frames of clients");
        }
        return group;
    }

    /**
     * Deletes the data of a group from this process. Close the group's replica first. A later replica of this group
     * starts like one with a new disk.
     *
     * @throws IllegalStateException if the group's replica is not closed, or if the node is closed
     */
    public void removeGroup(String group) throws IOException {
        Surroundings.runOnPlatformThread(host(), () -> {
            acquire(group);
            try {
                resources.storage().removeGroup(group);
            } finally {
                release(group);
            }
        });
    }

    /**
     * Closes all replicas, then the transport and the storage. Calling it again has no effect. If another thread is
     * starting or closing a replica, this method does not wait for it, because that thread may wait for a callback that
     * closes the node. Then that thread closes the transport and the storage. Waits as {@link Replica#close} does. Its
     * limits hold for all groups together, and their state machines end at the same time.
     */
    @Override
    public void close() throws IOException {
        Surroundings.runOnPlatformThread(host(), this::end);
    }

    private void end() throws IOException {
        List<Replica> started;
        synchronized (this) {
            if (closing) {
                return;
            }
            closing = true;
            started = groups.stream()
                    .filter(running::containsKey)
                    .map(running::get)
                    .toList();
        }
        Replica.closeAll(started);
        synchronized (this) {
            replicasClosed = true;
            if (!groups.isEmpty()) {
                return;
            }
        }
        shared.close();
    }

    /** Reserves a group for one replica, or for its removal, until {@link #release}. */
    synchronized void acquire(String group) {
        if (closing) {
            throw new IllegalStateException("the node is closed");
        }
        if (!groups.add(group)) {
            throw new IllegalStateException("the replica of group '" + group + "' is not closed");
        }
        unused.remove(group);
    }

    /** Closes the replica if the node was closed while it started. */
    void started(String group, Replica replica) {
        // No refusal, because the application may start the partitions too.
        if (unused.contains(group + ".node")) {
            LOG.warn(
                    "{} also has partitions of the same name as the group '{}', which does not contain their data",
                    self(),
                    group);
        }
        if (replica.servesClients()) {
            directory.add(group);
        }
        synchronized (this) {
            running.put(group, replica);
            if (!closing) {
                return;
            }
        }
        replica.close();
    }

    void release(String group) {
        directory.remove(group);
        resources.addresses().forget(group);
        resources.log().forget(group);
        synchronized (this) {
            running.remove(group);
            groups.remove(group);
            if (!replicasClosed || !groups.isEmpty()) {
                return;
            }
        }
        try {
            shared.close();
        } catch (IOException e) {
            LOG.error("{}: closing the storage failed", self(), e);
        }
    }

    Set<String> unused() {
        return unused;
    }

    NodeResources resources() {
        return resources;
    }
}
