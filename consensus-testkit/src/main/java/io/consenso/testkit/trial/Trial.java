// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.trial;

import io.consenso.Bytes;
import io.consenso.DiskState;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.engine.EngineFactory;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import io.consenso.spi.Transport;
import io.consenso.testkit.engine.EngineLimits;
import io.consenso.testkit.engine.EngineObserver;
import io.consenso.testkit.engine.ProtocolInvariants;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.history.Model;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trial.internal.partitions.PartitionPlan;
import io.consenso.testkit.trial.internal.partitions.PartitionRun;
import io.consenso.testkit.trial.internal.run.ClusterPlan;
import io.consenso.testkit.trial.internal.run.EnginePlan;
import io.consenso.testkit.trial.internal.run.FailedRun;
import io.consenso.testkit.trial.internal.run.MachinePlan;
import io.consenso.testkit.trial.internal.run.Run;
import io.consenso.testkit.trial.internal.run.TrialPlan;
import io.consenso.testkit.trial.internal.run.UpgradePlan;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Tests a state machine in a simulated group of replicas under load and random faults.
 *
 * <pre>{@code
 * @Test
 * void survivesEveryFault() {
 *     Trial.of(Raft.engine(), Bank::new)
 *             .workload((random, client) -> Request.command("", transfer(random)))
 *             .atEnd("money is neither made nor lost", bank -> assertThat(bank.total()).isEqualTo(1_000))
 *             .run(100);
 * }
 * }</pre>
 *
 * <p>The seed of a run draws the number of replicas and clients, the speed of network and disks, small or large
 * bounds, and the faults. A run has four phases:
 *
 * <ol>
 *   <li>Load and faults. Some clients do not wait for answers. The application blocks callbacks, throws errors from
 *       listeners and runs out of memory. Every request completes before its deadline, the invariants of the engines
 *       hold after every event, and all replicas apply the same commands with the same replies.
 *   <li>Recovery. All faults end. A leader is elected within ten election timeouts, and each replica answers a command
 *       and a query, also after the leader crashes and while frames are lost. All replicas reach the same state.
 *   <li>Rest. There are no elections and few messages. Then the leader is isolated, and in some runs {@code apply} or a
 *       callback hangs. The other replicas go on. Finally all replicas close, and every future completes.
 *   <li>Check of the history. It is linearizable; no acknowledged command was lost or applied twice, and no refused
 *       command was applied.
 * </ol>
 *
 * <p>A failed run throws {@link TrialFailure} with the command that repeats it. Configure a trial on one thread; its
 * runs may then use several threads.
 *
 * @param <S> the state machine, of any style of replication
 */
public final class Trial<S extends ReplicatedState> {
    private final EngineFactory<?> engine;
    private final Function<RandomGenerator, Function<Supplier<Path>, S>> machines;
    private final Map<String, Consumer<S>> endings = new LinkedHashMap<>();
    private final Map<String, Consumer<S>> invariants = new LinkedHashMap<>();
    private Optional<UpgradePlan> upgrade = Optional.empty();
    private Optional<List<Integer>> replicas = Optional.empty();
    private Optional<List<Integer>> partitions = Optional.empty();
    private Optional<IntFunction<S>> machinesOfPartitions = Optional.empty();
    private List<Integer> groups = List.of(1);
    private boolean hasWitness;
    private boolean hasAutopilot;
    private List<Integer> clients = List.of(2, 4, 8);
    private Workload workload = Workload.commands(random -> Bytes.ofLong(random.nextLong()));
    private Predicate<Workload.Request> isRetried = _ -> false;
    private Optional<Supplier<? extends Model<?>>> model = Optional.empty();
    private boolean checksLinearizability = true;
    private Consumer<? super S> onDiskFailure = _ -> {};
    private boolean comparesWholeStates;
    private UnaryOperator<FaultOptions> faults = UnaryOperator.identity();
    private final List<Function<Function<PeerId, Log>, ? extends EngineObserver<?>>> observers = new ArrayList<>();
    private BiPredicate<Membership, Set<PeerId>> quorum = ProtocolInvariants.none()::isQuorum;
    private Optional<FaultSchedule> schedule = Optional.empty();
    private Optional<String> command = Optional.empty();
    private Optional<Class<?>> test = Optional.empty();
    private Optional<BiFunction<SimulatedNode, Storage, Storage>> storage = Optional.empty();
    private Optional<BiFunction<SimulatedNode, Transport, Transport>> transport = Optional.empty();
    private Duration faultyFor = Duration.ofSeconds(20);
    private Duration electionTimeout = Duration.ofSeconds(1);
    private Optional<Function<EngineLimits, ? extends EngineFactory<?>>> engines = Optional.empty();
    private IntFunction<Optional<? extends EngineFactory<?>>> wrongEngine = _ -> Optional.empty();
    private ToLongFunction<? super S> digest = _ -> 0;

    private Trial(EngineFactory<?> engine, Function<RandomGenerator, Function<Supplier<Path>, S>> machines) {
        this.engine = engine;
        this.machines = machines;
    }

    /**
     * Creates a trial of a state machine on an engine. The supplier returns a new state machine at each call. One that is a
     * {@link DiskState} or {@link AutoCloseable} is closed when its process ends, also by a crash.
     *
     * <p>The version of the group rises every few seconds. To choose the versions, use {@link #ofUpgrade}.
     */
    public static <S extends ReplicatedState> Trial<S> of(EngineFactory<?> engine, Supplier<S> machine) {
        return ofVarying(engine, _ -> machine);
    }

    /**
     * Creates a trial {@linkplain #withPartitions with partitions}. The function returns a new state machine for the number of
     * a partition.
     */
    public static <S extends ReplicatedState> Trial<S> ofPartitions(EngineFactory<?> engine, IntFunction<S> machine) {
        Trial<S> trial = Trial.<S>of(engine, () -> machine.apply(0)).withPartitions();
        trial.machinesOfPartitions = Optional.of(machine);
        return trial;
    }

    /**
     * Creates a trial of a change of the application. The group starts with the old build. During the faults, the nodes
     * crash and restart with the new one, one by one or all at once. In some runs, they first go back, before the
     * version rises. If the old build has not applied 20 commands after two thirds of the faults, the new one first
     * declares the old version, and the upgrade is repeated after the faults. After the upgrade, all nodes crash and
     * apply their logs again.
     *
     * <p>A run fails if the builds give different replies, events, timers or writes for the same command, or if {@code
     * versionRaised} or {@code restore} throws. Each must restore the snapshots of the other one until the version
     * rises. They may give a rejection another code and text, and answer a query differently.
     * The checks of {@link #always}, {@link #atEnd} and {@link #digest} run only on the new build.
     *
     * <p>{@linkplain #withPartitions With partitions}, the new requests begin when all partitions have the new version.
     *
     * <p>The trial does not know what a conversion of the state should give. Check that with {@code atEnd} or
     * {@code ReleaseSamples}, and check the codes of rejections in a unit test. The check of the history repeats each
     * migration, so use {@code withoutModel()} if {@code planPart} is not deterministic.
     *
     * @throws IllegalArgumentException if the new build has a lower version
     */
    public static <S extends StateMachine> Trial<S> ofUpgrade(
            EngineFactory<?> engine, ApplicationBuild<?> oldBuild, ApplicationBuild<S> newBuild) {
        Trial<S> trial = of(engine, newBuild::create);
        trial.upgrade = Optional.of(new UpgradePlan(oldBuild.parts(), newBuild.parts()));
        return trial;
    }

    /**
     * Creates a trial of a state machine that opens files of its own. The function gets a real directory. Each member keeps
     * it across restarts, with all files, until it loses its disk. A {@link DiskState} does not need this.
     *
     * <p>The trial finds and explains these mistakes:
     *
     * <ul>
     *   <li>The state machine keeps its data across a restart, so the log is applied twice.
     *   <li>It stores the applied index and skips commands, so their replies are lost.
     *   <li>It turns an error of the disk into a reply or an {@code UncheckedIOException}, so one replica skips the
     *       command. Throw an {@code Error} instead.
     * </ul>
     *
     * <p>The disks fail only if the faults include {@code FaultKind.FAILED_WRITE}, as they do by default. For files
     * that native code holds open, see {@code onDiskFailure}. A simulated crash keeps all files, even those that were
     * not synced.
     */
    public static <S extends ReplicatedState> Trial<S> inDirectory(EngineFactory<?> engine, Function<Path, S> machine) {
        return new Trial<>(engine, _ -> directory -> machine.apply(directory.get()));
    }

    /**
     * Creates a trial in which each run draws its own kind of state machine, for example with other settings. The function must
     * depend on the generator only.
     */
    public static <S extends ReplicatedState> Trial<S> ofVarying(
            EngineFactory<?> engine, Function<RandomGenerator, Supplier<S>> machines) {
        return new Trial<>(engine, random -> {
            Supplier<S> drawn = machines.apply(random);
            return _ -> drawn.get();
        });
    }

    /**
     * Sets an action that runs when the disk of a state machine with files fails. The trial makes paths and open channels
     * fail during one command, but not the files that native code holds open. Let the next write of such a state machine
     * fail here.
     */
    public Trial<S> onDiskFailure(Consumer<? super S> failNextWrite) {
        onDiskFailure = failNextWrite;
        return this;
    }

    /**
     * Lets the replicas compare their whole states at the end of some runs, as {@code consenso check} does. Equal states
     * must write equal bytes, and the views of a {@link DiskState} must implement {@link StateView#writeTo}.
     */
    public Trial<S> comparingWholeStates() {
        comparesWholeStates = true;
        return this;
    }

    /** Sets the possible numbers of replicas; each run draws one. Default: 3 or 5. */
    public Trial<S> replicas(Integer... sizes) {
        replicas = Optional.of(List.of(sizes));
        return this;
    }

    /**
     * Sets the possible numbers of groups; each run draws one. All groups run on the same nodes, each with its own state
     * machines and clients, and all are checked. The further groups have few requests and sleep between them. In most of
     * these runs, timers slow down as on a node with many groups. Default: 1.
     *
     * <p>A run has one group if it {@linkplain #storage replaces the storage}, or if the members cannot change, which the
     * replacement of a shared disk needs: without {@link FaultKind#LEAVE}, or with other quorums than majorities.
     *
     * <p>Only the first group of a run has its members changed and the length of its log checked.
     *
     * @throws IllegalArgumentException if there is no number, or one below 1
     */
    public Trial<S> groups(Integer... counts) {
        if (counts.length == 0 || Stream.of(counts).anyMatch(count -> count < 1)) {
            throw new IllegalArgumentException("a run needs at least one group: " + List.of(counts));
        }
        groups = List.of(counts);
        return this;
    }

    /** Makes the last replica of each group a witness, which votes but stores no commands. */
    public Trial<S> withWitness() {
        hasWitness = true;
        return this;
    }

    /**
     * Starts each replica with an {@link io.consenso.autopilot.Autopilot}, and no operator changes the members. The list of
     * the wanted members changes and differs between the processes, its sources fail, and unwanted processes are closed. With
     * {@link FaultKind#LOST_DISK}, disks are also lost during the founding, and more of them than the group survives. Such a
     * run ends after the autopilot has said so. Each run has one group, whose engine must allow any number of voters.
     */
    public Trial<S> withAutopilot() {
        hasAutopilot = true;
        return this;
    }

    /**
     * Divides the state into {@link io.consenso.partitions.Partitions}, which move between the nodes. Each run draws one of these
     * numbers of partitions, or without any 1 to 4. It also draws the nodes and their zones. {@link #replicas} sets the possible
     * numbers of copies; the default is mostly 3, and else 1, 2 or 5.
     *
     * <p>A request goes to the partition of its key, or to any if the key is empty. The history of each partition is checked
     * by itself, and so are the safety rules of partitions. After the faults, all must come to rest, balanced.
     *
     * <p>With {@link FaultKind#LEAVE}, the wanted members change. With {@link FaultKind#LOST_DISK}, disks are lost, and the
     * directory is restored from old backups. The seed decides when, also if a schedule is given. If a partition loses its
     * majority, it must wait. The engine must allow any number of voters.
     *
     * <p>With {@link FaultKind#SLOW_RESTORE}, copies load slowly or fail to load, and the others must serve. With {@link
     * FaultKind#LOW_SPACE}, all disks fill up, and added nodes must relieve them. With {@link FaultKind#OLDER_BUILD},
     * a new version is rolled out, which must not rise before all wanted nodes support it. A state machine that
     * overrides {@code versionRaised} or has migrations stays at version 1; test it with {@link #ofUpgrade}.
     *
     * <p>A run throws {@link IllegalStateException} together with a witness, {@link #groups}, {@link #storage}, {@link
     * #observe} or {@link #comparingWholeStates}.
     *
     * @throws IllegalArgumentException if a number is below 1
     */
    public Trial<S> withPartitions(Integer... counts) {
        if (Stream.of(counts).anyMatch(count -> count < 1)) {
            throw new IllegalArgumentException("a run needs at least one partition: " + List.of(counts));
        }
        partitions = Optional.of(counts.length == 0 ? List.of(1, 2, 2, 3, 4) : List.of(counts));
        return this;
    }

    /** Sets the possible numbers of clients; each run draws one. Default: 2, 4 or 8. */
    public Trial<S> clients(Integer... counts) {
        clients = List.of(counts);
        return this;
    }

    /** Sets the requests of the clients. Default: random longs as commands. */
    public Trial<S> workload(Workload requests) {
        workload = requests;
        return this;
    }

    /**
     * Lets the clients send these commands again after an unknown outcome, on any member, up to 20 times in all. All
     * attempts count as one operation, so the model needs no idempotency keys. A run fails if a later attempt gets
     * another outcome than the first one, or if a reply shows a second effect. Default: no command is sent again.
     *
     * @param hasKey whether a command has an idempotency key, which the workload must make unique
     */
    public Trial<S> retrying(Predicate<Workload.Request> hasKey) {
        isRetried = hasKey;
        return this;
    }

    /** Changes which faults occur. Default: all faults that a group must survive. */
    public Trial<S> faults(UnaryOperator<FaultOptions> change) {
        faults = change;
        return this;
    }

    /** Uses this schedule of faults in every run instead of random ones. */
    public Trial<S> schedule(FaultSchedule always) {
        schedule = Optional.of(always);
        return this;
    }

    /**
     * Creates the engine for each run with random limits: small bounds, and in some runs slow links with a suitable
     * election timeout. Without this, all runs use the same engine and fast links.
     */
    public Trial<S> engines(Function<EngineLimits, ? extends EngineFactory<?>> maker) {
        engines = Optional.of(maker);
        return this;
    }

    /**
     * Sets an engine with settings that the group must refuse, such as other quorums, for each number of voters. Some
     * replicas are restarted with it by mistake. Default: none.
     */
    public Trial<S> wrongEngine(IntFunction<Optional<? extends EngineFactory<?>>> ofVoters) {
        wrongEngine = ofVoters;
        return this;
    }

    /** Sets how long faults occur, in virtual time. Default: 20 s. */
    public Trial<S> faultyFor(Duration virtualTime) {
        faultyFor = virtualTime;
        return this;
    }

    /** Sets the election timeout of the engine. The checks of progress depend on it. Default: 1 s. */
    public Trial<S> electionTimeout(Duration timeout) {
        electionTimeout = timeout;
        return this;
    }

    /**
     * Sets the specification that the replies are compared with; made for each run. Default: the state machine itself,
     * which applies one command at a time, with the time, seed and decision with which the group applied it. Only
     * this default is told when the version rises.
     */
    public Trial<S> model(Supplier<? extends Model<?>> specification) {
        model = Optional.of(specification);
        checksLinearizability = true;
        return this;
    }

    /** Does not check that the history is linearizable. For replies that no specification can predict. */
    public Trial<S> withoutModel() {
        checksLinearizability = false;
        return this;
    }

    /** Compares this value of the state on all replicas after every command. It should be cheap to compute. */
    public Trial<S> digest(ToLongFunction<? super S> ofState) {
        digest = ofState;
        return this;
    }

    /**
     * Adds an observer of all engines, created for each run. The function returns the log of a replica that certainly
     * survives a power failure. The observer must have the message type of the trial's engine.
     */
    public Trial<S> observe(Function<Function<PeerId, Log>, ? extends EngineObserver<?>> observer) {
        observers.add(observer);
        return this;
    }

    /** Sets which replicas choose an entry when all of them have stored it. Default: any majority of the voters. */
    public Trial<S> quorum(BiPredicate<Membership, Set<PeerId>> isQuorum) {
        quorum = isQuorum;
        return this;
    }

    /**
     * Replaces the storage of each process. The function gets the simulated storage and its node. Use
     * {@link SimulatedNode#takes} for the duration of calls and {@link SimulatedNode#onDeath} to close files. Faults of
     * disks do not affect this storage, and neither the engine nor the length of the log is checked.
     */
    public Trial<S> storage(BiFunction<SimulatedNode, Storage, Storage> storageOf) {
        storage = Optional.of(storageOf);
        return this;
    }

    /** Replaces or wraps the transport of each process. The function gets the simulated transport and its node. */
    public Trial<S> transport(BiFunction<SimulatedNode, Transport, Transport> transportOf) {
        transport = Optional.of(transportOf);
        return this;
    }

    /** Adds a check after every command on every replica. It throws {@link AssertionError} if the state is wrong. */
    public Trial<S> always(String name, Consumer<S> check) {
        invariants.put(name, check);
        return this;
    }

    /**
     * Adds a check of a view after every command, such as the {@code TableView} of a {@code RocksStateMachine}. The view is
     * valid until the check returns, and its index is 0. A run fails if the state machine is no {@link ViewableState}.
     */
    public <V extends StateView> Trial<S> always(String name, Class<V> type, Consumer<? super V> check) {
        return always(name, state -> checkView(state, type, check));
    }

    /** Adds a check of the final state on every replica. It throws {@link AssertionError} if the state is wrong. */
    public Trial<S> atEnd(String name, Consumer<S> check) {
        endings.put(name, check);
        return this;
    }

    /** Adds a check of a view of the final state; see {@link #always(String, Class, Consumer)}. */
    public <V extends StateView> Trial<S> atEnd(String name, Class<V> type, Consumer<? super V> check) {
        return atEnd(name, state -> checkView(state, type, check));
    }

    private static <V> void checkView(ReplicatedState state, Class<V> type, Consumer<? super V> check) {
        StateView view = state.feature(ViewableState.class)
                .orElseThrow(() -> new AssertionError("the state machine is no ViewableState"))
                .view(0);
        try {
            check.accept(view.feature(type).orElseGet(() -> type.cast(view)));
        } finally {
            view.release();
        }
    }

    /** Sets the command line to print after failures, followed by {@code --seed=N} and {@code --schedule='...'}. */
    public Trial<S> replayedBy(String commandLine) {
        command = Optional.of(commandLine);
        return this;
    }

    /** Sets the test class to print in the Maven command if the test method is inherited. */
    public Trial<S> replayedIn(Class<?> testClass) {
        test = Optional.of(testClass);
        return this;
    }

    /**
     * Runs the trial under this number of new seeds, and prints one line if it passes. The result has the counts of
     * requests and faults; see {@link TrialReport#summary}.
     *
     * <p>The system properties {@code consenso.seed} (first seed), {@code consenso.seeds} (number of seeds) and {@code
     * consenso.schedule} (faults) override the defaults. Two further properties are for a whole build: {@code
     * consenso.seed.default} sets the first seed and keeps the number of seeds, and {@code consenso.seeds.percent}
     * scales that number, down to one.
     *
     * @throws TrialFailure if a run fails; before that, unnecessary faults are removed in further runs, and the run is
     *     drawn
     * @throws AssertionError if the old build of an upgrade accepts no command in any run
     */
    public TrialReport run(int seeds) {
        Replay replay = replay();
        long first = Replay.firstSeed();
        long end = first + Replay.seeds(seeds);
        TrialReport report = TrialReport.NONE;
        for (long seed = first; seed < end; seed++) {
            report = report.plus(runSeed(seed, replay));
        }
        if (report.effects().getOrDefault(Run.OLD_BUILD_ACCEPTS, 1L) == 0) {
            throw new AssertionError("the old build has accepted no command in " + report.runs()
                    + " runs, so they prove nothing; set a workload with commands that it decodes and accepts");
        }
        // Programs that filter their output recognize this line by its first two words.
        System.out.println("from seed " + first + " on: the trial passed " + report.runs()
                + (report.runs() == 1 ? " run" : " runs"));
        return report;
    }

    /** Runs the trial under one seed. Throws the exception of a failed run without an analysis. */
    public TrialReport runOnce(long seed) {
        try {
            return attempt(seed, schedule, Trace.hashOnly());
        } catch (FailedRun wrong) {
            throw wrong.asThrown();
        }
    }

    TrialReport runSeed(long seed, Replay replay) {
        try {
            return attempt(seed, schedule.or(Replay::schedule), Trace.hashOnly());
        } catch (FailedRun first) {
            throw new FailureAnalysis<>(this, seed, replay, first).failure();
        }
    }

    Replay replay() {
        return command.map(Replay::byCommand).orElseGet(() -> Replay.byTest(test));
    }

    /** Executes one run. Throws {@link FailedRun} if it fails. */
    TrialReport attempt(long seed, Optional<FaultSchedule> given, Trace trace) {
        if (partitions.isPresent()) {
            try (PartitionRun<S> run = new PartitionRun<>(plan(), divided(partitions.get()), seed, given, trace)) {
                return run.go();
            }
        }
        try (Run<S> run = new Run<>(plan(), seed, given, trace)) {
            return run.go();
        }
    }

    private PartitionPlan<S> divided(List<Integer> counts) {
        if (hasWitness
                || !groups.equals(List.of(1))
                || storage.isPresent()
                || !observers.isEmpty()
                || comparesWholeStates) {
            throw new IllegalStateException("a trial with partitions cannot have a witness, several groups, another"
                    + " storage, observers or a comparison of whole states");
        }
        return new PartitionPlan<>(counts, replicas.orElse(List.of(1, 2, 3, 3, 3, 3, 3, 5)), machinesOfPartitions);
    }

    private TrialPlan<S> plan() {
        return new TrialPlan<>(
                new EnginePlan(engine, engines, wrongEngine, electionTimeout, observers, quorum),
                new MachinePlan<>(
                        machines,
                        onDiskFailure,
                        invariants,
                        endings,
                        digest,
                        comparesWholeStates,
                        model,
                        checksLinearizability),
                upgrade,
                new ClusterPlan(replicas.orElse(List.of(3, 5)), groups, hasWitness, hasAutopilot, storage, transport),
                clients,
                workload,
                isRetried,
                faults,
                faultyFor);
    }
}
