// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.agreement;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.Member;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedGroup;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.Seeds;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A simulated group on links that use the whole range of the bounds, and the decisions of its processes. */
final class SimulatedAgreement<V> implements AutoCloseable {
    static final int SEEDS = Integer.getInteger("consenso.seeds", Seeds.share(1000));
    static final Rounds ROUNDS = Rounds.defaults()
            .withBounds(Duration.ofMillis(10), Duration.ofMillis(1))
            .withLead(Duration.ofMillis(5));
    static final Duration LONG = Duration.ofSeconds(5);

    final Simulation simulation;
    final SimulatedGroup<Agreement<V>> group;
    private final Map<PeerId, CompletableFuture<Decision<V>>> outcomes = new LinkedHashMap<>();

    SimulatedAgreement(long seed, int size, Function<Member, Agreement<V>> join) {
        simulation = new Simulation(seed);
        simulation.network().options(within(Duration.ofMillis(10)));
        group = SimulatedGroup.of(
                simulation,
                size,
                (node, peers) ->
                        join.apply(new Member("agreement", node.peer(), peers, node.transport(), node.host())));
    }

    /** Returns links with any delay up to the maximum, which may reorder messages. */
    static LinkOptions within(Duration max) {
        Duration min = Duration.ofNanos(50_000);
        return LinkOptions.reliable()
                .withDelay(min, Duration.ZERO)
                .withTail(1.0, max.minus(min))
                .withInOrder(false);
    }

    SimulatedAgreement<V> start() {
        group.start();
        return this;
    }

    PeerId peer(int number) {
        return group.peer(number);
    }

    void propose(int number, Bytes value) {
        outcomes.put(peer(number), group.call(peer(number), agreement -> agreement.propose(value)));
    }

    /** Records the decision of a process that does not propose. */
    void await(int number) {
        outcomes.put(peer(number), group.call(peer(number), Agreement::decision));
    }

    void begin(int number) {
        outcomes.put(peer(number), group.call(peer(number), Agreement::begin));
    }

    /** Checks only the processes whose decision is recorded. */
    void checkAgreementAtEveryEvent() {
        simulation.afterEachEvent(() -> {
            if (decided().stream().distinct().count() > 1) {
                throw new AssertionError("seed " + simulation.seed() + ": decided " + decided());
            }
        });
    }

    SimulatedAgreement<V> run() {
        simulation.run(LONG);
        return this;
    }

    Agreement<V> process(int number) {
        return group.process(peer(number)).orElseThrow();
    }

    /** Returns the decision of a process; empty if it has not decided or has crashed. */
    Optional<Decision<V>> decision(int number) {
        CompletableFuture<Decision<V>> outcome = outcome(number);
        return outcome.isDone() && !outcome.isCompletedExceptionally() ? Optional.of(outcome.join()) : Optional.empty();
    }

    CompletableFuture<Decision<V>> outcome(int number) {
        return Objects.requireNonNull(outcomes.get(peer(number)));
    }

    /** Returns the decided values. */
    List<V> decided() {
        return outcomes.values().stream()
                .filter(outcome -> outcome.isDone() && !outcome.isCompletedExceptionally())
                .map(outcome -> outcome.join().value())
                .toList();
    }

    long messagesSent() {
        return outcomes.values().stream()
                .filter(outcome -> outcome.isDone() && !outcome.isCompletedExceptionally())
                .mapToLong(outcome -> outcome.join().messagesSent())
                .sum();
    }

    @Override
    public void close() {
        simulation.close();
    }
}
