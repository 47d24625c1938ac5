// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.pictures;

import io.consenso.Bytes;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.MalformedFrameException;
import io.consenso.testkit.engine.ForwardingEngine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.picture.SpaceTimeDiagram;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.testkit.trace.Trace;
import io.consenso.testkit.trace.TracedEngine;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A simulated group that is brought into the situation that a picture shows. If a wait does not succeed, it throws, so
 * that no wrong picture is drawn.
 */
final class Scene implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int SEEDS = 1_000;

    private final DrawnEngine engine;
    private final Simulation simulation;
    private final SimulatedCluster<ShownMachine> cluster;
    private final Map<String, Long> sent = new HashMap<>();
    private Map<String, Long> sentBefore = Map.of();
    private Duration from = Duration.ZERO;

    /** Thrown when the run with this seed does not match the picture. */
    private static final class UnsuitableSeed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private Scene(long seed, DrawnEngine engine, int size) {
        this.engine = engine;
        simulation = new Simulation(seed, Trace.recording());
        Trace trace = simulation.trace();
        EngineFactory<?> traced = TracedEngine.of(withoutSeals(engine.engine()), trace, this::label);
        cluster = SimulatedCluster.ofEach(
                        simulation, traced, size, peer -> new ShownMachine(new RegisterMachine(), peer, trace))
                .listener(trace::listener);
        List<PeerId> peers = cluster.peers();
        for (int one = 0; one < size; one++) {
            for (int other = 0; other < size; other++) {
                // More distant peers answer later, so that no two arrows end at the same point.
                Duration delay = Duration.ofNanos(1_000_000 + 250_000L * Math.abs(one - other));
                LinkOptions link = LinkOptions.reliable().withDelay(delay, Duration.ZERO);
                simulation.network().options(peers.get(one), peers.get(other), link);
            }
        }
        DiskOptions disk = DiskOptions.ssd().withSync(Duration.ofNanos(200_000), Duration.ZERO);
        cluster.nodes().forEach(node -> node.disk().options(disk));
    }

    /** Drops the entries in which an idle leader only records outcomes, because they would distract from the protocol. */
    private static <M> EngineFactory<M> withoutSeals(EngineFactory<M> factory) {
        return ForwardingEngine.around(factory, (_, engine) -> new ForwardingEngine<M>(engine) {
            @Override
            public void propose(List<Proposal> proposals) {
                if (!isOnlySeal(proposals.getFirst().payload())) {
                    super.propose(proposals);
                }
            }
        });
    }

    private static boolean isOnlySeal(Bytes payload) {
        try {
            EntryCodec.Batch batch = EntryCodec.decode(payload);
            return batch.blocks().isEmpty() && !batch.seal().isEmpty();
        } catch (MalformedFrameException e) {
            throw new AssertionError(e);
        }
    }

    /**
     * Draws the picture with the first seed that gives the expected run. The seed determines, for example, which peer
     * becomes leader.
     */
    static Picture play(DrawnEngine engine, int size, Function<Scene, Picture> script) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            Optional<Picture> picture = play(seed, engine, size, script);
            if (picture.isPresent()) {
                return picture.get();
            }
        }
        throw new AssertionError("no seed gives the expected run");
    }

    private static Optional<Picture> play(long seed, DrawnEngine engine, int size, Function<Scene, Picture> script) {
        try (Scene scene = new Scene(seed, engine, size)) {
            return Optional.of(script.apply(scene));
        } catch (UnsuitableSeed _) {
            return Optional.empty();
        }
    }

    /** Tries another seed if this condition is false. */
    Scene expect(boolean isMeant) {
        if (!isMeant) {
            throw new UnsuitableSeed();
        }
        return this;
    }

    /**
     * Starts a group. This member must become the first leader. All members then apply a command, so that no work is
     * left.
     */
    Scene ledBy(int number) {
        start(number, cluster.peers());
        cluster.awaitConverged(TIMEOUT);
        return pass(Duration.ofMillis(5));
    }

    /** Like {@link #ledBy}, but the last replica does not belong to the group. It waits to join. */
    Scene ledByWithNewReplica(int number) {
        PeerId added = peer(cluster.peers().size());
        List<PeerId> founders = cluster.peers().subList(0, cluster.peers().size() - 1);
        cluster.voters(_ -> founders).joining(List.of(added));
        start(number, founders);
        return pass(Duration.ofMillis(50));
    }

    private void start(int leader, List<PeerId> members) {
        cluster.start();
        expect(awaitLeader().equals(peer(leader)));
        for (PeerId peer : members) {
            cluster.await(cluster.propose(peer, RegisterMachine.put("a", "0")), TIMEOUT);
        }
    }

    /** The leader replaces a member. Waits until the change is in force. */
    Scene replace(int leader, int removed, int added) {
        UnaryOperator<Membership> change = now -> now.without(peer(removed)).withVoter(peer(added), "");
        cluster.await(cluster.changeMembership(peer(leader), change), TIMEOUT);
        return this;
    }

    Simulation simulation() {
        return simulation;
    }

    SimulatedCluster<ShownMachine> cluster() {
        return cluster;
    }

    /** Returns a member. Numbers start at 1, as in the names. */
    PeerId peer(int number) {
        return cluster.peers().get(number - 1);
    }

    /** Returns whether this member is up and considers itself leader. */
    boolean leads(int number) {
        return cluster.replica(peer(number)).isPresent()
                && cluster.status(peer(number)).role() == Role.LEADER;
    }

    /** Waits until a majority knows a leader, and returns it. */
    PeerId awaitLeader() {
        return cluster.awaitLeader(TIMEOUT);
    }

    /** Starts the picture at the current time. */
    Scene begin() {
        return begin(Duration.ZERO);
    }

    /** The picture starts this long before now. */
    Scene begin(Duration ago) {
        from = Duration.ofNanos(simulation.now()).minus(ago);
        sentBefore = Map.copyOf(sent);
        return this;
    }

    /** Runs the simulation for this virtual time. */
    Scene pass(Duration time) {
        simulation.run(time);
        return this;
    }

    /** Runs the simulation until the condition is true. */
    Scene until(BooleanSupplier condition) {
        if (!simulation.runUntil(condition, TIMEOUT)) {
            throw new AssertionError("the condition did not become true: " + cluster.describe());
        }
        return this;
    }

    /** Runs the simulation until another message with this name is sent. */
    Scene untilSent(String name) {
        long before = sent.getOrDefault(name, 0L);
        return until(() -> sent.getOrDefault(name, 0L) > before);
    }

    /** Returns how many messages with this name were sent since the start of the picture. */
    long sent(String name) {
        return sent.getOrDefault(name, 0L) - sentBefore.getOrDefault(name, 0L);
    }

    private String label(Object message) {
        String label = engine.label(message);
        sent.merge(label.split(" ", 2)[0], 1L, Long::sum);
        return label;
    }

    /** A client asks this member to write a value to register x. */
    CompletableFuture<Bytes> ask(String client, PeerId peer, int value) {
        Trace trace = simulation.trace();
        long operation = trace.invoked(client, peer, peer + ": put x " + value);
        return cluster.propose(peer, RegisterMachine.put("x", Integer.toString(value)))
                .whenComplete((reply, problem) -> trace.completed(
                        operation,
                        problem == null ? Trace.Outcome.OK : Trace.Outcome.UNKNOWN,
                        problem == null ? reply.toUtf8() : String.valueOf(problem.getMessage())));
    }

    /** Like {@link #ask}, but the client never gets an answer. */
    Scene askInVain(String client, PeerId peer, int value) {
        CompletableFuture<Bytes> _ = ask(client, peer, value);
        return this;
    }

    /** Like {@link #ask}, but waits for the answer. */
    Scene serve(String client, PeerId peer, int value) {
        return await(ask(client, peer, value));
    }

    /** Waits for the answer. */
    Scene await(CompletableFuture<Bytes> answer) {
        cluster.await(answer, TIMEOUT);
        return this;
    }

    /** Waits until all members are up and have applied the same entries. */
    Scene awaitConverged() {
        cluster.awaitConverged(TIMEOUT);
        return this;
    }

    /** Draws everything since {@link #begin()}, except messages with these names. */
    Picture draw(String name, String title, String... hidden) {
        SpaceTimeDiagram diagram = SpaceTimeDiagram.of(simulation.trace())
                .title(title)
                .window(from, Duration.ofNanos(simulation.now()))
                .countFrom(from)
                .epochs(engine.epochs())
                .spacing(cluster.peers().size() > 3 ? 190 : 250)
                .hide(hidden);
        return new Picture(name + ".svg", diagram.toSvg());
    }

    @Override
    public void close() {
        simulation.close();
    }
}
