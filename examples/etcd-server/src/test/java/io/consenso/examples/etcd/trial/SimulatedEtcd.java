// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.etcd.trial;

import com.google.protobuf.Message;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.StateMachine;
import io.consenso.examples.Protocol;
import io.consenso.examples.etcd.store.EtcdError;
import io.consenso.examples.etcd.store.EtcdStore;
import io.consenso.runtime.ReplicaListener;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.testkit.simulation.ProcessCrashed;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.rocksdb.ColumnFamilyOptions;

/** The members of etcd in the simulator, with real stores and watches. An {@link Oracle} checks each answer. */
public final class SimulatedEtcd implements AutoCloseable {
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration LIMIT = Duration.ofSeconds(60);

    static {
        // RocksDB syncs real files at each start and snapshot. In memory, that does not wait for a disk.
        if (System.getProperty("consenso.files") == null && Files.isWritable(Path.of("/dev/shm"))) {
            System.setProperty("consenso.files", "/dev/shm");
        }
    }

    /** The simulation. */
    public final Simulation simulation;

    /** The replicas. */
    public final SimulatedCluster<StateMachine> cluster;

    final Findings findings;
    final Oracle oracle;

    private final Map<PeerId, Server> servers = new HashMap<>();

    /** Creates the members. They begin at {@link #start}. */
    public SimulatedEtcd(Protocol engine, long seed, int size) {
        simulation = new Simulation(seed);
        findings = new Findings(simulation);
        oracle = new Oracle(simulation, findings);
        cluster = SimulatedCluster.ofEach(simulation, engine.engine(ELECTION_TIMEOUT), size, this::machine)
                .listener(this::listener);
    }

    /** Starts the members with these changes of the options. Nothing wakes the watches at intervals. */
    public SimulatedEtcd start(UnaryOperator<ReplicaOptions.Builder> options) {
        cluster.options(options.apply(ReplicaOptions.builder().haltOnDivergence(true))
                        .build())
                .start();
        return this;
    }

    private StateMachine machine(PeerId peer) {
        SimulatedNode node = simulation.node(peer);
        EtcdStore store = new RepeatableStore();
        serveWhenStarted(node, node.incarnations(), store);
        return oracle.observed(store);
    }

    private void serveWhenStarted(SimulatedNode node, int incarnation, EtcdStore store) {
        simulation.after(Duration.ofMillis(20), () -> {
            if (node.isUp() && node.incarnations() == incarnation) {
                cluster.replica(node.peer())
                        .ifPresentOrElse(
                                replica -> node.run(() -> servers.put(node.peer(), new Server(node, replica, store))),
                                () -> serveWhenStarted(node, incarnation, store));
            }
        });
    }

    private ReplicaListener listener(PeerId peer) {
        return new ReplicaListener() {
            @Override
            public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                findings.countIf(true, Case.SNAPSHOT);
                findings.countIf(
                        installed
                                && server(peer)
                                        .filter(server -> !server.connections.isEmpty())
                                        .isPresent(),
                        Case.SNAPSHOT_FETCHED_UNDER_A_WATCH);
            }

            @Override
            public void onHalted(Throwable cause) {
                findings.require(
                        cause instanceof IOException || cause instanceof UncheckedIOException,
                        () -> peer + " halts: " + cause);
            }
        };
    }

    Optional<Server> server(PeerId peer) {
        return Optional.ofNullable(servers.get(peer)).filter(Server::isAlive);
    }

    /** Sends a request, unless the member is down. The future tells whether the store has answered or refused it. */
    public CompletableFuture<Boolean> send(PeerId peer, Message request) {
        return server(peer)
                .map(server -> {
                    Oracle.Operation operation = oracle.begin(request);
                    return cluster.node(peer)
                            .call(() -> server.etcd.answer(operation.request, _ -> {}))
                            .handle((response, failure) -> {
                                Model.Answer answer = failure == null ? Model.Answer.of(response) : error(failure);
                                server.answered = Math.max(server.answered, answer.revision());
                                return oracle.end(operation, answer);
                            })
                            .exceptionally(failure -> {
                                findings.require(false, () -> "the oracle fails: " + failure);
                                return false;
                            });
                })
                .orElseGet(() -> CompletableFuture.completedFuture(false));
    }

    /** A client whose connection breaks knows as little as after a timeout. */
    private static Model.Answer error(Throwable failure) {
        return Model.Answer.error(
                failure instanceof ProcessCrashed
                        ? "TIMEOUT"
                        : EtcdError.of(failure).map(Enum::name).orElse(failure.toString()));
    }

    /** Repeats a request until the store has answered or refused it. Returns the newest revision of the group. */
    public long call(PeerId peer, Message request) {
        long deadline = simulation.now() + LIMIT.toNanos();
        while (true) {
            CompletableFuture<Boolean> isAnswered = send(peer, request);
            await("an answer of " + peer, isAnswered::isDone);
            if (isAnswered.join()) {
                return revision();
            }
            findings.require(simulation.now() < deadline, () -> peer + " does not serve: " + cluster.describe());
            pass(Duration.ofMillis(100));
        }
    }

    /** Returns the newest revision of the group. */
    public long revision() {
        return oracle.model.state().revision();
    }

    /** Does what the timer of each server does at the interval of progress. */
    public void notifyProgress() {
        cluster.peers()
                .forEach(peer -> server(peer).ifPresent(server -> server.execute(server.watches::notifyProgress)));
    }

    /** Returns how often this has happened. */
    public long reached(Case what) {
        return findings.reached().getOrDefault(what, 0L);
    }

    /** Lets time pass. Throws {@link AssertionError} if a check has failed. */
    public void pass(Duration time) {
        simulation.runUntil(findings::hasViolation, time);
        findings.throwViolation();
    }

    /** Lets time pass until a condition holds. Throws {@link AssertionError} after a minute, or if a check has failed. */
    public void await(String what, BooleanSupplier condition) {
        await(what, condition, LIMIT);
    }

    void await(String what, BooleanSupplier condition, Duration limit) {
        boolean holds = simulation.runUntil(() -> findings.hasViolation() || condition.getAsBoolean(), limit);
        findings.require(holds, () -> "waited " + limit + " for " + what + "; " + cluster.describe());
        findings.throwViolation();
    }

    @Override
    public void close() {
        simulation.close();
    }

    /**
     * The simulated time of a snapshot depends on its size. A compaction of RocksDB runs on a real thread, so a snapshot
     * would have the files from before or after it by chance.
     */
    private static final class RepeatableStore extends EtcdStore {
        @Override
        protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
            super.tuneTable(table, options);
            options.setDisableAutoCompactions(true);
        }
    }
}
