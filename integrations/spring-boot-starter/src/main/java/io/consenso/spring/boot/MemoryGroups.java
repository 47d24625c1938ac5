// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.spring.boot.internal.memory.MemoryNetwork;
import io.consenso.spring.boot.internal.memory.MemoryStorage;
import io.consenso.spring.boot.internal.shutdown.Shutdown;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.slf4j.Logger;

/** Members that run in this process, without a disk or a port. The first one is the application. */
final class MemoryGroups extends Groups {
    private static final Logger LOG = ForeignText.logger(MemoryGroups.class);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(300);
    private static final AutopilotOptions STEERING = AutopilotOptions.defaults().withInterval(Duration.ofMillis(25));
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ReplicaSettings settings;
    private final ReplicaOptions options;
    private final PartitionSets sets;
    private final MemoryNetwork network;
    private final List<Node> nodes = new ArrayList<>();
    private final AtomicBoolean isClosed = new AtomicBoolean();

    MemoryGroups(List<PeerId> members, ReplicaSettings settings) {
        this.settings = settings;
        options = settings.options();
        sets = new PartitionSets(settings, settings.engine(ELECTION_TIMEOUT));
        NodeOptions limits = settings.node();
        network = new MemoryNetwork(members);
        try {
            for (PeerId member : members) {
                nodes.add(Node.start(network.transport(member), _ -> new MemoryStorage(), limits));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static MemoryGroups local(ReplicaSettings settings) {
        LOG.warn(
                "Consenso runs ONE LOCAL REPLICA, for development only: its state is lost at exit, and its locks exclude no"
                        + " other process. For production, set consenso.id, consenso.members and consenso.data");
        return new MemoryGroups(List.of(PeerId.of("local")), settings);
    }

    @Override
    public Replica start(String group) {
        Replica own = start(group, node(), settings.beans().machine(group));
        nodes.stream()
                .skip(1)
                .forEach(other -> start(group, other, settings.beans().copy(group, other.self())));
        return own;
    }

    private Replica start(String group, Node node, ReplicatedState machine) {
        try {
            Replica.Builder replica = node.replica(group)
                    .engine(settings.engine(ELECTION_TIMEOUT))
                    .stateMachine(machine);
            return settings.customized(group, replica, options).start();
        } catch (IOException | IllegalArgumentException e) {
            throw new StartFailure(
                    "The group '" + group + "' cannot start: " + e.getMessage() + ".", "Correct its settings.", e);
        }
    }

    /** Only the application holds partitions, so they never move, and its named consumers always run. */
    @Override
    public Partitions startPartitions(String name) {
        Map<PeerId, String> alone = Map.of(node().self(), node().transport().address());
        try {
            return sets.start(
                    name,
                    node(),
                    () -> alone,
                    _ -> {},
                    partitions -> partitions.copies(1).autopilot(STEERING));
        } catch (IOException | IllegalArgumentException e) {
            throw new StartFailure(
                    "The partitions '" + name + "' cannot start: " + e.getMessage() + ".",
                    "Correct their settings.",
                    e);
        }
    }

    @Override
    public void started() {
        await("the groups are not ready", () -> {
            sets.requireWorkingFactories();
            return Optional.of(probe()).filter(health -> health.isReady() || !health.isLive());
        });
    }

    List<Replica> otherReplicas(String group) {
        return nodes.stream()
                .skip(1)
                .map(other -> Objects.requireNonNull(other.groups().get(group)))
                .toList();
    }

    synchronized PeerId disconnectLeader(String group) {
        Replica own = node().groups().get(group);
        if (settings.beans().partitionNames().contains(group)
                || settings.beans().isOfPartitions(group)) {
            throw new IllegalArgumentException(
                    "partitions have only one copy in memory, so '" + group + "' cannot lose its leader");
        } else if (own == null) {
            throw new IllegalArgumentException(
                    "there is no group '" + group + "', only " + node().groups().keySet());
        }
        reconnect();
        PeerId leader = await("no other member leads", () -> otherLeader(own));
        network.disconnect(leader);
        return leader;
    }

    /** Returns the leader if it is not the application, and if both agree that it leads. */
    private Optional<PeerId> otherLeader(Replica own) {
        if (own.status().role() == Role.LEADER) {
            Host.system().await(own.admin().transferLeadership(nodes.get(1).self()), PATIENCE.toNanos());
        }
        Status seen = own.status();
        return nodes.stream()
                .skip(1)
                .filter(other -> seen.leader().equals(Optional.of(other.self())))
                .filter(other -> Optional.ofNullable(other.groups().get(own.group()))
                        .map(Replica::status)
                        .filter(status -> status.role() == Role.LEADER && status.epoch() == seen.epoch())
                        .isPresent())
                .map(Node::self)
                .findFirst();
    }

    void reconnect() {
        network.reconnect();
    }

    private <T> T await(String otherwise, Supplier<Optional<T>> result) {
        long start = System.nanoTime();
        while (System.nanoTime() - start < PATIENCE.toNanos()
                && !Thread.currentThread().isInterrupted()) {
            Optional<T> found = result.get();
            if (found.isPresent()) {
                return found.get();
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
        }
        throw new IllegalStateException(otherwise + ": " + report().details());
    }

    @Override
    public Node node() {
        return nodes.getFirst();
    }

    @Override
    public Health probe() {
        return HealthReport.probe(node(), sets, false);
    }

    @Override
    public HealthReport report() {
        return HealthReport.of("local", node(), sets, probe(), healthOfUsers());
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            List<AutoCloseable> parts = new ArrayList<>(nodes.subList(1, nodes.size()));
            parts.add(() -> {
                sets.all().forEach(Partitions::close);
                node().close();
            });
            Shutdown.close(parts, network, leftOf(settings.properties().shutdownTimeout()));
        }
    }
}
