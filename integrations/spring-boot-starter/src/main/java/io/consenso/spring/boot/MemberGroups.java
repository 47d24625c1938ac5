// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spring.boot;

import io.consenso.ForeignText;
import io.consenso.Health;
import io.consenso.PathText;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.engine.EngineFactory;
import io.consenso.kubernetes.StatefulSetMembers;
import io.consenso.partitions.Partitions;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeAccess;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Surroundings;
import io.consenso.spring.boot.internal.shutdown.Shutdown;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.UnusableStorageException;
import io.consenso.transport.netty.NettyOptions;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.net.BindException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.springframework.beans.factory.ObjectProvider;

/** The replicas of a member, with its port and its data directory. */
final class MemberGroups extends Groups {
    private static final Logger LOG = ForeignText.logger(MemberGroups.class);

    private final ReplicaSettings settings;
    private final Peers peers;
    private final List<PeerId> witnesses;
    private final List<PeerId> formWithout;
    private final EngineFactory<?> engine;
    private final ReplicaOptions options;
    private final AutopilotOptions steering;
    private final PartitionSets sets;
    private final WantedMembers holders;
    private final Path data;
    private final Node node;
    private final List<Autopilot> autopilots = new CopyOnWriteArrayList<>();

    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();

    /** Checks all properties before it opens anything. */
    MemberGroups(
            ReplicaSettings settings,
            Peers peers,
            NetworkSettings networkSettings,
            ObjectProvider<RocksOptionsCustomizer> storageCustomizers) {
        this.settings = settings;
        this.peers = peers;
        ConsensoProperties properties = settings.properties();
        witnesses = members("consenso.witnesses", properties.witnesses());
        formWithout = members("consenso.form-without", properties.formWithout());
        engine = settings.engine(properties.electionTimeout());
        options = settings.options().toBuilder()
                .preferredLeaders(members(
                        "consenso.replica.preferred-leaders",
                        properties.replica().preferredLeaders()))
                .build();
        steering = StartFailure.checking("consenso.autopilot", properties.autopilot()::options);
        sets = new PartitionSets(settings, engine);
        holders = peers.all();
        requireRoomForPartitions();
        data = StartFailure.checking(
                "consenso.data",
                () -> PathText.parse(Objects.requireNonNull(properties.data()).strip()));
        RocksOptions.Builder storage = RocksOptions.builder().cluster(properties.cluster());
        StartFailure.checking("consenso.cluster", storage::build);
        Optional.ofNullable(properties.node().stateMemoryBytes())
                .ifPresent(size -> storage.stateMemoryBytes(size.toBytes()));
        Optional.ofNullable(properties.node().stateFilesMax()).ifPresent(storage::stateFilesMax);
        StartFailure.checking("consenso.node", storage::build);
        storageCustomizers.orderedStream().forEach(customizer -> customizer.customize(storage));
        NettyOptions.Builder network = peers.network();
        PropertyText.text("consenso.listen", properties.listen())
                .ifPresent(address -> StartFailure.checking("consenso.listen", () -> network.listen(address)));
        NettyOptions applied = networkSettings.apply(network);
        NodeOptions limits = settings.node();
        // The storage comes first, because its message is the clearer one if the member already runs.
        Storage opened = openStorage(storage.build());
        node = open(opened, applied, limits);
        LOG.info(
                "Consenso runs as the member {} at {}, {}, and has its data in {}",
                node.self(),
                node.transport().address(),
                NetworkSettings.security(applied),
                data.toAbsolutePath());
    }

    private List<PeerId> members(String property, List<String> ids) {
        return peers.requireMembers(property, PropertyText.ids(property, ids));
    }

    private void requireRoomForPartitions() {
        if (settings.beans().partitionNames().isEmpty()) {
            return;
        }
        int copies = settings.properties().copies();
        if (!witnesses.isEmpty()) {
            throw new StartFailure(
                    "consenso.witnesses is set, but partitions have no witnesses: each member would hold full copies.",
                    "Use only members that can hold data.");
        } else if (peers.listsStandby()) {
            throw new StartFailure(
                    "consenso.autopilot.members has a stand-by, but partitions cannot have stand-bys.",
                    "Remove the stand-bys, and use an archive for a second site.");
        } else if (peers.wanted().isEmpty() && peers.addresses().size() < copies) {
            throw new StartFailure(
                    "consenso.copies is " + copies + ", but consenso.members has only "
                            + peers.addresses().keySet() + ".",
                    "List more members, or lower consenso.copies.");
        }
    }

    private Node open(Storage storage, NettyOptions network, NodeOptions limits) {
        try {
            requireNoRenaming(((RocksStorage) storage).groups());
            Node started = Node.start(NettyTransport.bind(network), _ -> storage, limits);
            settings.properties().retiredGroups().forEach(new NodeAccess(started)::retire);
            return started;
        } catch (BindException e) {
            throw closing(
                    storage,
                    new StartFailure(
                            "Consenso " + e.getMessage() + ".",
                            "Stop the process that uses the port, or correct the address of '" + peers.self()
                                    + "'. If that is no address of this machine, set consenso.listen, for example to 0.0.0.0:"
                                    + network.listen().getPort() + ".",
                            e));
        } catch (IOException e) {
            throw closing(storage, NetworkSettings.failure(e, network));
        } catch (RuntimeException e) {
            throw closing(storage, e);
        }
    }

    private Storage openStorage(RocksOptions storageOptions) {
        try {
            return RocksStorage.at(data, storageOptions).open(peers.self());
        } catch (UnusableStorageException e) {
            throw new StartFailure(
                    "consenso.data (" + data + ") cannot be used: " + e.problem() + ".",
                    e.kind().advice()
                            + (e.kind() == UnusableStorageException.Kind.IN_USE
                                    ? " In a test, add @InMemoryConsenso."
                                    : ""),
                    e);
        } catch (IOException e) {
            throw new StartFailure(
                    "consenso.data (" + data + ") cannot be used: " + e + ".", "Check the path and its disk.", e);
        }
    }

    private static RuntimeException closing(Storage storage, RuntimeException failure) {
        try {
            storage.close();
        } catch (IOException e) {
            failure.addSuppressed(e);
        }
        return failure;
    }

    /** A group without a bean is no error by itself, because a rollback to an earlier version leaves one. */
    private void requireNoRenaming(List<String> stored) {
        GroupBeans beans = settings.beans();
        List<String> retired = settings.properties().retiredGroups();
        List<String> unused = stored.stream()
                .filter(group ->
                        !beans.names().contains(group) && !beans.isOfPartitions(group) && !retired.contains(group))
                .map(group -> PartitionSets.ownerOf(group).orElse(group))
                .filter(name -> !retired.contains(name))
                .distinct()
                .toList();
        List<String> added = Stream.concat(
                        beans.names().stream().filter(group -> !stored.contains(group)),
                        beans.partitionNames().stream()
                                .filter(name -> groupsOf(name, stored).findAny().isEmpty()))
                .filter(beans::isOfApplication)
                .toList();
        Optional<String> moved = beans.names().stream()
                .filter(group -> !stored.contains(group) || retired.contains(group))
                .flatMap(group -> beans.renamingProperty(group).stream())
                .findFirst();
        if (!unused.isEmpty() && moved.isPresent()) {
            throw new StartFailure(
                    data + " has the data of the groups " + unused + ", which have no state machine, and " + moved.get()
                            + " names a new or retired group. Its locks would not exclude those of the former one.",
                    "Leave " + moved.get()
                            + " as it was. If the old groups are given up, stop all processes that use them,"
                            + " and set consenso.retired-groups=" + String.join(",", unused) + ".");
        } else if (!Collections.disjoint(unused, added)) {
            throw new StartFailure(
                    data + " has the data of " + unused + ", but " + added
                            + " would begin empty, because a group cannot become partitions, nor the reverse.",
                    "Keep the former bean, add the new one under another name, and copy the state with commands.");
        } else if (!unused.isEmpty() && !added.isEmpty()) {
            throw new StartFailure(
                    data + " has the data of the groups " + unused + ", which have no state machine. The groups "
                            + added + " would begin empty.",
                    "If a bean was renamed, keep its data with @ReplicatedGroup(\"" + unused.getFirst()
                            + "\"). If the old groups are given up, set consenso.retired-groups="
                            + String.join(",", unused) + ".");
        } else if (!unused.isEmpty()) {
            LOG.warn(
                    "{} has the data of the groups {}, which have no state machine. If they are given up, list them in consenso.retired-groups."
                            + " If one has the locks of this application, name it in consenso.coordination.group or consenso.shedlock.group",
                    data,
                    unused);
        }
    }

    private static Stream<String> groupsOf(String partitions, List<String> stored) {
        return stored.stream().filter(group -> PartitionSets.ownerOf(group).equals(Optional.of(partitions)));
    }

    @Override
    public Partitions startPartitions(String name) {
        try {
            return sets.start(name, node, holders, partitions -> partitions.autopilot(steering(name)), _ -> {});
        } catch (IOException | RuntimeException e) {
            throw failure(
                    "partitions '" + name + "'",
                    e,
                    "consenso.partitions and consenso.engine must stay as they were when " + data + " was created.");
        }
    }

    @Override
    public Replica start(String group) {
        ReplicatedState machine = settings.beans().machine(group);
        try {
            return start(group, settings.customized(group, builder(group).stateMachine(machine), options));
        } catch (IOException | RuntimeException e) {
            throw failure(
                    "group '" + group + "'",
                    e,
                    "consenso.engine, consenso.witnesses and the ids in consenso.members must stay as they were when "
                            + data
                            + " was created. To change the members or to begin from a backup, use consenso.autopilot.members.");
        }
    }

    /** Returns an unexpected exception as it is. */
    private RuntimeException failure(String subject, Exception cause, String rulesOfProperties) {
        String cannotStart = "The " + subject + " cannot start: ";
        Optional<String> ofStateMachine = ForeignText.explanation(cause);
        if (ofStateMachine.isPresent()) {
            // The report of Boot has no stack trace.
            LOG.error("The state machine of the {} cannot load its state", subject, cause);
            return new StartFailure(
                    cannotStart + "its state machine has thrown " + ForeignText.line(cause.toString())
                            + ". The stack trace is in the log above.",
                    ofStateMachine.get() + ".",
                    cause);
        } else if (cause instanceof IOException) {
            return new StartFailure(
                    cannotStart + ForeignText.line(cause.toString()) + ".",
                    "Check " + data
                            + " and its disk. The command 'consenso verify' examines the data of a stopped member.",
                    cause);
        } else if (cause instanceof RuntimeException unexpected && !(cause instanceof IllegalArgumentException)) {
            return unexpected;
        }
        return new StartFailure(
                cannotStart + ForeignText.reason(cause) + ".", "Correct the properties. " + rulesOfProperties, cause);
    }

    private Replica.Builder builder(String group) {
        Replica.Builder replica = node.replica(group).engine(engine);
        if (peers.wanted().isPresent()) {
            // The autopilot asks each other member whether it is a witness.
            return replica.witnesses(
                    witnesses.stream().filter(peers.self()::equals).toList());
        }
        return replica.voters(peers.addresses().keySet()).witnesses(witnesses).formWithout(formWithout);
    }

    private Replica start(String group, Replica.Builder replica) throws IOException {
        if (peers.wanted().isEmpty()) {
            return replica.start();
        }
        Autopilot autopilot = Autopilot.start(replica, peers.wanted().get(), steering(group));
        autopilots.add(autopilot);
        return autopilot.replica();
    }

    private AutopilotOptions steering(String name) {
        return steering.withMayFound(steering.mayFound()
                || settings.properties().autopilot().newGroups().contains(name));
    }

    /** The threads of the library are daemons, so a member without a web server would end right after its start. */
    @Override
    public void started() {
        Thread keepAlive = Surroundings.library().newThread("consenso-keep-alive", closed::join);
        keepAlive.setDaemon(false);
        keepAlive.start();
    }

    @Override
    public Node node() {
        return node;
    }

    @Override
    public Health probe() {
        return HealthReport.probe(node, sets, true);
    }

    @Override
    public HealthReport report() {
        return HealthReport.of("member", node, sets, probe(), healthOfUsers());
    }

    @Override
    public void close() {
        if (!closed.complete(true)) {
            return;
        }
        Duration leaving = autopilots.isEmpty() ? Duration.ZERO : steering.leaveTimeout();
        Shutdown.drainAndClose(
                sets.all(),
                List.copyOf(autopilots),
                this::closeNode,
                leftOf(leaving.plus(settings.properties().shutdownTimeout())),
                settings.properties().drainTimeout());
    }

    private void closeNode() throws IOException {
        try {
            node.close();
        } finally {
            peers.pods().ifPresent(StatefulSetMembers::close);
        }
    }
}
