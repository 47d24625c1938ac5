// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.internal.advice.LogsLeaders;
import io.consenso.partitions.internal.base.Names;
import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.internal.directory.DirectoryMachine;
import io.consenso.partitions.internal.load.CheckedFactory;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.StoredGroup;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.slf4j.Logger;

/** Starts, closes and deletes the replicas of this node. The lane of the agent changes it; any thread reads. */
final class LocalReplicas {
    private static final Logger LOG = ForeignText.logger(LocalReplicas.class);

    /** The directory does not slow down, because nothing moves during its elections. */
    private static final int ALL_GROUPS = 1 << 20;

    private final Settings settings;
    private final CheckedFactory factory;
    private final Node node;
    private final NodeAccess access;
    private final LeaderLog leaders;
    private final ConcurrentNavigableMap<Integer, HeldReplica> running = new ConcurrentSkipListMap<>();

    private final Set<Integer> unloaded = ConcurrentHashMap.newKeySet();

    /** The halted replicas that wait for their restart. Closing one may block, so the lane that restarts it does that. */
    private final Map<Integer, HeldReplica> halted = new ConcurrentSkipListMap<>();

    /** The nodes of this set. Without {@code servesClients}, only they and administrators are clients. */
    private final Set<PeerId> nodes = ConcurrentHashMap.newKeySet();

    private volatile Set<Integer> suspended = Set.of();

    LocalReplicas(Settings settings, CheckedFactory factory, Node node, NodeAccess access, LeaderLog leaders) {
        this.settings = settings;
        this.factory = factory;
        this.node = node;
        this.access = access;
        this.leaders = leaders;
        nodes.add(node.self());
    }

    void addNode(PeerId peer) {
        nodes.add(peer);
    }

    /** Sets the partitions that must not serve; the directory means all. Returns whether they have changed. Any one thread. */
    boolean suspend(Collection<Integer> partitions) {
        Set<Integer> before = suspended;
        suspended = Set.copyOf(partitions);
        return !before.equals(suspended);
    }

    private boolean isSuspended(int partition) {
        Set<Integer> now = suspended;
        return partition != Names.DIRECTORY && (now.contains(partition) || now.contains(Names.DIRECTORY));
    }

    NavigableMap<Integer, HeldReplica> all() {
        return running;
    }

    Optional<HeldReplica> find(int partition) {
        return Optional.ofNullable(running.get(partition));
    }

    /** Returns the copies that are stored but do not run. Nothing is known about their data, so they never count as empty. */
    Set<Integer> unloaded() {
        return unloaded;
    }

    /** Marks a stored copy as not running. The next {@link #start} closes its halted replica, if any. */
    void unload(int partition) {
        unloaded.add(partition);
        Optional.ofNullable(running.remove(partition)).ifPresent(held -> halted.put(partition, held));
    }

    /** Adds a replica that has started. Returns whether its copy was {@linkplain #unloaded unloaded}. */
    boolean add(int partition, HeldReplica held) {
        running.put(partition, held);
        return unloaded.remove(partition);
    }

    /** Returns whether this halt calls for a new process: its cause affects all copies, or all have halted anyway. */
    boolean isFatal(Throwable fault) {
        return access.hasLogFailed()
                || fault instanceof OutOfMemoryError
                || (unloaded.isEmpty() && running.tailMap(0).values().stream().allMatch(HeldReplica::hasHalted));
    }

    /**
     * Loads and starts a replica, which the caller must {@link #add} or close. Any thread.
     *
     * @param onChange runs when the role, the leader or the members of the replica change
     */
    HeldReplica start(int partition, boolean mayFound, Runnable onChange) throws IOException {
        HeldReplica.closeAll(Stream.ofNullable(halted.remove(partition)).toList());
        boolean isDirectory = partition == Names.DIRECTORY;
        String group = settings.group(partition);
        Replica.Builder replica = node.replica(group)
                .engine(factory.engine())
                .options(
                        isDirectory
                                ? directoryOptions()
                                : settings.replicas().toBuilder()
                                        .servesClients(true)
                                        .build())
                .listener(new Changes(partition, leaders, onChange));
        if (!isDirectory) {
            factory.listener(partition).ifPresent(replica::listener);
        }
        try {
            return new HeldReplica(
                    partition,
                    isDirectory ? new DirectoryMachine() : factory.machine(partition),
                    replica,
                    settings,
                    mayFound,
                    () -> isSuspended(partition),
                    test -> access.restrictClients(group, test),
                    client -> settings.replicas().servesClients()
                            || nodes.contains(client)
                            || node.transport().isAdministrator(client));
        } finally {
            access.restrictClients(group, null);
        }
    }

    private ReplicaOptions directoryOptions() {
        return ReplicaOptions.builder()
                .servesClients(settings.replicas().servesClients())
                .libraryVersion(settings.replicas().libraryVersion())
                .autoRaiseVersion(settings.replicas().autoRaiseVersion())
                .sleepAfter(settings.replicas().sleepAfter())
                .groupsAtFullSpeed(ALL_GROUPS)
                .build();
    }

    /** Closes a replica that has no data, or is about to be deleted. */
    void close(int partition) {
        find(partition).map(HeldReplica::replica).ifPresent(access::skipLastSnapshot);
        HeldReplica.closeAll(Stream.ofNullable(running.remove(partition)).toList());
    }

    /** Returns the advice of the first partition that has two live histories. */
    Optional<String> rivalAdvice() {
        return running.keySet().stream()
                .map(settings::group)
                .flatMap(group -> access.rivalAdvice(group).map(text -> group + ": " + text).stream())
                .findFirst();
    }

    Optional<StoredGroup> stored(int partition) {
        return Optional.of(settings.group(partition))
                .filter(access.storedGroups()::contains)
                .map(access::stored);
    }

    void delete(int partition) throws IOException {
        node.removeGroup(settings.group(partition));
        unloaded.remove(partition);
        LOG.info("{}/{}: has deleted its copy of {}", settings.names().set(), node.self(), Names.describe(partition));
    }

    void closeAll() {
        factory.close();
        List<HeldReplica> all = Stream.concat(running.values().stream(), halted.values().stream())
                .toList();
        running.clear();
        halted.clear();
        HeldReplica.closeAll(all);
    }

    private record Changes(int partition, LeaderLog leaders, Runnable onChange)
            implements ReplicaListener, LogsLeaders {
        @Override
        public void onRole(Role role, long epoch) {
            onChange.run();
        }

        @Override
        public void onLeader(Optional<PeerId> leader, long epoch) {
            leaders.onLeader(partition, leader);
            onChange.run();
        }

        @Override
        public void onMembership(Membership membership) {
            onChange.run();
        }

        @Override
        public void onHalted(Throwable cause) {
            onChange.run();
        }

        @Override
        public void onClosed() {
            leaders.remove(partition);
        }
    }
}
