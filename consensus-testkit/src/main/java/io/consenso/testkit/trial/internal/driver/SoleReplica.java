// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial.internal.driver;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.WaitingTimer;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.timer.LeaseTime;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.testkit.engine.MemoryLog;
import io.consenso.testkit.simulation.ForwardingHost;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trial.internal.check.Call;
import io.consenso.testkit.trial.internal.check.Outcome;
import io.consenso.testkit.trial.internal.check.Outcomes;
import io.consenso.testkit.trial.internal.check.RecordingMachine;
import io.consenso.testkit.trial.internal.environment.Build;
import io.consenso.testkit.trial.internal.environment.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The only replica of a simulated group, and a remote client of it. The wall clock stands still until a method moves
 * it, and lease timers count on it, too. Each method returns when the replica has done all that is due. It throws {@link AssertionError} if the replica
 * halts, or if a replay gives another outcome.
 */
public final class SoleReplica implements AutoCloseable {
    /** In virtual time, which passes without the wall clock. */
    private static final Duration WAIT_MAX = Duration.ofMinutes(10);

    private static final Duration FOR_EVER = Duration.ofDays(36_500);
    private static final long UNLIMITED = 1L << 50;
    private static final int ROUNDS_OF_TIMERS_MAX = 10_000;

    /** The replica takes no snapshot by itself. */
    private static final ReplicaOptions OPTIONS = ReplicaOptions.builder()
            .servesClients(true)
            .haltOnDivergence(true)
            .snapshotEvery(UNLIMITED, UNLIMITED, FOR_EVER)
            .build();

    private final Simulation simulation;
    private final Verdict verdict;
    private final Outcomes outcomes;
    private final SimulatedCluster<RecordingMachine> cluster;
    private final PeerId peer;
    private final SimulatedNode node;
    private final SimulatedNode caller;
    private final MemoryLog wholeLog = new MemoryLog();
    private final Map<String, Call> calls = new LinkedHashMap<>();
    private final Set<Bytes> queries = new LinkedHashSet<>();
    private final Map<String, Waiting> timers = new LinkedHashMap<>();
    private Build build;
    private String name;
    private @Nullable RecordingMachine machine;
    private @Nullable Client client;
    private boolean isClosed;

    /** A timer that has not fired, and when it was set or its lease began again. */
    private record Waiting(Outcome.Timer timer, long sinceMillis) {
        static final Comparator<Waiting> ORDER = Comparator.comparingLong(Waiting::dueMillis)
                .thenComparing(waiting -> waiting.timer().isLease());

        long dueMillis() {
            return timer.isLease()
                    ? sinceMillis + Math.min(Math.max(0, timer.millis()), FOR_EVER.toMillis())
                    : timer.millis();
        }
    }

    /** Prepares a replica with an empty disk. The name is that of the build in reports. */
    public SoleReplica(EngineFactory<?> engine, Build build, String name) {
        this(engine, build, name, 1);
    }

    /** A replica that continues the data of another one needs another seed, or it draws the same ids for its files. */
    SoleReplica(EngineFactory<?> engine, Build build, String name, long seed) {
        simulation = new Simulation(seed);
        verdict = new Verdict(simulation);
        outcomes = new Outcomes(verdict::found);
        this.build = build;
        this.name = name;
        cluster = SimulatedCluster.of(simulation, engine, 1, this::newMachine)
                .options(_ -> OPTIONS.toBuilder().version(this.build.version()).build())
                .storage((_, simulated) -> new Copying(simulated))
                .host((_, host) -> new LeasesOnWallClock(host))
                .closingMachines();
        peer = cluster.peer(1);
        node = cluster.node(peer);
        node.clock().stopWall(true);
        caller = simulation.node(PeerId.of("client"));
    }

    private RecordingMachine newMachine() {
        RecordingMachine created = new RecordingMachine(build.machines().get(), name, new Listener());
        machine = created;
        return created;
    }

    /** Expects these outcomes when the replica applies its log. */
    void expect(Outcomes.Source source, List<Call> recorded) {
        recorded.forEach(call -> outcomes.add(source, call));
    }

    /** Expects that the replica restores a snapshot with this version. */
    void expectSnapshot(int version) {
        outcomes.reaches(version);
    }

    /** Returns all entries that the replica has written, also those that a snapshot has replaced. */
    List<Entry> log() {
        return wholeLog.all();
    }

    SimulatedCluster<?> cluster() {
        return cluster;
    }

    /** Starts the replica. Closes this object if that fails. */
    public void start() {
        try {
            replay();
            awaitReady();
        } catch (Throwable t) {
            close();
            throw t;
        }
    }

    /** Starts the replica, but waits only until it has applied its log. It may still halt for a seal in that log. */
    void replay() {
        node.start();
        awaitLog();
    }

    /** Takes a snapshot, and starts a new state machine from it. */
    public void restart() {
        checkpoint();
        killAndStart();
    }

    /** Seals the log as a planned stop does, and starts this build. That applies the log after the snapshot again. */
    public void restart(Build next, String nextName) {
        requireOpen();
        next.requireNotBelow(build);
        rest();
        build = next;
        name = nextName;
        killAndStart();
    }

    private void killAndStart() {
        timers.replaceAll((_, waiting) -> new Waiting(waiting.timer(), timeMillis()));
        node.kill();
        node.restart();
        awaitLog();
        awaitReady();
    }

    /** Waits until the replica has accepted the seals of its log, and has fired the timers of a new version. */
    void awaitReady() {
        await(
                "become ready",
                () -> cluster.replica(peer)
                        .filter(replica -> replica.health().isReady()
                                && replica.status().version().library() == OPTIONS.libraryVersion())
                        .isPresent());
        fireDueTimers();
    }

    private void awaitLog() {
        long stored = node.storage().log(cluster.name()).lastIndex();
        await(
                "reach version " + build.version(),
                () -> cluster.replica(peer)
                        .map(Replica::status)
                        .filter(status -> status.leader().isPresent()
                                && status.appliedIndex() >= stored
                                && machine().version() == build.version())
                        .isPresent());
    }

    /** Lets the replica finish its work in the background, such as the seal of its last entry. */
    void rest() {
        requireOpen();
        verdict.pass(Duration.ofSeconds(1));
    }

    void checkpoint() {
        rest();
        await("take a snapshot", cluster.checkpoint(peer));
    }

    public Bytes propose(Bytes command) {
        requireOpen();
        CompletableFuture<Bytes> reply = caller.call(() -> client().propose(command));
        await("answer a command", reply::isDone);
        fireDueTimers();
        return cluster.await(reply, Duration.ZERO);
    }

    public Bytes query(Bytes query) {
        requireOpen();
        queries.add(query);
        return await("answer a query", cluster.query(peer, query, ReadMode.LINEARIZABLE));
    }

    private Client client() {
        if (client == null) {
            ClientOptions options = ClientOptions.defaults().withSessionTtl(FOR_EVER);
            client = Client.open(caller.transport(), cluster.name(), options, caller.host());
        }
        return client;
    }

    /** Closes the client, which ends its session. */
    public void expireSession() {
        requireOpen();
        Client closing = client;
        if (closing == null) {
            throw new IllegalStateException("there is no session; the next command opens one");
        }
        // After a restart of the replica, the client must find it again. It would not wait for that when it closes.
        await("answer its client", caller.call(() -> closing.admin().status()));
        client = null;
        int before = calls.size();
        caller.run(closing::close);
        await("end the session", () -> calls.size() > before);
        fireDueTimers();
    }

    /** Runs a function on the state machine if it has this type, or else on one of its views. */
    public <V, T> T read(Class<V> type, Function<? super V, ? extends T> function) {
        requireOpen();
        Optional<V> whole = machine().feature(type);
        if (whole.isPresent()) {
            return function.apply(whole.get());
        }
        Supplier<RuntimeException> missing =
                () -> new IllegalArgumentException("neither the state machine nor a view of it is a " + type.getName());
        StateView view = machine()
                .feature(ViewableState.class)
                .orElseThrow(missing)
                .view(cluster.status(peer).appliedIndex());
        try {
            return function.apply(view.feature(type).orElseThrow(missing));
        } finally {
            view.release();
        }
    }

    public long timeMillis() {
        requireOpen();
        return node.host().wallMillis();
    }

    /** Moves the clock from timer to timer, so that each fires at its own time. */
    public void advanceTo(long endMillis) {
        while (timeMillis() < endMillis) {
            setClock(Math.min(endMillis, timerMillis().getMin()));
            fireDueTimers();
        }
    }

    void setClock(long millis) {
        if (timers.values().stream().anyMatch(waiting -> waiting.timer().isLease())) {
            // A lease may begin only with the next entry of the leader.
            rest();
        }
        node.clock().stepWall(Duration.ofMillis(millis - timeMillis()));
    }

    /** Moves the clock to the last timer at once, and waits for one entry in which timers fire. */
    void jumpToLastTimer() {
        if (!timers.isEmpty()) {
            setClock(timerMillis().getMax());
            awaitTimers();
        }
    }

    /** Reads the waiting timers from the replica. Those that a sample has set are not known otherwise. */
    private void loadTimers() {
        timers.clear();
        Replica replica = cluster.replica(peer).orElseThrow();
        List<WaitingTimer> page = await("list its timers", node.call(() -> replica.timers("", null)));
        while (!page.isEmpty()) {
            // No clock reaches a parked timer, or one that is set for "never".
            page.stream()
                    .filter(timer -> timer.millis() < Long.MAX_VALUE / 2)
                    .forEach(timer -> timers.put(
                            timer.name(),
                            new Waiting(
                                    new Outcome.Timer(timer.millis(), timer.command(), timer.isLease()),
                                    timeMillis())));
            String last = page.getLast().name();
            page = await("list its timers", node.call(() -> replica.timers("", last)));
        }
    }

    /** Fires all timers that wait now, but does not wait for those that they set. */
    void fireWaitingTimers() {
        loadTimers();
        Map<String, Waiting> waiting = new LinkedHashMap<>(timers);
        jumpToLastTimer();
        for (int round = 0; round < ROUNDS_OF_TIMERS_MAX; round++) {
            waiting.entrySet().retainAll(timers.entrySet());
            if (waiting.isEmpty()) {
                return;
            }
            awaitTimers();
        }
    }

    private LongSummaryStatistics timerMillis() {
        return timers.values().stream().mapToLong(Waiting::dueMillis).summaryStatistics();
    }

    private void fireDueTimers() {
        for (int round = 0; timerMillis().getMin() <= timeMillis(); round++) {
            if (round == ROUNDS_OF_TIMERS_MAX) {
                throw new AssertionError(
                        "timers set each other without end at the time " + timeMillis() + ": " + timers.keySet());
            }
            awaitTimers();
        }
    }

    private void awaitTimers() {
        int before = calls.size();
        await("fire its timers", () -> calls.size() > before);
    }

    /** Returns each call of the state machines once, in the order of the log. */
    public List<Call> calls() {
        return List.copyOf(calls.values());
    }

    List<Bytes> queries() {
        return List.copyOf(queries);
    }

    RecordingMachine machine() {
        return Objects.requireNonNull(machine, "the replica has not started");
    }

    private <T> T await(String goal, CompletableFuture<T> future) {
        await(goal, future::isDone);
        return cluster.await(future, Duration.ZERO);
    }

    private void await(String goal, BooleanSupplier condition) {
        boolean holds = verdict.passUntil(() -> cluster.isHalted(peer) || condition.getAsBoolean(), WAIT_MAX);
        Optional<Replica> replica = cluster.replica(peer);
        if (cluster.isHalted(peer)) {
            Throwable cause = replica.flatMap(halted -> halted.status().fault())
                    .orElseGet(() -> Objects.requireNonNull(cluster.halted().get(peer)));
            throw new AssertionError(
                    "the replica of " + name + " halts: " + cause + machine().lastFailure(), cause);
        } else if (!holds) {
            throw new AssertionError("the replica of " + name + " does not " + goal + ": "
                    + replica.flatMap(running -> running.health().problem()).orElse("it reports no problem") + "; "
                    + cluster.describe());
        }
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException("the driver is closed");
        }
    }

    @Override
    public void close() {
        isClosed = true;
        simulation.close();
    }

    private static final class LeasesOnWallClock extends ForwardingHost implements LeaseTime {
        LeasesOnWallClock(Host host) {
            super(host);
        }

        @Override
        public long leaseNanos() {
            return TimeUnit.MILLISECONDS.toNanos(wallMillis());
        }
    }

    private final class Copying extends ForwardingStorage {
        Copying(Storage storage) {
            super(storage);
        }

        @Override
        public void write(List<GroupBatch> batches) throws IOException {
            for (GroupBatch each : batches) {
                Log.Batch batch = each.batch();
                wholeLog.apply(
                        new Log.Batch(Optional.empty(), batch.truncateFrom(), batch.entries(), Optional.empty()));
            }
            super.write(batches);
        }
    }

    private final class Listener implements RecordingMachine.Listener {
        @Override
        public void ended(Outcomes.Source source, Call call) {
            calls.putIfAbsent(call.place(), call);
            if (outcomes.add(source, call)) {
                call.command().filter(command -> command.session() == 0).ifPresent(this::removeFired);
                call.outcome().timers().forEach((timer, set) -> {
                    timers.remove(timer);
                    set.ifPresent(later ->
                            timers.put(timer, new Waiting(later, node.host().wallMillis())));
                });
            }
        }

        @Override
        public void rose(Outcomes.Source source, Call call) {
            ended(source, call);
        }

        /** Timers fire in the order of their times, and of the calls if those are equal. */
        private void removeFired(Command command) {
            timers.entrySet().stream()
                    .filter(each -> each.getValue().timer().command().equals(command.payload()))
                    .min(Map.Entry.comparingByValue(Waiting.ORDER))
                    .ifPresent(first -> timers.remove(first.getKey()));
        }

        @Override
        public boolean reaches(int version) {
            return outcomes.reaches(version);
        }

        @Override
        public void failed(AssertionError error) {
            verdict.found(error);
        }
    }
}
