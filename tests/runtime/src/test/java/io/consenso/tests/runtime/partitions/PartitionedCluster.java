// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.TypedGroup;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.Partitions;
import io.consenso.partitions.Placement;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.partitions.SimulatedPartitions;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * The {@link SimulatedPartitions} "orders" on the nodes n1, n2 and so on, with remote clients. An error in the log of the
 * partitions fails the test.
 */
public final class PartitionedCluster implements AutoCloseable {
    public static final String NAME = "orders";
    public static final Duration LONG = Duration.ofMinutes(5);

    public final Simulation simulation;
    public int count;
    public AutopilotOptions autopilots = AutopilotOptions.defaults().withInterval(Duration.ofMillis(100));
    public ReplicaOptions.Builder options = ReplicaOptions.builder().servesClients(true);

    /** Changes the settings of a node at each of its starts. */
    public BiConsumer<Integer, Partitions.Builder> settings = (number, builder) -> {};

    /** Runs in each process after the start of its partitions. */
    public Consumer<Partitions> afterStart = partitions -> {};

    /** Returns the storage of a node at each of its starts. */
    public Function<SimulatedNode, Storage> storages = SimulatedNode::storage;

    /** Returns the transport of a node at each of its starts. */
    public Function<SimulatedNode, Transport> transports = SimulatedNode::transport;

    private final EngineFactory<?> engine;
    private final SimulatedPartitions nodes;
    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.consenso.partitions");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Map<PeerId, String> wanted = Map.of();
    private int clients;

    /** Calls from one process. */
    public record Caller(SimulatedNode process, PartitionCalls calls) {
        public <T> CompletableFuture<T> call(
                int partition, Function<TypedGroup<Long, Bytes, Long, Long>, CompletableFuture<T>> call) {
            return process.call(() -> call.apply(calls.partition(partition).typed(Tally.SCHEMA)));
        }

        public CompletableFuture<Long> add(int partition) {
            return call(partition, group -> group.propose(1L));
        }

        public CompletableFuture<Long> read(int partition) {
            return call(partition, TypedGroup::query);
        }

        public CompletableFuture<Long> read(int partition, ReadMode mode) {
            return call(partition, group -> group.query(mode));
        }
    }

    public PartitionedCluster(long seed, EngineFactory<?> engine, int count) {
        simulation = new Simulation(seed);
        this.engine = engine;
        this.count = count;
        nodes = new SimulatedPartitions(simulation, NAME, new SimulatedPartitions.Program() {
            @Override
            public Partitions start(SimulatedNode process, Node node) throws IOException {
                return PartitionedCluster.this.start(process, node);
            }

            @Override
            public Storage storage(SimulatedNode process) {
                return storages.apply(process);
            }

            @Override
            public Transport transport(SimulatedNode process) {
                return transports.apply(process);
            }
        });
        log.start();
        logger.addAppender(log);
    }

    public static PeerId n(int number) {
        return SimulatedPartitions.n(number);
    }

    public static int number(PeerId node) {
        return Integer.parseInt(node.value().substring(1));
    }

    public SimulatedNode node(int number) {
        return simulation.node(n(number));
    }

    public Partitions on(int number) {
        return nodes.on(n(number))
                .orElseThrow(() -> new AssertionError(n(number) + " does not run: " + nodes.refusedStarts()));
    }

    public Set<Integer> running() {
        return nodes.running().stream().map(PartitionedCluster::number).collect(Collectors.toCollection(TreeSet::new));
    }

    public Optional<Exception> refusedStart(int number) {
        return Optional.ofNullable(nodes.refusedStarts().get(n(number)));
    }

    /** Returns a line "node group" for each deletion. */
    public List<String> deletions() {
        return nodes.deletions();
    }

    public List<String> warnings() {
        return log.list.stream()
                .filter(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    public String group(int partition) {
        return nodes.group(partition, count);
    }

    public void want(int... numbers) {
        wanted = SimulatedPartitions.addresses(
                Arrays.stream(numbers).mapToObj(PartitionedCluster::n).toList());
    }

    /** Gives the nodes three zones in turn. */
    public void useZones() {
        settings = settings.andThen((number, builder) -> builder.zone("z" + number % 3));
    }

    /** Starts these nodes as the wanted ones, and waits until all is in its place. */
    public Placement found(int... numbers) {
        return found(numbers, numbers);
    }

    /** Sets the wanted nodes, starts some, and waits until all is in its place. */
    public Placement found(int[] wantedNumbers, int... started) {
        want(wantedNumbers);
        boot(started);
        return awaitSettled();
    }

    /** Starts the processes, without waiting for them. */
    public void boot(int... numbers) {
        Arrays.stream(numbers).forEach(number -> nodes.boot(n(number)));
    }

    private Partitions start(SimulatedNode process, Node node) throws IOException {
        Partitions.Builder builder = Partitions.builder(NAME)
                .partitions(count)
                .engine(engine)
                .stateMachine(partition -> new Tally())
                .options(options.build())
                .autopilot(autopilots);
        settings.accept(number(process.peer()), builder);
        Partitions partitions = builder.start(node, () -> wanted);
        afterStart.accept(partitions);
        return partitions;
    }

    public Stream<Replica> replicasOf(String group) {
        return nodes.replicasOf(group);
    }

    public void crash(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).crash());
    }

    /** Crashes the nodes and gives them empty disks. */
    public void wipe(int... numbers) {
        crash(numbers);
        Arrays.stream(numbers).forEach(number -> nodes.wipe(n(number)));
    }

    /** Closes the partitions and the node, which drains an unwanted one, and then ends the process. */
    public CompletableFuture<Boolean> stop(int number) {
        return nodes.close(n(number))
                .whenComplete((done, failure) -> simulation.after(Duration.ZERO, node(number)::kill));
    }

    /** Stops the node, and runs a tool on its storage. */
    public void offline(int number, SimulatedPartitions.StorageTool tool) {
        nodes.offline(n(number), tool);
    }

    /** Takes a backup of a partition, or with -1 of the directory. */
    public byte[] backup(int partition) {
        return await(nodes.backup(group(partition))).toArray();
    }

    public void restore(int number, int partition, byte[] backup) {
        offline(
                number,
                storage -> Backup.restore(new ByteArrayInputStream(backup), storage, group(partition), n(number)));
    }

    public Caller member(int number) {
        return new Caller(node(number), on(number));
    }

    /** Opens a remote client that knows only this node. */
    public Caller client(int contact) {
        SimulatedNode process = simulation.node(PeerId.of("client" + ++clients));
        return new Caller(process, nodes.client(process, n(contact), ClientOptions.defaults()));
    }

    public void run(long millis) {
        simulation.run(Duration.ofMillis(millis));
    }

    public <T> T await(CompletableFuture<T> future) {
        runUntil(future::isDone);
        return future.join();
    }

    /** Checks the condition after each event, so that it finds a short moment. */
    public void runUntil(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, LONG)).as(this::describe).isTrue();
    }

    public boolean isReady(int number) {
        return nodes.on(n(number)).filter(own -> own.health().isReady()).isPresent();
    }

    /** Waits only for the health of the node, as a rollout does. */
    public void awaitReady(int number) {
        until(() -> isReady(number));
    }

    /** Checks the condition ten times per second. */
    public void until(BooleanSupplier condition) {
        long end = simulation.now() + LONG.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(simulation.now()).as(this::describe).isLessThan(end);
            run(100);
        }
    }

    /** Returns the placement, or empty if the directory does not answer. */
    public Optional<Placement> tryPlacement() {
        return running().stream().findFirst().flatMap(number -> nodes.placement(n(number), Duration.ofMillis(300)));
    }

    public Placement awaitPlacement(Predicate<Placement> condition) {
        List<Placement> found = new ArrayList<>();
        until(() -> {
            tryPlacement().filter(condition).ifPresent(found::add);
            return !found.isEmpty();
        });
        return found.get(0);
    }

    /** Waits until exactly the wanted nodes hold the partitions, all is in its place, and they are ready. */
    public Placement awaitSettled() {
        // The directory takes some time to miss a node that has just stopped.
        simulation.run(autopilots.interval().multipliedBy(8));
        return awaitPlacement(placement -> placement.isSettled()
                && placement.nodes().stream().map(Placement.Member::id).toList().equals(List.copyOf(wanted.keySet()))
                && wanted.keySet().stream().map(PartitionedCluster::number).allMatch(this::isReady));
    }

    public String describe() {
        return "seed " + simulation.seed() + ", wanted " + wanted.keySet() + ", " + nodes.describe();
    }

    @Override
    public void close() {
        logger.detachAppender(log);
        simulation.close();
        assertThat(log.list).noneMatch(event -> event.getLevel().equals(Level.ERROR));
    }
}
