// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.forwarding.ForwardingState;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.runtime.NodeOptions;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the query with which a remote holder renews its lease, beside queries of the application. */
class RenewalQueryTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(1);
    private static final Bytes SLOW = Bytes.ofUtf8("slow");
    private static final Bytes LARGE = Bytes.wrap(new byte[2_000]);
    private static final int LANES = 2;

    /** A query for this index waits until its deadline. */
    private static final ReadMode NEVER = ReadMode.atLeast(1_000_000);

    private final Simulation simulation = new Simulation(1);
    private final CoordinationMachine machine = new CoordinationMachine();
    private final ReplicaOptions.Builder options =
            ReplicaOptions.builder().servesClients(true).parallelQueriesMax(LANES);
    private final NodeOptions.Builder nodeOptions = NodeOptions.builder();
    private Duration queryTime = Duration.ofMillis(10);
    private Duration renewalTime = Duration.ZERO;
    private int running;
    private int runningMax;
    private int largeAnswers;
    private int answered;
    private boolean hasRoom = true;
    private SimulatedCluster<Slow> cluster;
    private SimulatedNode member;
    private Replica replica;

    private class Slow extends ForwardingState {
        Slow() {
            super(machine);
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            return answer(query);
        }
    }

    private final class Viewable extends Slow implements ViewableState {
        @Override
        public StateView view(long index) {
            return RenewalQueryTest.this::answer;
        }

        @Override
        protected Bytes query(Bytes query, UnaryOperator<Bytes> wrapped) {
            throw new UnsupportedOperationException("only the views answer");
        }
    }

    private record Remote(SimulatedNode node, Client client) {}

    @AfterEach
    void close() {
        simulation.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 2_500})
    void slowQueriesOnViewsCostNoLock(int millis) {
        start(new Viewable());
        Grant held = acquire(connect("holder"));
        queryTime = Duration.ofMillis(millis);
        var burst = burst(member, LANES * 2_500 / millis, () -> replica.query(SLOW));
        assertOutlast(List.of(held), burst);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBurstOfQueriesWithAnIndexCostsNoLock(boolean isOwnBurst) {
        start(new Slow());
        Remote holder = connect("holder");
        Remote reader = isOwnBurst ? holder : connect("reader");
        Grant held = acquire(holder);
        var burst = burst(reader.node(), 250, () -> reader.client().query(SLOW, ReadMode.atLeast(1)));
        assertOutlast(List.of(held), burst);
    }

    @Test
    void theRenewalsOfManyHoldersPassTogether() {
        start(new Slow());
        List<Grant> held = acquireMany(12);
        queryTime = Duration.ofMillis(100);
        assertOutlast(held, burst(member, 25, () -> replica.query(SLOW)));
    }

    @Test
    void slowViewsAnswerTheRenewalsOfManyHoldersInParallel() {
        options.parallelQueriesMax(8);
        start(new Viewable());
        List<Grant> held = acquireMany(8);
        renewalTime = Duration.ofMillis(100);
        assertOutlast(held, List.of());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 12})
    void withALimitOfOneRenewalsPassTheWaitingQueriesButRunAlone(int holders) {
        options.parallelQueriesMax(1);
        start(new Viewable());
        List<Grant> held = acquireMany(holders);
        queryTime = Duration.ofMillis(100);
        renewalTime = Duration.ofMillis(1);
        assertOutlast(held, burst(member, 25, () -> replica.query(SLOW)));
        assertThat(runningMax).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void renewalsGetHalfOfTheTimeBesideQueriesThatAreLongerThanASlice(boolean hasViews) {
        options.parallelQueriesMax(1);
        start(hasViews ? new Viewable() : new Slow());
        Remote holders = connect("holders");
        queryTime = Duration.ofMillis(250);
        renewalTime = Duration.ofMillis(10);
        var queries = burst(member, 12, () -> replica.query(SLOW));
        Bytes renewal = Bytes.wrap(new byte[0]);
        var renewals = burst(holders.node(), 100, () -> LibraryCalls.renew(renewal, holders.client()::query));
        simulation.run(Duration.ofMillis(2_600));
        assertThat(renewals).allMatch(CompletableFuture::isDone);
        assertThat(queries.get(4)).isDone();
    }

    @Test
    void renewalsWhoseAnswersFindNoRoomDoNotKeepTheStateMachineBusy() {
        start(new Slow());
        List<Remote> holders =
                IntStream.range(0, 20).mapToObj(i -> connect("holder" + i)).toList();
        hasRoom = false;
        fillOutputShare();
        holders.forEach(holder -> holder.node().run(() -> renewUntilAnswered(holder)));
        simulation.run(Duration.ofSeconds(1));
        assertThat(largeAnswers).as("one for each holder, and one in 20 ms").isBetween(20, 20 + 50);
        hasRoom = true;
        simulation.run(Duration.ofSeconds(1));
        assertThat(answered).isEqualTo(holders.size());
    }

    @Test
    void answersOfTheHolderThatFindNoRoomCostNoLock() {
        start(new Slow());
        Remote holder = connect("holder");
        Grant held = acquire(holder);
        hasRoom = false;
        var refused = burst(holder.node(), 200, () -> holder.client().query(LARGE));
        assertOutlast(List.of(held), List.of());
        assertThat(refused).noneMatch(CompletableFuture::isDone);
    }

    @Test
    void aFullQueueOfRemoteQueriesCostsNoLock() {
        options.pendingMax(8, 16 << 20);
        start(new Slow());
        Remote reader = connect("reader");
        var _ = burst(reader.node(), 20, () -> reader.client().query(SLOW, NEVER));
        simulation.run(Duration.ofMillis(100));
        assertOutlast(List.of(acquire(connect("holder"))), List.of());
    }

    @Test
    void theHoldersMayOutnumberPendingMax() {
        options.pendingMax(4, 16 << 20);
        start(new Slow());
        assertOutlast(acquireMany(12), List.of());
    }

    @Test
    void lateQueriesThatTheStateMachineStillHoldsCostNoLock() {
        nodeOptions.memoryBytesMax(1_000_000);
        start(new Slow());
        Grant held = acquire(connect("holder"));
        Remote reader = connect("reader");
        queryTime = Duration.ofMillis(200);
        var slow = burst(member, 14, () -> replica.query(SLOW));
        Bytes query = Bytes.wrap(new byte[30_000]);
        ReadMode hasty = ReadMode.LOCAL.withTimeout(Duration.ofMillis(10));
        for (int millis = 0; millis < 2_500; millis += 20) {
            simulation.after(
                    Duration.ofMillis(millis),
                    () -> reader.node().run(() -> {
                        var _ = reader.client().query(query, hasty);
                    }));
        }
        assertOutlast(List.of(held), slow);
    }

    @Test
    void queriesOfTheHolderThatUseUpTheMemoryCostNoLock() {
        nodeOptions.memoryBytesMax(1_000_000);
        start(new Slow());
        Remote holder = connect("holder");
        Grant held = acquire(holder);
        var burst = burst(holder.node(), 500, () -> holder.client().query(SLOW, NEVER));
        simulation.run(Duration.ofMillis(100));
        assertThat(burst).anyMatch(CompletableFuture::isCompletedExceptionally);
        holder.node().run(() -> press(holder));
        assertOutlast(List.of(held), List.of());
    }

    @ParameterizedTest
    @CsvSource({"false, 2", "true, 2", "true, 1"})
    void renewalsStarveNeitherCommandsNorOtherQueries(boolean hasViews, int lanes) {
        options.parallelQueriesMax(lanes);
        start(hasViews ? new Viewable() : new Slow());
        Remote flooding = connect("flooding");
        var renewals = burst(flooding.node(), 200, () -> LibraryCalls.renew(SLOW, flooding.client()::query));
        simulation.run(Duration.ofMillis(100));
        var queries = burst(member, 20, () -> replica.query(SLOW));
        var command = member.call(() -> replica.propose(Bytes.EMPTY));
        simulation.run(Duration.ofMillis(200));
        assertThat(command).isCompleted();
        simulation.run(Duration.ofMillis(300));
        assertThat(queries).allMatch(CompletableFuture::isDone);
        assertThat(renewals.get(199)).isNotDone();
        assertOutlast(List.of(), renewals);
    }

    /** Makes the member refuse an answer without room as {@code Overloaded}. */
    private void fillOutputShare() {
        MemoryBudget budget = replica.node().budget();
        budget.open(Use.CLIENT_OUTPUT).acquire(budget.bytesMax(Use.CLIENT_OUTPUT));
    }

    /** Repeats a refused renewal after the pause of a {@link Coordination}. */
    private void renewUntilAnswered(Remote holder) {
        var _ = LibraryCalls.renew(LARGE, holder.client()::query).whenComplete((_, failure) -> {
            if (failure == null) {
                answered++;
            } else {
                simulation.after(Duration.ofMillis(20), () -> holder.node().run(() -> renewUntilAnswered(holder)));
            }
        });
    }

    /** Repeats a refused query at once, so that it takes any room that becomes free. */
    private void press(Remote remote) {
        var _ = remote.client().query(SLOW, NEVER).whenComplete((_, _) -> press(remote));
    }

    private Bytes answer(Bytes query) {
        if (query.equals(LARGE)) {
            largeAnswers++;
            return LARGE;
        }
        runningMax = Math.max(runningMax, ++running);
        member.takes(query.equals(SLOW) ? queryTime : renewalTime);
        running--;
        return query.equals(SLOW) ? Bytes.EMPTY : machine.query(query);
    }

    private void start(Slow state) {
        cluster = SimulatedCluster.of(simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, () -> state)
                .options(options.build())
                .nodeOptions(nodeOptions.build())
                .transport((_, inner) -> new ForwardingTransport(inner) {
                    @Override
                    public boolean hasRoom(PeerId to, long frameBytes) {
                        return hasRoom || frameBytes < LARGE.length();
                    }
                })
                .start();
        member = cluster.node(cluster.awaitLeader(LIMIT));
        replica = cluster.replica(member.peer()).orElseThrow();
    }

    private Remote connect(String name) {
        SimulatedNode node = cluster.node(PeerId.of(name));
        node.start();
        simulation.run(Duration.ofMillis(1));
        return cluster.await(
                node.call(() -> CompletableFuture.completedFuture(new Remote(
                        node, Client.open(node.transport(), "default", ClientOptions.defaults(), node.host())))),
                LIMIT);
    }

    private List<Grant> acquireMany(int holders) {
        return IntStream.range(0, holders)
                .mapToObj(i -> acquire(connect("holder" + i)))
                .toList();
    }

    private Grant acquire(Remote remote) {
        SimulatedNode node = remote.node();
        CoordinationOptions lease = CoordinationOptions.of(node.peer()).withLease(LEASE);
        return cluster.await(
                node.call(() -> Coordination.on(remote.client(), lease, node.host())
                        .lock(node.peer().value())
                        .acquire(LEASE)),
                LIMIT);
    }

    private List<CompletableFuture<Bytes>> burst(
            SimulatedNode node, int count, Supplier<CompletableFuture<Bytes>> query) {
        return cluster.await(
                node.call(() -> CompletableFuture.completedFuture(
                        Stream.generate(query).limit(count).toList())),
                LIMIT);
    }

    private void assertOutlast(List<Grant> held, List<CompletableFuture<Bytes>> burst) {
        simulation.run(LEASE.multipliedBy(3));
        assertThat(held).as("lost grants").noneMatch(grant -> grant.lost().isDone());
        assertThat(burst).allSatisfy(answer -> assertThat(answer).isCompletedWithValue(Bytes.EMPTY));
    }
}
