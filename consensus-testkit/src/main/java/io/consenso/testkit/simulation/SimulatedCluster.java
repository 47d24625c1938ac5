// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.simulation;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.DiskState;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.ReplicatedState;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import io.consenso.Status;
import io.consenso.autopilot.Autopilot;
import io.consenso.autopilot.AutopilotOptions;
import io.consenso.autopilot.WantedMembers;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Node;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.faults.Faults;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A group of replicas, one on each node of a simulation. They are the same {@link Replica} classes that run in
 * production.
 *
 * <p>Nodes may be crashed, restarted and paused directly or by {@link Faults}. Each start of a node starts its replica.
 *
 * @param <S> the state machine, of any style of replication
 */
public final class SimulatedCluster<S extends ReplicatedState> extends SimulatedGroup<Replica> {
    /** A run must not depend on the heap of the JVM. */
    private static final NodeOptions DEFAULT_NODE_OPTIONS =
            NodeOptions.builder().memoryBytesMax(4L << 30).build();

    private final Function<PeerId, S> newMachine;
    private final Map<PeerId, S> machines = new HashMap<>();
    private final Map<PeerId, Throwable> halted = new LinkedHashMap<>();

    /** The number of the start at which a member refused to start, if it was the last one. */
    private final Map<PeerId, Integer> refusedStarts = new HashMap<>();

    private final List<Function<PeerId, ReplicaListener>> listeners = new ArrayList<>();
    private Function<PeerId, ? extends EngineFactory<?>> engines;
    private Function<PeerId, ReplicaOptions> options = _ -> ReplicaOptions.defaults();
    private NodeOptions nodeOptions = DEFAULT_NODE_OPTIONS;
    private Function<PeerId, ? extends Collection<PeerId>> voters;
    private Optional<EngineFactory<?>> wrongEngine = Optional.empty();
    private List<PeerId> formWithout = List.of();
    private Set<PeerId> joining = new TreeSet<>();
    private Set<PeerId> witnesses = Set.of();
    private BiFunction<SimulatedNode, Storage, Storage> storages = (_, simulated) -> simulated;
    private BiFunction<SimulatedNode, Transport, Transport> transports = (_, simulated) -> simulated;
    private BiFunction<SimulatedNode, Host, Host> hosts = (_, simulated) -> simulated;

    private final Map<PeerId, MemberSetup> setups = new HashMap<>();
    private Set<MemberSetup.Kind> knownSetups = Set.of(MemberSetup.Kind.AGREED);
    private final Map<PeerId, Autopilot> autopilots = new HashMap<>();
    private Optional<Function<PeerId, WantedMembers>> wanted = Optional.empty();
    private Function<PeerId, AutopilotOptions> autopilotOptions = _ -> AutopilotOptions.defaults();
    private boolean closesMachines;
    private Consumer<PeerId> diskReplaced = _ -> {};
    private final Map<PeerId, Integer> diskLosses = new HashMap<>();

    private SimulatedCluster(
            Simulation simulation, String name, EngineFactory<?> engine, int size, Function<PeerId, S> newMachine) {
        super(simulation, name, "n", size);
        this.engines = _ -> engine;
        this.newMachine = newMachine;
        this.voters = _ -> peers();
        nodes().forEach(SimulatedNode::setInCluster);
        peers().forEach(peer -> programReplica(peer));
    }

    /** Creates replicas named n1, n2 and so on. They begin at {@link #start()}. */
    public static <S extends ReplicatedState> SimulatedCluster<S> of(
            Simulation simulation, EngineFactory<?> engine, int size, Supplier<S> machines) {
        return ofEach(simulation, engine, size, _ -> machines.get());
    }

    /** As {@link #of}, but the function makes the state machine of each member. */
    public static <S extends ReplicatedState> SimulatedCluster<S> ofEach(
            Simulation simulation, EngineFactory<?> engine, int size, Function<PeerId, S> machines) {
        return new SimulatedCluster<>(simulation, DEFAULT_NAME, engine, size, machines);
    }

    /**
     * Creates a further group on the same nodes. Its replicas share the transport, the storage and the host of this
     * group, and start with it. Call this before the start.
     */
    public <T extends ReplicatedState> SimulatedCluster<T> furtherGroup(
            String name, EngineFactory<?> engine, Function<PeerId, T> machines) {
        return new SimulatedCluster<>(simulation(), name, engine, peers().size(), machines);
    }

    /** Sets the options of replicas that start from now on. */
    public SimulatedCluster<S> options(ReplicaOptions bounds) {
        return options(_ -> bounds);
    }

    /** As {@link #options(ReplicaOptions)}, but different for each member. */
    public SimulatedCluster<S> options(Function<PeerId, ReplicaOptions> boundsOf) {
        options = boundsOf;
        return this;
    }

    /**
     * Sets the options of nodes that start from now on. Set the same for all groups on these nodes. Default: a memory
     * budget of 4 GiB.
     */
    public SimulatedCluster<S> nodeOptions(NodeOptions limits) {
        nodeOptions = limits;
        return this;
    }

    /** Sets the engine of each replica that starts from now on. */
    public SimulatedCluster<S> engine(Function<PeerId, ? extends EngineFactory<?>> engineOf) {
        engines = engineOf;
        return this;
    }

    /** Returns whether the engine of this member {@linkplain EngineFactory#canRepair() can repair} damaged data. */
    public boolean canRepair(PeerId peer) {
        return engines.apply(peer).canRepair();
    }

    /** Returns the voters that the first member is given. */
    Set<PeerId> founders() {
        return new TreeSet<>(voters.apply(peer(1)));
    }

    /** Lets the member use {@code join} from its next start on. Returns false if it already does. */
    boolean addJoining(PeerId peer) {
        return joining.add(peer);
    }

    /** Returns the engine with which this member would start now. */
    EngineFactory<?> engineOf(PeerId peer) {
        return engines.apply(peer);
    }

    /** Sets the engine for {@link MemberSetup.Kind#OTHER_SETTINGS}. */
    public SimulatedCluster<S> wrongEngine(EngineFactory<?> engine) {
        wrongEngine = Optional.of(engine);
        return this;
    }

    /** Sets the voters that each replica is given from its next start on. Default: all members. */
    public SimulatedCluster<S> voters(Function<PeerId, ? extends Collection<PeerId>> votersOf) {
        voters = votersOf;
        return this;
    }

    /** Starts the other replicas from now on with {@link Replica.Builder#formWithout} these members. */
    public SimulatedCluster<S> formWithout(PeerId... missing) {
        formWithout = List.of(missing);
        return this;
    }

    /**
     * Starts each replica from now on with an {@link Autopilot}, in place of voters or {@link #joining}. The address of a
     * node is its id.
     */
    public SimulatedCluster<S> autopilot(
            Function<PeerId, WantedMembers> wantedBy, Function<PeerId, AutopilotOptions> optionsOf) {
        wanted = Optional.of(wantedBy);
        autopilotOptions = optionsOf;
        return this;
    }

    /** Returns the autopilot of a member; empty if the member is down or was started without one. */
    public Optional<Autopilot> autopilot(PeerId peer) {
        return Optional.ofNullable(autopilots.get(peer))
                .filter(last -> replica(peer).equals(Optional.of(last.replica())));
    }

    /** Calls {@link Autopilot#close} on this member. The future fails if the member is down or crashes meanwhile. */
    public CompletableFuture<Boolean> closeAutopilot(PeerId peer) {
        return call(peer, _ -> {
            autopilot(peer).ifPresent(Autopilot::close);
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Makes these members witnesses. Call this before the start. */
    public SimulatedCluster<S> witnesses(PeerId... peers) {
        witnesses = Set.of(peers);
        return this;
    }

    /** Returns whether the member is a witness. */
    public boolean isWitness(PeerId peer) {
        return witnesses.contains(peer);
    }

    /** Returns the members that have a state machine, in the order of their names. */
    public List<PeerId> peersWithData() {
        return witnesses.isEmpty()
                ? peers()
                : peers().stream().filter(peer -> !isWitness(peer)).toList();
    }

    /** Starts these replicas from now on with {@link Replica.Builder#join}. */
    public SimulatedCluster<S> joining(Collection<PeerId> peers) {
        joining = new TreeSet<>(peers);
        return this;
    }

    /**
     * Sets the storage of each replica that starts from now on. The function gets the simulated storage and returns it,
     * a wrapper, or another storage. Another storage blocks with {@link SimulatedNode#takes} and closes its files in
     * {@link SimulatedNode#onDeath}. If the function throws {@link UncheckedIOException}, the member does not start.
     */
    public SimulatedCluster<S> storage(BiFunction<SimulatedNode, Storage, Storage> storageOf) {
        storages = storageOf;
        return this;
    }

    /**
     * Sets the transport of each replica that starts from now on. The function gets the simulated transport and returns
     * it, a wrapper, or another transport. Another transport delivers frames within {@link SimulatedNode#run} or on
     * lanes of the receiving node.
     */
    public SimulatedCluster<S> transport(BiFunction<SimulatedNode, Transport, Transport> transportOf) {
        transports = transportOf;
        return this;
    }

    /** Sets the host of each replica that starts from now on: the simulated one, or a wrapper around it. */
    public SimulatedCluster<S> host(BiFunction<SimulatedNode, Host, Host> hostOf) {
        hosts = hostOf;
        return this;
    }

    /** Adds a listener to every replica that starts from now on. */
    public SimulatedCluster<S> listener(Function<PeerId, ReplicaListener> listenerOf) {
        listeners.add(listenerOf);
        return this;
    }

    /**
     * Closes each state machine that is {@link AutoCloseable} when its process ends, also by a crash. A {@link DiskState}
     * and its views are freed without this call.
     */
    public SimulatedCluster<S> closingMachines() {
        closesMachines = true;
        return this;
    }

    /** Sets a callback that runs before the disk of a member is replaced by an empty one. */
    public SimulatedCluster<S> onDiskReplaced(Consumer<PeerId> told) {
        diskReplaced = told;
        return this;
    }

    /** Declares which {@linkplain #setup setups} the engines and options of this cluster support. */
    public SimulatedCluster<S> setups(Set<MemberSetup.Kind> known) {
        knownSetups = Set.copyOf(known);
        return this;
    }

    /** Returns the current setup of a member. */
    public MemberSetup setup(PeerId peer) {
        return setups.getOrDefault(peer, MemberSetup.AGREED);
    }

    /** Sets the setup of a member from its next start on. Returns false if this cluster does not support it. */
    public boolean setUp(PeerId peer, MemberSetup setup) {
        boolean isKnown = knownSetups.contains(setup.kind())
                && (setup.kind() != MemberSetup.Kind.OTHER_SETTINGS || wrongEngine.isPresent());
        if (isKnown) {
            setups.put(peer, setup);
        }
        return isKnown;
    }

    /** Starts all replicas. */
    @Override
    public SimulatedCluster<S> start() {
        super.start();
        return this;
    }

    /** Returns a member's replica; empty if it is down or did not start. */
    public Optional<Replica> replica(PeerId peer) {
        return process(peer);
    }

    /** Returns a member's state machine. Throws {@link IllegalStateException} if it is down. */
    public S machine(PeerId peer) {
        S machine = machines.get(peer);
        if (machine == null || process(peer).isEmpty()) {
            throw isDown(peer);
        }
        return machine;
    }

    /** Returns a member's status. Throws {@link IllegalStateException} if it is down. */
    public Status status(PeerId peer) {
        return replica(peer).orElseThrow(() -> isDown(peer)).status();
    }

    /**
     * Restarts the member with an empty disk. Then calls {@code replaceStorage} on the leader, as an operator does, until
     * the group counts the new disk. That needs a leader, so it waits while the other voters are no majority.
     */
    public void replaceDisk(PeerId peer) {
        loseDisk(peer);
        new DiskReplacement(this, peer).begin();
    }

    /**
     * Restarts the member with an empty disk and {@link Replica.Builder#join}, also at later starts. The group must have
     * removed it before.
     */
    public void joinWithEmptyDisk(PeerId peer) {
        joining.add(peer);
        loseDisk(peer);
    }

    /** Restarts the member with an empty disk without telling it, as when a directory is not mounted. */
    public void loseDisk(PeerId peer) {
        SimulatedNode node = node(peer);
        node.crash();
        diskReplaced.accept(peer);
        diskLosses.merge(peer, 1, Integer::sum);
        node.disk().wipe();
        programReplica(peer);
        node.restart();
    }

    int diskLosses(PeerId peer) {
        return diskLosses.getOrDefault(peer, 0);
    }

    /** Lets the member run its replica again from its next start on, after its node has run another program. */
    public void programReplica(PeerId peer) {
        program(peer, this::boot);
    }

    /** Returns why members halted or did not start, including members that were restarted since. */
    public Map<PeerId, Throwable> halted() {
        return Collections.unmodifiableMap(new LinkedHashMap<>(halted));
    }

    /** Returns whether the member's process runs, but its replica has halted or refused to start. */
    public boolean isHalted(PeerId peer) {
        SimulatedNode node = node(peer);
        return node.isUp()
                && replica(peer)
                        .map(replica -> replica.status().fault().isPresent())
                        .orElseGet(() -> refusedStarts.getOrDefault(peer, -1) == node.incarnations());
    }

    /** Returns the leader with the highest epoch. */
    public Optional<PeerId> leader() {
        PeerId leader = null;
        long epoch = Long.MIN_VALUE;
        for (PeerId peer : peers()) {
            Status status = replica(peer).map(Replica::status).orElse(null);
            if (status != null && status.role() == Role.LEADER && status.epoch() > epoch) {
                leader = peer;
                epoch = status.epoch();
            }
        }
        return Optional.ofNullable(leader);
    }

    /** Waits until a majority follows a leader, and returns it. Throws {@link AssertionError} at the limit. */
    public PeerId awaitLeader(Duration limit) {
        if (!simulation().runUntil(() -> leader().filter(this::isFollowed).isPresent(), limit)) {
            throw new AssertionError("no leader within " + limit + ": " + describe());
        }
        return leader().orElseThrow();
    }

    /** Waits until all members have applied all committed entries. Throws {@link AssertionError} at the limit. */
    public void awaitConverged(Duration limit) {
        if (!simulation().runUntil(this::isConverged, limit)) {
            throw new AssertionError("no convergence within " + limit + ": " + describe());
        }
    }

    /** Submits a command on this member. The future fails with {@link ProcessCrashed} if the member crashes. */
    public CompletableFuture<Bytes> propose(PeerId peer, Bytes command) {
        return call(peer, replica -> replica.propose(command));
    }

    /** Submits a query on this member. */
    public CompletableFuture<Bytes> query(PeerId peer, Bytes query, ReadMode mode) {
        return call(peer, replica -> replica.query(query, mode));
    }

    /** Submits requests on this member in one {@link Replica#batch}. */
    public List<CompletableFuture<Bytes>> batch(
            PeerId peer, List<? extends Function<Replica, CompletableFuture<Bytes>>> requests) {
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        return IntStream.range(0, requests.size())
                .mapToObj(i -> call(peer, replica -> {
                    if (answers.isEmpty()) {
                        replica.batch(() -> requests.forEach(request -> answers.add(request.apply(replica))));
                    }
                    return answers.get(i);
                }))
                .toList();
    }

    /** Takes a snapshot on this member. */
    public CompletableFuture<SnapshotMeta> checkpoint(PeerId peer) {
        return call(peer, Replica::checkpoint);
    }

    /** Hands leadership over from this member to another one. */
    public CompletableFuture<Void> transferLeadership(PeerId leader, PeerId to) {
        return call(leader, replica -> LeaderCalls.of(replica).transferLeadership(to));
    }

    /** Changes the members of the group on its leader. The function gets the current ones. */
    public CompletableFuture<Membership> changeMembership(PeerId leader, UnaryOperator<Membership> change) {
        return call(
                leader,
                replica -> LeaderCalls.of(replica)
                        .changeMembership(change.apply(replica.status().membership())));
    }

    /** Replaces the lost storage of a member on the leader. The member must run with an empty disk. */
    public CompletableFuture<Membership> replaceStorage(PeerId leader, PeerId peer) {
        return call(leader, replica -> LeaderCalls.of(replica).replaceStorage(peer));
    }

    /** Returns the seed and a line with the status of each member, for messages of failed tests. */
    @Override
    public String describe() {
        StringBuilder text = new StringBuilder("seed " + simulation().seed());
        for (PeerId peer : peers()) {
            text.append(System.lineSeparator()).append(node(peer));
            replica(peer).ifPresent(replica -> text.append(' ').append(replica.status()));
            replica(peer).flatMap(Replica::migration).ifPresent(migration -> text.append(" " + migration));
        }
        return text.toString();
    }

    private Optional<Replica> boot(SimulatedNode node) {
        S machine = newMachine.apply(node.peer());
        try {
            Replica replica = start(node, TimedMachine.of(node, closesMachines, machine));
            machines.put(node.peer(), machine);
            return Optional.of(replica);
        } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
            halted.put(node.peer(), e);
            refusedStarts.put(node.peer(), node.incarnations());
            return Optional.empty();
        }
    }

    private Replica start(SimulatedNode node, ReplicatedState machine) throws IOException {
        boolean joins = joining.contains(node.peer()) || wanted.isPresent();
        boolean hasOtherVoters = isMisconfigured(node, MemberSetup.Kind.OTHER_VOTERS)
                && !joins
                && !founders().equals(Set.copyOf(otherVoters(node.peer())));
        boolean hasOtherSettings = isMisconfigured(node, MemberSetup.Kind.OTHER_SETTINGS);
        Collection<PeerId> founders = hasOtherVoters ? otherVoters(node.peer()) : voters.apply(node.peer());
        Replica.Builder builder = node.runtime(() -> Node.start(
                        transports.apply(node, node.transport()),
                        _ -> storages.apply(node, node.storage()),
                        nodeOptions,
                        hosts.apply(node, node.host())))
                .replica(name())
                .voters(founders)
                .formWithout(formWithout.stream()
                        .filter(peer -> !peer.equals(node.peer()))
                        .toList())
                .witnesses(witnesses.stream()
                        .filter(peer -> joins ? peer.equals(node.peer()) : founders.contains(peer))
                        .toList())
                .engine(hasOtherSettings ? wrongEngine.orElseThrow() : engines.apply(node.peer()))
                .stateMachine(machine)
                .options(options.apply(node.peer()))
                .listener(new HaltListener(node.peer()));
        if (joins) {
            builder.join();
        }
        listeners.forEach(listenerOf -> builder.listener(listenerOf.apply(node.peer())));
        Replica replica = wanted.isPresent() ? startAutopilot(node.peer(), builder) : builder.start();
        if (hasOtherVoters || hasOtherSettings) {
            throw new AssertionError(node.peer() + " started with other voters or settings than its group has");
        }
        return replica;
    }

    private Replica startAutopilot(PeerId peer, Replica.Builder builder) throws IOException {
        Autopilot started = Autopilot.start(builder, wanted.orElseThrow().apply(peer), autopilotOptions.apply(peer));
        autopilots.put(peer, started);
        return started.replica();
    }

    /** The storage records the voters and the settings once it belongs to a group. */
    private boolean isMisconfigured(SimulatedNode node, MemberSetup.Kind kind) {
        return setup(node.peer()).kind() == kind && node.disk().log(name()).lastIndex() > 0;
    }

    /** Returns a wrong set of voters: the replica alone, one too few, or one that does not exist. */
    private List<PeerId> otherVoters(PeerId self) {
        long number = setup(self).number();
        if (number % 3 == 0) {
            return List.of(self);
        }
        List<PeerId> others = new ArrayList<>(peers());
        if (number % 3 == 1) {
            others.remove(peers().get(self.equals(peers().getFirst()) ? 1 : 0));
        } else {
            others.add(PeerId.of("unknown"));
        }
        return Collections.unmodifiableList(others);
    }

    private final class HaltListener implements ReplicaListener {
        private final PeerId peer;

        HaltListener(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void onHalted(Throwable cause) {
            halted.put(peer, cause);
        }
    }

    @Override
    RuntimeException down(PeerId peer) {
        return new ConsensusException.Halted(peer + " is down");
    }

    private boolean isFollowed(PeerId leader) {
        long followers = peers().stream()
                .filter(peer -> replica(peer).isPresent())
                .filter(peer -> status(peer).leader().equals(Optional.of(leader)))
                .count();
        return followers > peers().size() / 2;
    }

    private boolean isConverged() {
        long commit = 0;
        for (PeerId peer : peers()) {
            if (replica(peer).isEmpty()) {
                return false;
            }
            commit = Math.max(commit, status(peer).commitIndex());
        }
        long all = commit;
        return peersWithData().stream().allMatch(peer -> status(peer).appliedIndex() == all);
    }

    private static IllegalStateException isDown(PeerId peer) {
        return new IllegalStateException(peer + " is down");
    }
}
