// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import static io.consenso.examples.etcd.trial.Calls.put;
import static io.consenso.examples.etcd.trial.Calls.range;

import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.examples.Protocol;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultOptions;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.testkit.simulation.SimulatedCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * One run under one seed. Clients work while faults occur. Then the faults end: every member must serve, all leases must
 * end, and all watches must catch up.
 */
final class EtcdTrial {
    private static final Duration FAULTY = Duration.ofSeconds(10);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int[] SIZES = {1, 3, 3, 3, 3, 3, 3, 3, 3, 5};

    /** What a run has reached. Two runs with the same seed have equal reports if their snapshots have equal sizes. */
    record Report(Map<Case, Long> reached, Map<FaultKind, Long> faults, long fingerprint) {}

    private final SimulatedEtcd etcd;
    private final SimulatedCluster<StateMachine> cluster;
    private final FaultSchedule schedule;
    private final List<Watching> watchers = new ArrayList<>();
    private boolean ticks = true;

    private EtcdTrial(SimulatedEtcd etcd, RandomGenerator random) {
        this.etcd = etcd;
        cluster = etcd.cluster;
        int size = cluster.peers().size();
        FaultOptions minority = FaultOptions.everything((size - 1) / 2);
        FaultOptions options = size == 1 || random.nextInt(4) == 0 ? minority.withLimits(size, size) : minority;
        schedule = Optional.ofNullable(System.getProperty("consenso.schedule"))
                .map(FaultSchedule::parse)
                .orElseGet(() -> FaultSchedule.draw(etcd.simulation.random("faults"), options, size, FAULTY));
    }

    /** Throws {@link AssertionError} with the command that repeats the run. */
    static Report run(Protocol engine, long seed) {
        return run(engine, seed, 64);
    }

    /** Runs the seed with more entries between two snapshots than a run writes. */
    static Report runWithoutSnapshots(Protocol engine, long seed) {
        return run(engine, seed, 1 << 20);
    }

    private static Report run(Protocol engine, long seed, long snapshotEntriesMin) {
        int size = SIZES[Math.floorMod(seed, SIZES.length)];
        try (SimulatedEtcd etcd = new SimulatedEtcd(engine, seed, size)) {
            RandomGenerator random = etcd.simulation.random("setup");
            EtcdTrial trial = new EtcdTrial(etcd, random);
            try {
                return trial.run(random, snapshotEntriesMin);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + " fails " + e.getMessage()
                                + "\nrepeat: ./mvnw package -pl examples/etcd-server -am -Dtest='EtcdTrialTest#"
                                + engine.word() + "' -Dconsenso.seed=" + seed + "\nfaults: " + trial.schedule.text(),
                        e);
            }
        }
    }

    private Report run(RandomGenerator random, long snapshotEntriesMin) {
        schedule.faults().stream()
                .filter(fault -> fault.kind() == FaultKind.DRIFT)
                .forEach(fault -> etcd.oracle.allowDrift(fault.number()));
        Faults faults = schedule.applyTo(cluster);
        etcd.start(options -> options.requestTimeout(Duration.ofMillis(random.nextInt(500, 3_000)))
                .snapshotEvery(snapshotEntriesMin << random.nextInt(3), 64 << 20, Duration.ofHours(1))
                .trailingEntries(random.nextBoolean() ? 0 : random.nextInt(30)));
        Load load = new Load(etcd);
        load.start(FAULTY);
        for (int i = 0; i < 3; i++) {
            watchers.add(new Watching(etcd, "watcher " + i));
        }
        watchers.forEach(Watching::start);
        tick(0);
        etcd.pass(FAULTY);

        load.stop();
        faults.stopAndMend();
        recover(faults);
        finishWatches();
        cluster.halted()
                .forEach((peer, cause) -> etcd.findings.require(
                        faults.mayHaveHalted().contains(peer), () -> peer + " has halted: " + cause));
        etcd.findings.throwViolation();
        etcd.oracle.countUnknownWrites();
        etcd.findings.countIf(faults.injected().containsKey(FaultKind.LEAVE), Case.MEMBERS_CHANGED);
        return new Report(etcd.findings.reached(), faults.injected(), etcd.findings.fingerprint());
    }

    /** Does what the timer of each server does. */
    private void tick(int number) {
        if (ticks) {
            cluster.peers()
                    .forEach(peer -> etcd.server(peer).ifPresent(server -> server.execute(server.watches::wake)));
            if (number % 2 == 0) {
                etcd.notifyProgress();
            }
            etcd.simulation.after(TICK, () -> tick(number + 1));
        }
    }

    private void recover(Faults faults) {
        etcd.await(
                "all members",
                () -> faults.areAllMembers()
                        && !faults.isRepairing()
                        && faults.mayBeHalted().isEmpty());
        cluster.peers().forEach(peer -> etcd.call(peer, put(Load.ALL + peer, "back")));
        etcd.await(
                "the end of all leases",
                etcd.oracle.model.leases()::isEmpty,
                Duration.ofSeconds(Load.LEASE_SECONDS_MAX + 3));
        for (PeerId peer : cluster.peers()) {
            etcd.call(peer, range(Load.ALL, 0));
        }
        etcd.call(
                cluster.peer(1),
                range(Load.ALL, Math.max(1, etcd.oracle.model.state().compacted())));
        cluster.awaitConverged(LIMIT);
    }

    /** The last writes must arrive without the timer. They also pass the start of each watch of the future. */
    private void finishWatches() {
        watchers.forEach(Watching::calm);
        watchers.forEach(watcher -> watcher.client.awaitAll());
        ticks = false;
        for (String key : List.of("k/a/0", "k/b/0", "k/a/1")) {
            etcd.call(cluster.peer(1), put(key, "last"));
        }
        // Progress tells the revision of a member, so each must have the last write, also if no watch waits for it.
        cluster.peers().forEach(peer -> etcd.call(peer, range("k/a/1", 0)));
        for (Watching watcher : watchers) {
            watcher.client.awaitAll();
            watcher.client.requestProgress();
            etcd.await(
                    "the last progress",
                    () -> watcher.client.watches().stream().allMatch(watch -> watch.progress() == etcd.revision()));
        }
    }
}
