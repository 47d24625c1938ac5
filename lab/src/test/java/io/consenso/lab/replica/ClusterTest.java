// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import static io.consenso.runtime.internal.wire.Envelope.Kind.FORWARD;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.SnapshotMeta;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;

/**
 * The common part of the tests of whole replicas: a simulated cluster on virtual time. Each test runs the same way
 * every time.
 *
 * @param <S> the state machine
 */
abstract class ClusterTest<S extends ReplicatedState> extends EngineTest {
    static final Duration SOON = Duration.ofSeconds(20);
    static final String GROUP = "default";

    Simulation simulation = new Simulation(1);

    /** Set by {@link #prepare} or {@link #start}, one of which each test must call first. */
    @SuppressWarnings("NullAway.Init")
    SimulatedCluster<S> cluster;

    ReplicaOptions.Builder options = ReplicaOptions.builder();
    private final List<Simulation> simulations = new ArrayList<>();

    /** Creates the state machine of a member that starts. */
    abstract S machine(PeerId peer);

    /** Resets everything that the test counts. */
    abstract void forget();

    @AfterEach
    void closeSimulations() {
        simulation.close();
        simulations.forEach(Simulation::close);
    }

    /** Creates a new cluster in place of the previous one. */
    void prepare(int size, long seed) {
        prepare(size, seed, engine());
    }

    void prepare(int size, long seed, EngineFactory<?> engine) {
        simulations.add(simulation);
        simulation = new Simulation(seed);
        forget();
        cluster =
                SimulatedCluster.ofEach(simulation, engine, size, this::machine).options(options.build());
    }

    /** Starts a new cluster and returns its leader. */
    PeerId start(int size, long seed) {
        prepare(size, seed);
        cluster.start();
        return cluster.awaitLeader(SOON);
    }

    /** Returns all members except these, ordered by name. */
    List<PeerId> others(PeerId... but) {
        List<PeerId> others = new ArrayList<>(cluster.peers());
        others.removeAll(List.of(but));
        return others;
    }

    SimulatedNode node(PeerId peer) {
        return cluster.node(peer);
    }

    CompletableFuture<Bytes> send(PeerId peer, String command) {
        return cluster.propose(peer, Bytes.ofUtf8(command));
    }

    SnapshotMeta checkpoint(PeerId peer) {
        return cluster.await(cluster.checkpoint(peer), SOON);
    }

    void run(long millis) {
        simulation.run(Duration.ofMillis(millis));
    }

    void runUntil(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, SOON))
                .as(() -> cluster.describe())
                .isTrue();
    }

    /** Delays all messages by this time and up to the jitter. */
    void delayMessages(long millis, long jitterMillis) {
        Duration jitter = Duration.ofMillis(jitterMillis);
        simulation.network().options(LinkOptions.reliable().withDelay(Duration.ofMillis(millis), jitter));
    }

    /** Drops all messages to this member from now on. */
    void deafen(PeerId peer) {
        others(peer).forEach(other -> simulation.network().cutOneWay(other, peer));
    }

    void dropWhere(Predicate<Bytes> frames, PeerId from) {
        simulation
                .network()
                .filter((sender, to, group, frame) ->
                        sender.equals(from) && frames.test(frame) ? Verdict.DROP : Verdict.DELIVER);
    }

    static boolean isForward(Bytes frame) {
        return FORWARD.isOf(frame);
    }

    List<Frame> recordForwards(PeerId from) {
        List<Frame> frames = new ArrayList<>();
        simulation.network().filter((sender, to, group, frame) -> {
            if (sender.equals(from) && isForward(frame)) {
                frames.add(Frame.of(frame));
            }
            return Verdict.DELIVER;
        });
        return frames;
    }

    /** Ends the filter of the network and sends these frames. */
    void replay(PeerId from, PeerId to, List<Frame> frames) {
        simulation.network().unfilter();
        node(from).run(() -> frames.forEach(frame -> node(from).transport().send(GROUP, to, frame)));
        run(50);
    }
}
