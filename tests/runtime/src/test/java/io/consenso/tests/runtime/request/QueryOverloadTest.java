// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.EffectSource;
import io.consenso.Effects;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.StateView;
import io.consenso.ViewableState;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests more queries than the state machine or a link can take. A request contains the milliseconds that it takes. */
@Tag("slow")
class QueryOverloadTest extends ClusterTest<StateMachine> {
    /** Queries per second. */
    private static final int CAPACITY = 10;

    /** A narrow link carries {@link #CAPACITY} of them per second. */
    private static final Bytes LONG_ANSWER = Bytes.wrap(new byte[100_000]);

    private static final Bytes ASK_LONG = Bytes.ofUtf8("long");
    private static final Bytes SET_TIMER = Bytes.ofUtf8("set");
    private static final Bytes FIRE = Bytes.ofUtf8("fire");

    private PeerId leader;
    private boolean hasViews;
    private int runs;
    private int successes;
    private int clients;
    private int firings;

    private record Remote(SimulatedNode process, Client client) {
        CompletableFuture<Bytes> query(Bytes query) {
            return process.call(() -> client.query(query));
        }
    }

    private class Slow implements StateMachine, EffectSource {
        private final PeerId peer;
        private Effects effects;

        Slow(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void attach(Effects attached) {
            effects = attached;
        }

        @Override
        public Bytes apply(Command command) {
            if (command.payload().equals(SET_TIMER)) {
                effects.schedule("timer", command.timeMillis() + 1_000, FIRE);
            } else if (command.payload().equals(FIRE)) {
                firings++;
            } else {
                node(peer).takes(Duration.ofMillis(command.payload().toLong()));
            }
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            runs++;
            if (query.equals(ASK_LONG)) {
                return LONG_ANSWER;
            }
            node(peer).takes(Duration.ofMillis(query.toLong()));
            return Bytes.EMPTY;
        }

        @Override
        public Snapshot snapshot() {
            return _ -> {};
        }

        @Override
        public void restore(InputStream in) {}
    }

    private final class Viewable extends Slow implements ViewableState {
        Viewable(PeerId peer) {
            super(peer);
        }

        @Override
        public StateView view(long index) {
            return this::query;
        }
    }

    @Override
    public StateMachine machine(PeerId peer) {
        return hasViews ? new Viewable(peer) : new Slow(peer);
    }

    @Override
    public void forget() {}

    @ParameterizedTest
    @CsvSource({
        "false, 2, true, false",
        "false, 10, false, false",
        "false, 10, true, true",
        "true, 2, false, true",
        "true, 10, true, false"
    })
    void aMemberKeepsItsGoodput(boolean views, int factor, boolean leads, boolean isLocal) {
        start(views);
        PeerId member = leads ? leader : others(leader).getFirst();
        ReadMode mode = isLocal ? ReadMode.LOCAL : ReadMode.LINEARIZABLE;

        assertSurvivesPeak(factor, 10, millis -> cluster.query(member, Bytes.ofLong(millis), mode));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void queriesThatArriveAfterAPeakSucceed(boolean views) {
        start(views);
        offer(10 * CAPACITY, 25, this::ask);

        assertThat(successes).isGreaterThan(25 * CAPACITY * 8 / 10);
        // The end of the peak shows only when the next queries are done.
        run(cost());
        assertSucceed(offer(CAPACITY / 2, 10, this::ask));
    }

    @Test
    void keepsItsGoodputIfCostlyQueriesFollowAPeakOfCheapOnes() {
        start(false);
        offer(200, 14, _ -> ask(20));
        offer(8, 16, _ -> ask(200));

        var costly = offer(8, 20, _ -> ask(200));
        run(10_100);

        assertThat(costly.stream().filter(answer -> hasSucceeded(answer))).hasSizeGreaterThan(90);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBurstSucceedsWholeAfterAPeak(boolean views) {
        start(views);
        offer(10 * CAPACITY, 15, this::ask);
        run(10_000);

        assertSucceed(burst(96, cost(), this::ask));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBurstSucceedsWholeBehindAStallThatOthersDidNotSurvive(boolean views) {
        start(views);
        burst(views ? 4 : 1, 12_000, this::ask);
        var missed = burst(20, 1, this::ask);
        run(4_000);
        var cold = burst(5, 200, this::ask);

        assertSucceed(burst(800, 1, this::ask));
        assertSucceed(cold);
        assertThat(missed).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void aBurstSucceedsWholeWhileQueriesWithShortTimeoutsFail() {
        start(false);
        var burst = burst(95, cost(), this::ask);
        ReadMode hasty = ReadMode.LOCAL.withTimeout(Duration.ofMillis(300));
        var missed = offer(20, 8, millis -> cluster.query(leader, Bytes.ofLong(millis), hasty));

        assertSucceed(burst);
        assertThat(missed).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @ParameterizedTest
    @CsvSource({"400, 500", "900, 100"})
    void aBurstSucceedsWholeBesideSlowCommands(int count, long commandMillis) {
        start(false);
        List<CompletableFuture<Bytes>> all = new ArrayList<>(burst(count, 10, this::ask));
        for (int i = 0; i < 20; i++) {
            all.add(cluster.propose(leader, Bytes.ofLong(commandMillis)));
            run(500);
        }

        assertSucceed(all);
    }

    @Test
    void aMemberStaysReadyDuringABurst() {
        start(false);
        var burst = burst(95, cost(), this::ask);
        run(9_000);

        assertThat(cluster.replica(leader).orElseThrow().health().isReady()).isTrue();
        assertSucceed(burst);
    }

    @ParameterizedTest
    @CsvSource({"false, 2, 10", "true, 10, 10", "false, 10, 2", "false, 2, 20"})
    void aDistantClientKeepsItsGoodput(boolean views, int factor, int timeoutSeconds) {
        start(views);
        delayMessages(20, 0);

        assertSurvivesPeak(factor, timeoutSeconds, connect(timeoutSeconds));
    }

    @Test
    void clientsWithOneQueryEachKeepTheirGoodput() {
        start(false);
        var idle = new ArrayDeque<>(Stream.generate(() -> connect(2)).limit(50).toList());

        assertSurvivesPeak(2, 2, millis -> {
            var client = idle.remove();
            var answer = client.apply(millis);
            var _ = answer.whenComplete((_, _) -> idle.add(client));
            return answer;
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 10, 30})
    void theBurstOfAClientMayFillItsOwnTimeout(int timeoutSeconds) {
        start(false);

        assertSucceed(burst(timeoutSeconds * CAPACITY * 8 / 10, cost(), connect(timeoutSeconds)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberReportsThatItShedsAndFiresItsTimers(boolean views) {
        start(views);
        var replica = cluster.replica(leader).orElseThrow();
        var figures = ReplicaFigures.of(replica);
        offer(2 * CAPACITY, 30, this::ask);
        double refusals = figures.read(Metric.REFUSALS);
        var set = cluster.propose(leader, SET_TIMER);
        offer(2 * CAPACITY, 2, this::ask);

        assertThat(set).isCompleted();
        assertThat(firings).isEqualTo(cluster.peers().size());
        assertThat(figures.read(Metric.SHEDDING_QUERIES)).isBetween(0.9 * CAPACITY, 1.1 * CAPACITY);
        assertThat(figures.read(Metric.REFUSALS) - refusals).isBetween(1.5 * CAPACITY, 2.5 * CAPACITY);
        assertThat(replica.advice().orElseThrow()).contains("sheds load", "queries per second");

        run(10_000);
        assertThat(figures.read(Metric.SHEDDING_QUERIES)).isZero();
        assertThat(replica.advice()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 10, 1", "10, 10, 1", "10, 10, 50", "2, 2, 20", "10, 5, 1", "2, 10, 150"})
    void aNarrowLinkKeepsItsGoodput(int factor, int timeoutSeconds, int delayMillis) {
        Remote remote = startWithLink(1, delayMillis, timeoutSeconds);

        assertSurvivesPeak(factor, timeoutSeconds, _ -> remote.query(ASK_LONG));
    }

    @Test
    void otherRequestsPassTheQueriesOnANarrowLink() {
        Remote remote = startWithLink(1, 1, 10);
        Client client = remote.client();
        for (int seconds : new int[] {1, 7, 1, 1}) {
            List<CompletableFuture<?>> others = List.of(
                    remote.process().call(() -> LibraryCalls.renew(Bytes.ofLong(0), client::query)),
                    remote.process().call(() -> client.admin().members()),
                    remote.process().call(() -> client.propose(Bytes.ofLong(0))));
            offer(10 * CAPACITY, seconds, _ -> remote.query(ASK_LONG));

            assertThat(others).allMatch(QueryOverloadTest::hasSucceeded);
        }
    }

    @Test
    void burstsSucceedWholeOnANarrowLink() {
        Remote remote = startWithLink(1, 1, 10);
        LongFunction<CompletableFuture<Bytes>> caller = _ -> remote.query(ASK_LONG);

        assertSucceed(burst(96, 0, caller));
        assertSucceed(offer(5 * CAPACITY, 2, caller));
        var first = offer(2 * CAPACITY, 2, caller);
        assertSucceed(burst(76, 0, caller));
        assertSucceed(first);
        assertSucceed(burst(900, 10, millis -> remote.query(Bytes.ofLong(millis))));
    }

    @Test
    void heldQueriesGoOnAfterANarrowLinkHasLostItsAnswers() {
        Remote remote = startWithLink(1, 1, 10);
        var answers = offer(2 * CAPACITY, 3, _ -> remote.query(ASK_LONG));
        simulation.network().isolate(remote.process().peer());
        run(2_000);
        simulation.network().heal();

        assertSucceed(answers);
    }

    @Test
    void heldQueriesGoToTheNextLeader() {
        Remote remote = startWithLink(1, 1, 10);
        var answers = offer(2 * CAPACITY, 3, _ -> remote.query(ASK_LONG));
        simulation.network().isolate(leader);

        assertSucceed(answers);
    }

    @Test
    void aLongAndWideLinkHoldsNoQueryBack() {
        Remote remote = startWithLink(100, 150, 10);
        var answers = offer(10 * CAPACITY, 3, _ -> remote.query(ASK_LONG));
        run(4 * 150 + 100);

        assertThat(answers).allMatch(QueryOverloadTest::hasSucceeded);
    }

    private Remote startWithLink(long megabytesPerSecond, int delayMillis, int timeoutSeconds) {
        start(false);
        Remote remote = open(timeoutSeconds);
        LinkOptions link = LinkOptions.reliable()
                .withDelay(Duration.ofMillis(delayMillis), Duration.ZERO)
                .withBandwidth(megabytesPerSecond * 1_000_000, 64 << 20);
        simulation.network().options(link);
        return remote;
    }

    private LongFunction<CompletableFuture<Bytes>> connect(int timeoutSeconds) {
        Remote remote = open(timeoutSeconds);
        return millis -> remote.query(Bytes.ofLong(millis));
    }

    private Remote open(int timeoutSeconds) {
        SimulatedNode process = node(PeerId.of("client" + clients++));
        process.start();
        run(1);
        ClientOptions limits = ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(timeoutSeconds));
        Client client = cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, limits, process.host()))),
                SOON);
        return new Remote(process, client);
    }

    private void start(boolean views) {
        hasViews = views;
        options.servesClients(true).parallelQueriesMax(4);
        leader = start(3, 1);
        run(1_000);
    }

    private long cost() {
        return (hasViews ? 4_000 : 1_000) / CAPACITY;
    }

    private CompletableFuture<Bytes> ask(long millis) {
        return cluster.query(leader, Bytes.ofLong(millis), ReadMode.LOCAL);
    }

    private void assertSurvivesPeak(int factor, int timeoutSeconds, LongFunction<CompletableFuture<Bytes>> caller) {
        int seconds = Math.max(20, 4 * timeoutSeconds);
        List<CompletableFuture<Bytes>> peak = new ArrayList<>();
        List<CompletableFuture<?>> delayed = new ArrayList<>();
        List<PeerId> unready = new ArrayList<>();
        for (int i = 0; i < seconds; i++) {
            var command = cluster.propose(leader, Bytes.ofLong(0));
            var timers = cluster.call(leader, replica -> replica.timers("", null));
            peak.addAll(offer(factor * CAPACITY, 1, caller));
            Stream.of(command, timers).filter(call -> !hasSucceeded(call)).forEach(delayed::add);
            cluster.peers().stream()
                    .filter(peer ->
                            !cluster.replica(peer).orElseThrow().health().isReady())
                    .forEach(unready::add);
        }
        assertThat(successes).isGreaterThanOrEqualTo(seconds * CAPACITY * 9 / 10);
        assertThat(delayed).isEmpty();
        assertThat(unready).isEmpty();

        offer(CAPACITY / 2, timeoutSeconds, caller);
        assertSucceed(offer(CAPACITY / 2, 5, caller));
        assertThat(runs - successes).as("useless runs").isLessThan(runs / 10);
        assertThat(peak.stream().filter(answer -> !hasSucceeded(answer)))
                .isNotEmpty()
                .allSatisfy(answer -> assertThat(answer)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(ConsensusException.Overloaded.class));
    }

    private List<CompletableFuture<Bytes>> offer(int rate, int seconds, LongFunction<CompletableFuture<Bytes>> caller) {
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < rate * seconds; i++) {
            answers.add(caller.apply(cost()));
            var _ = answers.get(i).thenRun(() -> successes++);
            run(1_000 / rate);
        }
        return answers;
    }

    private List<CompletableFuture<Bytes>> burst(
            int count, long millis, LongFunction<CompletableFuture<Bytes>> caller) {
        var answers = Stream.generate(() -> caller.apply(millis)).limit(count).toList();
        run(10);
        return answers;
    }

    private void assertSucceed(List<CompletableFuture<Bytes>> answers) {
        answers.forEach(answer -> cluster.await(answer, Duration.ofMinutes(1)));
    }

    private static boolean hasSucceeded(CompletableFuture<?> future) {
        return future.isDone() && !future.isCompletedExceptionally();
    }
}
