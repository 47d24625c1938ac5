// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.Status;
import io.consenso.TypedGroup;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.partitions.PartitionCalls;
import io.consenso.partitions.PartitionClient;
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
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/**
 * Simulated nodes n1, n2 and so on that run the partitions "orders", with remote clients. Each process knows only the peers that
 * it was told. A node that deletes the data of a voter fails the test, and so does an error in the log of the partitions.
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

    private final EngineFactory<?> engine;
    private final SortedMap<Integer, Running> running = new TreeMap<>();
    private final Map<Integer, Exception> refusedStarts = new TreeMap<>();
    private final List<String> deletions = new ArrayList<>();
    private final ch.qos.logback.classic.Logger logger =
            (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("io.consenso.partitions");
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Map<PeerId, String> wanted = Map.of();
    private int clients;

    private record Running(Node node, Partitions partitions) {}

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
        log.start();
        logger.addAppender(log);
    }

    public static PeerId n(int number) {
        return PeerId.of("n" + number);
    }

    public static int number(PeerId node) {
        return Integer.parseInt(node.value().substring(1));
    }

    public SimulatedNode node(int number) {
        return simulation.node(n(number));
    }

    public Partitions on(int number) {
        return Objects.requireNonNull(running.get(number), () -> n(number) + " does not run: " + refusedStarts)
                .partitions();
    }

    public Set<Integer> running() {
        return new TreeSet<>(running.keySet());
    }

    public Optional<Exception> refusedStart(int number) {
        return Optional.ofNullable(refusedStarts.get(number));
    }

    /** Returns a line "node group" for each deletion. */
    public List<String> deletions() {
        return deletions;
    }

    public List<String> warnings() {
        return log.list.stream()
                .filter(event -> event.getLevel().equals(Level.WARN))
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    public String group(int partition) {
        return partition < 0 ? NAME + ".directory" : NAME + "." + partition + "-of-" + count;
    }

    public void want(int... numbers) {
        Map<PeerId, String> next = new TreeMap<>();
        Arrays.stream(numbers).forEach(number -> next.put(n(number), n(number).value()));
        wanted = next;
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
        for (int number : numbers) {
            SimulatedNode machine = node(number);
            machine.program(process -> start(number, process));
            if (machine.isUp()) {
                machine.start();
            } else {
                machine.restart();
            }
        }
    }

    private void start(int number, SimulatedNode process) {
        process.onDeath(death -> running.remove(number));
        refusedStarts.remove(number);
        try {
            Storage storage = checked(number, process.storage());
            Node node = Node.start(knowing(process.transport()), self -> storage, process.host());
            Partitions.Builder builder = Partitions.builder(NAME)
                    .partitions(count)
                    .engine(engine)
                    .stateMachine(partition -> new Tally())
                    .options(options.build())
                    .autopilot(autopilots);
            settings.accept(number, builder);
            Partitions partitions = builder.start(node, () -> wanted);
            running.put(number, new Running(node, partitions));
            afterStart.accept(partitions);
        } catch (IOException | IllegalArgumentException e) {
            refusedStarts.put(number, e);
        }
    }

    private Storage checked(int number, Storage storage) {
        return new ForwardingStorage(storage) {
            @Override
            public void removeGroup(String group) throws IOException {
                boolean hasData = log(group).lastIndex() > 0;
                Optional<Membership> newest = replicasOf(group)
                        .map(Replica::status)
                        .filter(status -> status.role() == Role.LEADER
                                && status.membership().index() <= status.commitIndex())
                        .max(Comparator.comparingLong(Status::epoch))
                        .map(Status::membership);
                assertThat(hasData
                                && newest.filter(members -> members.isVoter(n(number)))
                                        .isPresent())
                        .as("%s deletes %s, which has the members %s", n(number), group, newest)
                        .isFalse();
                deletions.add(n(number) + " " + group);
                super.removeGroup(group);
            }
        };
    }

    /** The simulator's own transport lists all processes, which would hide a search that cannot find them. */
    private static Transport knowing(Transport transport, PeerId... first) {
        Set<PeerId> known = new TreeSet<>(List.of(first));
        known.add(transport.self());
        return new ForwardingTransport(transport) {
            @Override
            public Set<PeerId> peers() {
                return Set.copyOf(known);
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

    public Stream<Replica> replicasOf(String group) {
        return running.values().stream()
                .flatMap(process -> Stream.ofNullable(process.node().groups().get(group)));
    }

    public void crash(int... numbers) {
        Arrays.stream(numbers).forEach(number -> node(number).crash());
    }

    /** Crashes the nodes and gives them empty disks. */
    public void wipe(int... numbers) {
        crash(numbers);
        Arrays.stream(numbers).forEach(number -> node(number).disk().wipe());
    }

    /** Closes the partitions and the node, which drains an unwanted one, and then ends the process. */
    public CompletableFuture<Boolean> stop(int number) {
        Running process = Objects.requireNonNull(running.get(number));
        return node(number)
                .call(() -> {
                    process.partitions().close();
                    running.remove(number);
                    try {
                        process.node().close();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                    return CompletableFuture.completedFuture(true);
                })
                .whenComplete((done, failure) -> simulation.after(Duration.ZERO, node(number)::kill));
    }

    /** Runs a tool on the storage of a node that is down. */
    public void offline(int number, StorageTool tool) {
        SimulatedNode machine = node(number);
        machine.kill();
        machine.program(process -> {});
        machine.restart();
        machine.run(() -> {
            try {
                tool.run(machine.storage());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        machine.kill();
    }

    /** Works on a storage that no node uses. */
    public interface StorageTool {
        void run(Storage storage) throws IOException;
    }

    /** Takes a backup of a partition, or with -1 of the directory. */
    public byte[] backup(int partition) {
        SimulatedNode tool = simulation.node(PeerId.of("tool" + ++clients));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        await(tool.call(() -> Client.open(tool.transport(), group(partition), ClientOptions.defaults(), tool.host())
                .admin()
                .backup(out)));
        tool.kill();
        return out.toByteArray();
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
        return new Caller(
                process,
                PartitionClient.open(
                        knowing(process.transport(), n(contact)), NAME, ClientOptions.defaults(), process.host()));
    }

    public void run(long millis) {
        simulation.run(Duration.ofMillis(millis));
    }

    public <T> T await(CompletableFuture<T> future) {
        assertThat(simulation.runUntil(future::isDone, LONG)).as(this::describe).isTrue();
        return future.join();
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
        return running.keySet().stream().findFirst().flatMap(number -> {
            Partitions partitions = on(number);
            CompletableFuture<Optional<Placement>> placement =
                    node(number).call(partitions::placement).handle((known, failure) -> Optional.ofNullable(known));
            simulation.runUntil(placement::isDone, Duration.ofMillis(300));
            return placement.getNow(Optional.empty());
        });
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
                && wanted.keySet().stream()
                        .map(PartitionedCluster::number)
                        .allMatch(number -> running.containsKey(number)
                                && on(number).health().isReady()));
    }

    public String describe() {
        StringBuilder text = new StringBuilder(
                "seed " + simulation.seed() + ", wanted " + wanted.keySet() + ", refused " + refusedStarts);
        running.forEach((number, process) -> {
            text.append("\n" + n(number) + ": " + process.partitions().health() + " "
                    + process.partitions().advice());
            process.node().groups().forEach((group, replica) -> {
                if (replica.advice().isPresent() || !replica.health().isReady()) {
                    text.append("\n  " + group + " " + replica.standing().phase() + " "
                            + replica.status().role() + " " + replica.status().membership() + " "
                            + replica.healthWithoutAdvice().problem() + " " + replica.advice());
                }
            });
        });
        return text + "\n" + tryPlacement().map(Placement::toString).orElse("no placement");
    }

    @Override
    public void close() {
        logger.detachAppender(log);
        simulation.close();
        assertThat(log.list).noneMatch(event -> event.getLevel().equals(Level.ERROR));
    }
}
