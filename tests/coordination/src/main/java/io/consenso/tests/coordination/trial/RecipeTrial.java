// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.election.Leadership;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.coordination.trial.Guarantees.Phase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * One run of the whole coordination service. Three processes use it like applications, while all faults occur that a
 * group must survive. Afterwards there are no faults, and every guarantee is checked strictly.
 */
public final class RecipeTrial {
    /** The number of pending commands that a busy replica accepts. */
    static final int PENDING_MAX = 4;

    private static final Duration FAULTY = Duration.ofSeconds(15);
    private static final Duration HEALTHY = Duration.ofSeconds(3);
    private static final Duration CALM = Duration.ofSeconds(8);
    private static final Duration STRICT = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NAMES = List.of("lock0", "lock1", "semaphore", "readWriteLock", "barrier");

    private final Simulation simulation;
    private final SimulatedCluster<ComparedMachine> cluster;
    private final boolean isBusy;
    private final int remotes;
    private final boolean hasGaps;
    private final Bytes value;
    private final Guarantees guarantees;
    private final Map<Long, Integer> states = new HashMap<>();
    private final Map<PeerId, UserProcess> processes = new LinkedHashMap<>();

    private RecipeTrial(Simulation simulation, EngineFactory<?> engine, RandomGenerator random) {
        this.simulation = simulation;
        ReplicaOptions options = options(random);
        isBusy = random.nextInt(3) == 0;
        remotes = isBusy || random.nextInt(3) == 0 ? 0 : 1 + 2 * random.nextInt(2);
        hasGaps = remotes > 0 && random.nextBoolean();
        // A remote client that is four such values behind gets its events in several pages.
        value = remotes > 0 && !hasGaps && random.nextBoolean() ? Bytes.wrap(new byte[1 << 16]) : Bytes.ofUtf8("v");
        guarantees = new Guarantees(simulation, isBusy);
        cluster = SimulatedCluster.ofEach(simulation, engine, 3, this::machine)
                .options(
                        isBusy
                                ? options.toBuilder()
                                        .pendingMax(PENDING_MAX, 1 << 20)
                                        .build()
                                : options);
    }

    /** Runs one trial. Throws an {@link AssertionError} that names the broken guarantee. */
    public static void run(EngineFactory<?> engine, long seed) {
        try (Simulation simulation = new Simulation(seed)) {
            RecipeTrial trial = new RecipeTrial(simulation, engine, new SplittableRandom(seed));
            trial.runWithFaults();
            trial.requireProgress();
            trial.requireOneLeaderEach();
            trial.requireEveryCandidateLeads();
            trial.requireNothingIsLeft();
        }
    }

    /** Returns options with small limits, so that snapshots are often taken and fetched, and sessions often expire. */
    private static ReplicaOptions options(RandomGenerator random) {
        return ReplicaOptions.builder()
                .servesClients(true)
                .requestTimeout(Duration.ofMillis(500 + random.nextInt(5_000)))
                .sessionTtl(random.nextBoolean() ? Duration.ofHours(1) : Duration.ofSeconds(1 + random.nextInt(5)))
                .snapshotEvery(1L << random.nextInt(9), 1 << 20, Duration.ofHours(1))
                .trailingEntries(random.nextInt(2) == 0 ? 0 : random.nextInt(100))
                .build();
    }

    private ComparedMachine machine(PeerId peer) {
        SimulatedNode node = simulation.node(peer);
        RandomGenerator gaps = simulation.random("gaps/" + peer + node.incarnations());
        ComparedMachine machine = new ComparedMachine(
                states, guarantees, () -> hasGaps && guarantees.isBefore(Phase.HEALTHY) && gaps.nextInt(8) == 0);
        begin(node, node.incarnations(), machine.machine);
        return machine;
    }

    /** Starts the users when the replica has started, which may take a while. */
    private void begin(SimulatedNode node, int incarnation, CoordinationMachine machine) {
        simulation.after(Duration.ofMillis(1), () -> {
            if (node.isUp() && node.incarnations() == incarnation) {
                cluster.replica(node.peer())
                        .ifPresentOrElse(
                                replica -> node.run(() -> processes.put(
                                        node.peer(),
                                        new UserProcess(
                                                node,
                                                opening(node, replica, machine),
                                                guarantees,
                                                value,
                                                simulation.random("users/" + node.peer() + incarnation)))),
                                () -> begin(node, incarnation, machine));
            }
        });
    }

    /** In almost half of the runs, the users of one process or of all do not use its replica, but a remote client. */
    private Function<CoordinationOptions, Coordination> opening(
            SimulatedNode node, Replica replica, CoordinationMachine machine) {
        Host host = node.host();
        if (cluster.peers().indexOf(node.peer()) >= remotes) {
            return options -> Coordination.on(replica, machine, options, host);
        }
        Client remote = Client.open(
                node.transport(),
                "default",
                ClientOptions.defaults().withRequestTimeout(Duration.ofMillis(1_500)),
                host);
        return options -> Coordination.on(remote, options, host);
    }

    private void runWithFaults() {
        check();
        simulation.network().options(LinkOptions.hostile());
        int downMax = simulation.random("fault limits").nextInt(4) == 0 ? 3 : 1;
        FaultSchedule schedule =
                FaultSchedule.draw(simulation.random("faults"), FaultOptions.everything(downMax), 3, FAULTY);
        cluster.start();
        Faults faults = schedule.applyTo(cluster);
        simulation.run(FAULTY);
        faults.stopAndMend();
        simulation.network().options(LinkOptions.reliable());
        assertThat(simulation.runUntil(() -> areAllUp() && faults.areAllMembers(), TIMEOUT.multipliedBy(2)))
                .as("all are up, and members")
                .isTrue();
        cluster.awaitLeader(TIMEOUT);
        guarantees.enter(Phase.HEALTHY);
        simulation.run(HEALTHY);
        guarantees.enter(Phase.CALM);
        simulation.run(CALM);
    }

    private boolean areAllUp() {
        return cluster.peers().stream()
                .allMatch(peer -> cluster.replica(peer).isPresent()
                        && cluster.status(peer).fault().isEmpty()
                        && processes.containsKey(peer)
                        && processes.get(peer).isAlive());
    }

    private void check() {
        guarantees.check();
        for (int election = 0; election < UserProcess.ELECTIONS; election++) {
            requireAtMostOneLeader(election);
        }
        simulation.after(Duration.ofMillis(7), this::check);
    }

    private void requireAtMostOneLeader(int election) {
        int leaders = 0;
        for (Map.Entry<PeerId, UserProcess> process : processes.entrySet()) {
            boolean isLeader = false;
            for (Optional<Leadership> leadership : process.getValue().leaders(election)) {
                if (leadership.isPresent()) {
                    PeerId leader = leadership.get().leader();
                    guarantees.leads(election, leadership.get().epoch(), leader);
                    isLeader |= leader.equals(process.getKey());
                }
            }
            leaders += isLeader ? 1 : 0;
        }
        if (leaders > 1) {
            guarantees.find(leaders + " processes consider themselves leader of election " + election);
        }
    }

    /** Checks that each lock and barrier is used, also by a process whose command queue is always full. */
    private void requireProgress() {
        guarantees.enter(Phase.STRICT);
        Map<String, Long> before = new LinkedHashMap<>();
        NAMES.forEach(name -> before.put(name, guarantees.turns(name)));
        Duration strict = isBusy ? STRICT.multipliedBy(2) : STRICT;
        if (isBusy) {
            simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofMillis(10), Duration.ofMillis(1)));
            PeerId busy = cluster.peers().get(simulation.random("busy").nextInt(3));
            UserProcess process = requireNonNull(processes.get(busy), "all are up");
            cluster.node(busy).run(() -> process.flood(strict));
        }
        simulation.run(strict);
        simulation.runUntil(
                () -> before.entrySet().stream()
                        .allMatch(entry -> guarantees.turns(entry.getKey()) > entry.getValue() + 2),
                Duration.ofSeconds(15));
        before.forEach((name, turns) ->
                assertThat(guarantees.turns(name)).as("turns at %s", name).isGreaterThan(turns + 2));
        assertThat(guarantees.turns("kept")).as("turns of the busy process").isEqualTo(isBusy ? 1 : 0);
    }

    private void requireOneLeaderEach() {
        guarantees.enter(Phase.ENDING);
        processes.values().forEach(UserProcess::stop);
        simulation.runUntil(guarantees::areAllAnswered, Duration.ofSeconds(10));
        guarantees.requireAnswers();
        simulation.run(UserProcess.LEASE);
        for (int election = 0; election < UserProcess.ELECTIONS; election++) {
            Set<Optional<Leadership>> views = new HashSet<>();
            for (UserProcess process : processes.values()) {
                views.addAll(process.leaders(election));
            }
            assertThat(views).as("leaders of election %s", election).hasSize(1).doesNotContain(Optional.empty());
        }
    }

    /** Checks that every candidate leads once when each leader resigns in turn. */
    private void requireEveryCandidateLeads() {
        for (int election = 0; election < UserProcess.ELECTIONS; election++) {
            Set<PeerId> led = new HashSet<>();
            for (int turn = 0; turn < 3; turn++) {
                PeerId leader = processes.values().iterator().next().leaders(election).stream()
                        .flatMap(Optional::stream)
                        .findFirst()
                        .orElseThrow()
                        .leader();
                led.add(leader);
                UserProcess process = requireNonNull(processes.get(leader), "the leader is one of the processes");
                int steppedDown = election;
                await(leader, () -> process.stepDown(steppedDown));
                simulation.run(UserProcess.LEASE.dividedBy(2));
            }
            assertThat(led)
                    .as("former leaders of election %s", election)
                    .containsExactlyInAnyOrderElementsOf(cluster.peers());
        }
    }

    /** Checks that a new client can acquire everything after all others were closed. */
    private void requireNothingIsLeft() {
        processes.forEach((peer, process) -> await(peer, process::closeAsync));
        PeerId peer = cluster.peers().getFirst();
        Coordination[] last = new Coordination[1];
        cluster.node(peer)
                .run(() -> last[0] = Coordination.on(
                        cluster.replica(peer).orElseThrow(),
                        cluster.machine(peer).machine,
                        CoordinationOptions.of(peer).withLease(UserProcess.LEASE),
                        cluster.node(peer).host()));
        simulation.run(UserProcess.LEASE.multipliedBy(2));
        requireFree(peer, "lock0", () -> last[0].lock("lock0").tryAcquire(TIMEOUT));
        requireFree(peer, "lock1", () -> last[0].lock("lock1").tryAcquire(TIMEOUT));
        requireFree(
                peer,
                "readWriteLock",
                () -> last[0].readWriteLock("readWriteLock").write().tryAcquire(TIMEOUT));
        requireFree(
                peer,
                "semaphore",
                () -> last[0].semaphore("semaphore", Guarantees.PERMITS).tryAcquire(Guarantees.PERMITS, TIMEOUT));
        guarantees.requireSum(await(peer, () -> last[0].counter("counter").get()));
        guarantees.requireWholeGenerations();
        guarantees.requireWatchersMissNothing();
        await(peer, () -> last[0].closeAsync());
        guarantees.check();
        guarantees.requireNoFindings();
    }

    private void requireFree(PeerId peer, String name, Supplier<CompletableFuture<Optional<Grant>>> take) {
        assertThat(await(peer, take)).as(name).isPresent();
    }

    private <T> T await(PeerId peer, Supplier<CompletableFuture<T>> call) {
        return cluster.await(cluster.node(peer).call(call), TIMEOUT);
    }
}
