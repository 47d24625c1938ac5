// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.explore;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.lab.explore.check.FeaturedLedgerMachine;
import io.consenso.lab.explore.check.FeedReader;
import io.consenso.lab.explore.check.History;
import io.consenso.lab.explore.check.Ledger;
import io.consenso.lab.explore.check.LedgerMachine;
import io.consenso.lab.explore.check.ProtocolEvents;
import io.consenso.lab.explore.check.Violation;
import io.consenso.lab.explore.fault.Nodes;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.spi.Storage;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.simulation.CountedStorages;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedDisk;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trace.TracedEngine;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The simulated replicas of a case, with their power, disks and builds. */
final class Group {
    static final String NAME = "default";
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(3);
    static final Duration SLEEP_AFTER = Duration.ofMillis(500);

    /** A write that takes no time needs no switch between threads. Slow disks are a fault of their own. */
    private static final DiskOptions INSTANT =
            DiskOptions.ssd().withSync(Duration.ZERO, Duration.ZERO).withBytesPerSecond(Long.MAX_VALUE);

    private final Script script;
    private final boolean isFeatured;
    private final Map<PeerId, FeedReader> readers = new HashMap<>();
    private final SimulatedCluster<LedgerMachine> cluster;
    private final Autopilots autopilots;
    private final Consumer<String> events;
    private final Consumer<Violation> violations;
    private final List<History> histories = new ArrayList<>();
    private final LostDisks disks;
    private final EngineFactory<?> engine;
    private final Map<PeerId, OlderBuild> olderBuilds = new HashMap<>();
    private final Map<PeerId, CompletableFuture<Boolean>> hanging = new TreeMap<>();
    private Nodes down = Nodes.NONE;
    /** The replicas that have not started yet. */
    private Nodes absent;

    private Nodes lateJoiners = Nodes.NONE;
    private Nodes damaged = Nodes.NONE;
    private Nodes upgraded = Nodes.NONE;
    private Nodes restored = Nodes.NONE;
    private byte[] backup = {};
    private @Nullable RemoteProcess remote;
    private @Nullable CompletableFuture<Boolean> recovery;

    Group(Simulation simulation, Case explored, Consumer<String> events, Consumer<Violation> violations) {
        Subject subject = explored.subject();
        isFeatured = explored.isFeatured();
        this.script = subject.script();
        this.events = events;
        this.violations = violations;
        absent = script.start().late();
        disks = new LostDisks(this, events);
        beginHistory(script.founders(), false);
        Trace trace = simulation.trace();
        engine = trace.isRecording() ? TracedEngine.of(subject.engine(), trace) : subject.engine();
        cluster = SimulatedCluster.ofEach(simulation, engine, script.nodes().size(), this::machine)
                .engine(this::watchedEngine)
                .voters(peer -> (history(peer).isRecovered() ? firstHistory() : history(peer))
                        .founders()
                        .peers())
                .formWithout(absent.peers().toArray(PeerId[]::new))
                .joining(script.nodes().without(script.founders()).peers())
                .witnesses(script.witnesses().peers().toArray(PeerId[]::new))
                .options(this::options)
                .storage(this::storage);
        if (trace.isRecording()) {
            cluster.listener(trace::listener);
        }
        cluster.nodes().forEach(node -> node.disk().options(INSTANT));
        autopilots = new Autopilots(this, script.founders());
        if (script.beginsWithAutopilot()) {
            autopilots.install();
        }
    }

    private EngineFactory<?> watchedEngine(PeerId peer) {
        History history = history(peer);
        // A restored replica draws a new id, and so founds another group, at each start until its first write is
        // durable.
        if (restored.contains(peer)
                && !history.isRecovered()
                && !history.events().hasHadLeader()
                && !CountedStorages.isInGroup(cluster, peer)) {
            history.counted().forget();
        }
        EngineFactory<?> watched = watch(history, peer, engine);
        return restored.contains(peer) && disks.rejoined().contains(peer) ? orOfFirstHistory(peer, watched) : watched;
    }

    private <M> EngineFactory<M> watch(History history, PeerId peer, EngineFactory<M> factory) {
        return history.events().watch(history.counted().watch(cluster, peer, factory));
    }

    /** An empty replica that waits to join enters the group that invites it first. The old group still runs. */
    @SuppressWarnings("unchecked") // both factories wrap the same one
    private <M> EngineFactory<M> orOfFirstHistory(PeerId peer, EngineFactory<M> watched) {
        EngineFactory<M> first = (EngineFactory<M>) watch(firstHistory(), peer, engine);
        return ForwardingEngine.around(watched, (boot, created) -> {
            boolean isOfFirst = !history().isRecovered()
                    && boot.initial()
                            .voters()
                            .equals(Set.copyOf(script.founders().peers()));
            disks.setInOldGroup(peer, isOfFirst);
            return isOfFirst ? first.create(boot) : created;
        });
    }

    private void beginHistory(Nodes founders, boolean isRecovered) {
        Membership members = Membership.of(
                founders.peers(),
                script.witnesses().peers().stream().filter(founders::contains).toList());
        histories.add(new History(
                histories.size(),
                founders,
                isRecovered,
                isRecovered ? history().ledger() : new Ledger(violations),
                new ProtocolEvents(members, events),
                new CountedStorages(what -> violations.accept(new Violation(Violation.Promise.ONE_STORAGE, what)))));
    }

    private LedgerMachine machine(PeerId peer) {
        if (!isFeatured || cluster.isWitness(peer)) {
            return new LedgerMachine(peer, () -> entered(peer));
        }
        readers.put(peer, new FeedReader(cluster, peer, violations));
        return new FeaturedLedgerMachine(peer, () -> entered(peer));
    }

    /** Returns whether the subscriber on this replica has the event of the command at this position. */
    boolean hasRead(PeerId peer, long position) {
        FeedReader reader = readers.get(peer);
        return reader == null || reader.last() >= position;
    }

    private ReplicaOptions options(PeerId peer) {
        ReplicaOptions.Builder options = ReplicaOptions.builder()
                .requestTimeout(REQUEST_TIMEOUT)
                .trailingEntries(0)
                .haltOnDivergence(true)
                .servesClients(script.has(Step.BackUp.class));
        if (script.has(Step.Idle.class)) {
            options.sleepAfter(SLEEP_AFTER);
        }
        if (upgraded.contains(peer)) {
            options.version(2).compressSnapshots(true);
        }
        return options.build();
    }

    private Storage storage(SimulatedNode node, Storage simulated) {
        PeerId peer = node.peer();
        Host host = node.host();
        try {
            prepare(peer, simulated);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new ForwardingStorage(simulated) {
            @Override
            public void write(List<GroupBatch> batches) throws IOException {
                CompletableFuture<Boolean> end = hanging.get(peer);
                if (end != null) {
                    host.await(end, Duration.ofDays(1).toNanos());
                }
                super.write(batches);
            }
        };
    }

    private void prepare(PeerId peer, Storage storage) throws IOException {
        OlderBuild older = olderBuilds.remove(peer);
        if (older != null) {
            older.rewrite(storage);
        }
        if (restored.without(disks.rejoined()).contains(peer)
                && !history().isRecovered()
                && storage.snapshots(NAME).latest().isEmpty()) {
            Backup.restore(new ByteArrayInputStream(backup), storage, NAME, peer);
        }
    }

    LostDisks disks() {
        return disks;
    }

    SimulatedCluster<LedgerMachine> cluster() {
        return cluster;
    }

    Autopilots autopilots() {
        return autopilots;
    }

    Simulation simulation() {
        return cluster.simulation();
    }

    RemoteProcess remote() {
        if (remote == null) {
            remote = new RemoteProcess(simulation());
        }
        return remote;
    }

    /** Returns the history that the script works on. */
    History history() {
        return histories.getLast();
    }

    History firstHistory() {
        return histories.getFirst();
    }

    /** Returns the history of a replica. Replicas that join belong to the last one. */
    History history(PeerId peer) {
        return script.founders().without(restored).contains(peer) ? firstHistory() : history();
    }

    /** Returns {@link #history(PeerId)}, unless the old group has invited the empty disk of a restored replica. */
    History entered(PeerId peer) {
        return disks.isInOldGroup(peer) ? firstHistory() : history(peer);
    }

    /** Returns the running replica of the last history that leads with the highest epoch. */
    Optional<PeerId> leader() {
        return cluster.peers().stream()
                .filter(peer -> history()
                        .events()
                        .progress(peer)
                        .filter(last -> last.role() == Role.LEADER)
                        .isPresent())
                .filter(peer -> cluster.replica(peer).isPresent() && !disks.isInOldGroup(peer))
                .filter(peer -> cluster.status(peer).role() == Role.LEADER)
                .max(Comparator.comparingLong(peer -> cluster.status(peer).epoch()));
    }

    /** Returns the replicas that refuse to start, because their directory of format 1 was damaged before its migration. */
    Nodes unmigrated() {
        return damaged.each().stream()
                .filter(node -> node.peers().stream()
                        .allMatch(peer -> cluster.isHalted(peer) && !CountedStorages.isInGroup(cluster, peer)))
                .reduce(Nodes.NONE, Nodes::with);
    }

    /** Returns whether the replica has damage that it has not repaired yet. */
    boolean isDamaged(PeerId peer) {
        return damaged.contains(peer)
                && (cluster.node(peer).disk().hasRepairableDamage()
                        || cluster.replica(peer).flatMap(Replica::damage).isPresent());
    }

    /**
     * Returns whether the version rose while a replica of the older build was removed, a damaged replica is the only one
     * with data, or a founder with an empty disk has met the restored group and refuses its voters.
     */
    boolean isExplained(PeerId halted, Throwable cause) {
        if (String.valueOf(cause.getMessage()).contains("the group uses version")) {
            // The group must not have added it since then, either.
            Membership now = history().events().committed();
            return !history().events().membersAtRaise().contains(halted)
                    && !(now.contains(halted) && disks.isKept(halted, now));
        }
        if (damaged.contains(halted) && String.valueOf(cause.getMessage()).contains("no other member can replace")) {
            return true;
        }
        return disks.emptied().contains(halted)
                && !history(halted).equals(history())
                && String.valueOf(cause.getMessage()).contains("all members must have the same");
    }

    /** Fails the power of these replicas, and starts all others that are down. */
    void keepDown(Nodes nodes) {
        down = nodes;
        nodes.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::startUnlessDown);
    }

    /** Lets the disks of these replicas hang, and no others. */
    void hang(Nodes nodes) {
        for (PeerId peer : cluster.peers()) {
            if (nodes.contains(peer)) {
                hanging.putIfAbsent(peer, new CompletableFuture<>());
            } else {
                Optional.ofNullable(hanging.remove(peer)).ifPresent(end -> end.complete(true));
            }
        }
    }

    void restart(PeerId peer) {
        cluster.crash(peer);
        startUnlessDown(peer);
    }

    void damage(PeerId peer) {
        cluster.crash(peer);
        SimulatedDisk disk = cluster.node(peer).disk();
        // A backup is restored again, not repaired.
        if (!restored.contains(peer) || history().isRecovered()) {
            damaged = damaged.with(Nodes.of(peer));
            disk.damageEntryRepairably(NAME, disk.lastIndex());
            disk.damageSnapshotDescription(NAME);
        }
        startUnlessDown(peer);
    }

    /** Starts all replicas but the late founders. */
    void start() {
        absent.peers().forEach(cluster::crash);
        script.nodes()
                .without(absent)
                .peers()
                .forEach(peer -> cluster.node(peer).start());
    }

    void startLate(boolean joins) {
        Nodes late = script.start().late();
        absent = absent.without(late);
        cluster.formWithout();
        lateJoiners = joins ? late : Nodes.NONE;
        updateJoining();
        late.peers().forEach(this::startUnlessDown);
    }

    void updateJoining() {
        cluster.joining(script.nodes()
                .without(script.founders())
                .with(disks.rejoined())
                .with(lateJoiners)
                .peers());
    }

    void rewrite(OlderBuild build) {
        if (build == OlderBuild.FORMAT_1) {
            history().events().forgetReplicas();
        }
        script.founders().peers().forEach(peer -> olderBuilds.put(peer, build));
        cluster.peers().forEach(this::restart);
    }

    /** Restarts a replica with the newer build, unless it has that build. */
    void upgrade(PeerId peer) {
        if (!upgraded.contains(peer)) {
            upgraded = upgraded.with(Nodes.of(peer));
            cluster.node(peer).kill();
            startUnlessDown(peer);
        }
    }

    void keepBackup(byte[] file) {
        backup = file;
    }

    /** Replaces the disk of a replica by the backup, and starts it as the only founder of a new history. */
    void restore(PeerId peer) {
        cluster.loseDisk(peer);
        continueWith(peer, false);
    }

    /** Stops all replicas, makes this one the only member of a new history, and starts all again. Does so only once. */
    CompletableFuture<Boolean> recover(PeerId peer) {
        if (recovery == null) {
            cluster.peers().forEach(cluster::crash);
            recovery = RecoveryTool.run(cluster, peer, engine).thenApply(_ -> {
                continueWith(peer, true);
                cluster.peers().forEach(this::startUnlessDown);
                return true;
            });
        }
        return recovery;
    }

    private void continueWith(PeerId peer, boolean isRecovered) {
        disks.forget(peer);
        updateJoining();
        restored = Nodes.of(peer);

        beginHistory(restored, isRecovered);
        restart(peer);
        // The replicas that wait to be added get state machines of the new history.
        script.nodes().without(script.founders()).peers().forEach(this::restart);
    }

    private void startUnlessDown(PeerId peer) {
        if (firstHistory().events().hasCommitted()) {
            // With this option, empty founders could form a second group.
            cluster.formWithout();
        }
        if (!down.with(absent).contains(peer) && !cluster.node(peer).isUp()) {
            cluster.restart(peer);
        }
    }

    /** Returns the state of each replica, in short. */
    String describe() {
        return cluster.peers().stream()
                .map(peer -> peer + " "
                        + cluster.replica(peer)
                                .map(Replica::status)
                                .map(status -> status.role() + " epoch " + status.epoch() + " commit "
                                        + status.commitIndex() + " " + status.membership())
                                .orElse("down")
                        + cluster.replica(peer)
                                .flatMap(Replica::advice)
                                .map(advice -> " (" + advice + ")")
                                .orElse(""))
                .collect(Collectors.joining("; "));
    }
}
