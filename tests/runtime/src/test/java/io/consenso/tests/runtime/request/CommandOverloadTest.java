// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.internal.calls.LibraryCalls;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import io.consenso.runtime.Replica;
import io.consenso.spi.Frame;
import io.consenso.spi.Transport;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Work;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Offers more commands than a group completes. Each limit lets 20 commands pass per second. */
@Tag("slow")
class CommandOverloadTest extends ClusterTest<CommandOverloadTest.Numbers> {
    private final List<Caller> callers = new ArrayList<>();
    private final List<CompletableFuture<Bytes>> calls = new ArrayList<>();
    private PeerId leader;
    private ClientOptions clientOptions = ClientOptions.defaults();
    private int commandBytes = Integer.BYTES;

    enum From {
        LEADER,
        FOLLOWER,
        CLIENT,
        EVERYWHERE,
        MANY_CLIENTS
    }

    enum Limit {
        APPLY,
        LINK,
        DISK
    }

    private record Caller(SimulatedNode node, GroupCalls group) {}

    /** Notes the numbers of the applied commands. */
    static final class Numbers implements StateMachine {
        private BitSet applied = new BitSet();

        @Override
        public Bytes apply(Command command) {
            // A command that is applied twice counts as missing.
            applied.flip(command.payload().asByteBuffer().getInt());
            return Bytes.EMPTY;
        }

        @Override
        public Bytes query(Bytes query) {
            return query;
        }

        @Override
        public Snapshot snapshot() {
            return Bytes.wrap(applied.toByteArray())::writeTo;
        }

        @Override
        public void restore(InputStream in) throws IOException {
            applied = BitSet.valueOf(in.readAllBytes());
        }
    }

    @Override
    public Numbers machine(PeerId peer) {
        return new Numbers();
    }

    @Override
    public void forget() {}

    @AfterEach
    void eachOutcomeIsTrue() {
        BitSet applied = cluster.machine(cluster.awaitLeader(SOON)).applied;
        for (int i = 0; i < calls.size(); i++) {
            assertThat(calls.get(i)).isDone();
            Throwable failure = failure(calls.get(i));
            if (!(failure instanceof ConsensusException.OutcomeUnknown)) {
                assertThat(applied.get(i)).as("command %d with %s", i, failure).isEqualTo(failure == null);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "LEADER,APPLY,10",
        "FOLLOWER,APPLY,2",
        "CLIENT,APPLY,10",
        "EVERYWHERE,APPLY,2",
        "MANY_CLIENTS,APPLY,2",
        "LEADER,LINK,2",
        "FOLLOWER,LINK,10",
        "CLIENT,LINK,2",
        "LEADER,DISK,10",
        "MANY_CLIENTS,DISK,2"
    })
    void keepsItsGoodputAndRecovers(From from, Limit limit, int factor) {
        begin(from, limit);

        offer(20 * factor, 25);
        var peak = offer(20 * factor, 30);
        cluster.peers()
                .forEach(peer -> assertThat(replica(peer).health().problem()).isEmpty());
        Replica shedding = replica(from == From.FOLLOWER ? others(leader).getFirst() : leader);
        assertThat(shedding.advice().orElse(""))
                .contains("sheds load", limit == Limit.APPLY ? "the state machine" : "the network");
        assertThat(ReplicaFigures.of(shedding).read(Metric.SHEDDING_COMMANDS)).isBetween(1.0, 30.0);
        offer(10, 10);
        var after = offer(10, 15);
        run(10_000);

        assertThat(succeeded(peak)).isGreaterThan(540);
        assertThat(succeeded(peak) + refused(peak)).isGreaterThan(peak.size() - 30);
        assertThat(succeeded(after)).isEqualTo(after.size());
        assertThat(shedding.advice()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "CLIENT", "MANY_CLIENTS"})
    void successesAreQuickInALastingOverload(From from) {
        begin(from, Limit.APPLY);
        offer(40, 30);

        var offered = offer(40, 10);
        offer(40, 2);
        int inTime = succeeded(offered);
        run(10_100);

        assertThat(inTime).isGreaterThan(190).isEqualTo(succeeded(offered));
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void commandsThatArriveAfterAPeakSucceed(From from) {
        begin(from, Limit.APPLY);
        offer(200, 25);
        // The end of the peak shows only when the next batch is done.
        run(500);

        var after = offer(10, 10);
        run(10_100);

        assertThat(succeeded(after)).isEqualTo(after.size());
    }

    @Test
    void aDistantClientWithAShortTimeoutIsServedBelowTheCapacity() {
        clientOptions = clientOptions.withRequestTimeout(Duration.ofSeconds(1));
        begin(From.LEADER, Limit.APPLY);
        applyTakes(10);
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(75), Duration.ZERO);
        for (PeerId peer : cluster.peers()) {
            simulation.network().options(PeerId.of("client0"), peer, far);
            simulation.network().options(peer, PeerId.of("client0"), far);
        }
        callers.clear();
        addClients(1);
        cluster.await(burst(1).getFirst(), SOON);

        offer(70, 10);
        run(1_100);

        assertThat(succeeded(calls)).isEqualTo(calls.size());
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void aBurstSucceedsBesideOtherTraffic(From from) {
        begin(from, Limit.APPLY);
        applyTakes(20);
        Caller importer = callers.getFirst();
        Caller other = member(others(leader).get(1));
        offer(5, 1);

        burst(300);
        for (int i = 0; i < 250; i++) {
            callers.set(0, i % 10 == 0 ? importer : other);
            burst(1);
            run(40);
        }
        run(10_100);

        assertThat(succeeded(calls)).isEqualTo(calls.size());
    }

    @Test
    void aFollowerBlamesItsStateMachineIfTheCommandsOfOthersKeepItBusy() {
        begin(From.FOLLOWER, Limit.APPLY);
        Caller slow = callers.getFirst();
        Caller other = member(leader);
        applyTakes(0);
        slow.node().workTakes(Work.APPLY, Duration.ofMillis(12));

        Set<String> advice = new TreeSet<>();
        for (int i = 0; i < 5_000; i++) {
            callers.set(0, i % 20 == 0 ? slow : other);
            burst(1);
            run(8);
            replica(slow.node().peer())
                    .advice()
                    .filter(text -> text.contains("sheds load"))
                    .ifPresent(advice::add);
        }
        applyTakes(0);
        run(10_100);

        assertThat(advice).isNotEmpty().allMatch(text -> text.contains("limited by the state machine"));
    }

    @Test
    void clientsWithAMuchShorterTimeoutThanTheLeaderKeepTheirGoodput() {
        clientOptions = clientOptions.withRequestTimeout(Duration.ofMillis(500));
        begin(From.MANY_CLIENTS, Limit.APPLY);
        applyTakes(20);
        offer(100, 5);
        var peak = offer(100, 6);
        run(2_000);

        assertThat(succeeded(peak)).isGreaterThan(270);
    }

    /** A follower with a small share takes the link for a slow path, and its larger window makes some commands late. */
    @Test
    void sendersThatShareANarrowLinkKeepMostOfTheGoodputAndRecoverInTwoTimeouts() {
        begin(From.EVERYWHERE, Limit.LINK);

        offer(200, 25);
        // The shares of the senders swing, and so does the time that their commands wait. A short peak would measure
        // that.
        var peak = offer(200, 90);
        cluster.peers()
                .forEach(peer -> assertThat(replica(peer).health().problem()).isEmpty());
        offer(10, 20);
        var after = offer(10, 15);
        run(10_000);

        assertThat(succeeded(peak)).isGreaterThan(3 * 540);
        assertThat(succeeded(after)).isEqualTo(after.size());
    }

    @ParameterizedTest
    @EnumSource
    void aBurstThatBarelyFitsSucceedsWhole(From from) {
        begin(from, Limit.APPLY);

        var burst = burst(196);
        run(10_100);

        assertThat(succeeded(burst)).isEqualTo(196);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT", "MANY_CLIENTS"})
    void theRestOfALargerBurstIsRefused(From from) {
        begin(from, Limit.APPLY);

        var burst = burst(1_000);
        run(10_100);

        assertThat(succeeded(burst)).isGreaterThan(180);
        // One window can be under way before it is certain that the burst does not fit.
        assertThat(succeeded(burst) + refused(burst)).isGreaterThanOrEqualTo(1_000 - 11);
    }

    @ParameterizedTest
    @EnumSource(names = {"FOLLOWER", "CLIENT"})
    void aBurstSucceedsAcrossAFailOver(From from) {
        begin(from, Limit.APPLY);
        applyTakes(1);

        var burst = burst(4_000);
        run(1_500);
        simulation.network().isolate(leader);
        run(8_600);

        assertThat(succeeded(burst)).isEqualTo(4_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void aBurstSucceedsAfterAVerySlowFirstCommand(From from) {
        begin(from, Limit.APPLY);
        applyTakes(7_000);

        var burst = burst(4_000);
        run(7_000);
        applyTakes(0);
        run(3_100);

        assertThat(succeeded(burst)).isEqualTo(4_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void cheapCommandsSucceedBehindSeveralExpensiveOnes(From from) {
        begin(from, Limit.APPLY);
        applyTakes(2_000);
        burst(1);
        run(3_000);

        burst(104);
        run(8_000);
        applyTakes(0);
        run(2_100);

        assertThat(succeeded(calls)).isEqualTo(calls.size());
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void aBurstSucceedsWhenSyncsBecomeVerySlow(From from) {
        begin(from, Limit.APPLY);
        applyTakes(0);
        Duration sync = Duration.ofSeconds(2);
        cluster.nodes()
                .forEach(node -> node.disk().options(new DiskOptions(sync, sync, 0, Duration.ZERO, Long.MAX_VALUE)));

        var burst = burst(3_000);
        run(10_100);

        assertThat(succeeded(burst)).isEqualTo(3_000);
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT"})
    void sheddingEndsAlthoughSyncsStaySlow(From from) {
        begin(from, Limit.APPLY);
        commandBytes = 4_000;
        offer(10, 2);
        Duration sync = Duration.ofMillis(700);
        cluster.nodes()
                .forEach(node -> node.disk().options(new DiskOptions(sync, sync, 0, Duration.ZERO, Long.MAX_VALUE)));
        offer(40, 30);
        applyTakes(0);

        offer(40, 30);
        var after = offer(40, 10);
        run(10_100);

        assertThat(succeeded(after)).isEqualTo(after.size());
    }

    @ParameterizedTest
    @CsvSource({"140", "160", "170"})
    void callersThatWaitForTheirAnswersSucceedIfAllFitIntoTheTimeout(int count) {
        begin(From.FOLLOWER, Limit.APPLY);

        keepOpen(count, 90);
        run(100_100);

        assertThat(succeeded(calls)).isEqualTo(calls.size());
    }

    @Test
    void aPauseDoesNotBeginLastingShedding() {
        begin(From.LEADER, Limit.APPLY);
        keepOpen(160, 60);
        run(12_000);

        node(leader).pause(Duration.ofSeconds(3));
        run(58_100);

        assertThat(calls.size() - succeeded(calls)).isLessThan(160);
    }

    @Test
    void aLaterBurstOfAnotherMemberDoesNotDisplaceAnEarlierOne() {
        begin(From.LEADER, Limit.APPLY);

        burst(160);
        run(5_000);
        callers.set(0, member(others(leader).getFirst()));
        burst(120);
        run(10_100);

        assertThat(succeeded(calls)).isEqualTo(calls.size());
    }

    @ParameterizedTest
    @EnumSource(names = {"LEADER", "FOLLOWER", "CLIENT", "MANY_CLIENTS"})
    void aRenewalPassesTheWaitingCommands(From from) {
        begin(from, Limit.APPLY);
        offer(60, 8);
        Caller caller = callers.getFirst();

        Bytes command = nextCommand();
        var renewal = caller.node().call(() -> LibraryCalls.renew(command, caller.group()::propose));
        calls.add(renewal);
        offer(60, 1);

        assertThat(renewal).isCompleted();
        run(10_100);
    }

    @Test
    void expiredCommandsKeepTheirPlacesWhileTheStateMachineHangs() {
        begin(From.LEADER, Limit.APPLY);
        offer(10, 2);
        applyTakes(60_000);

        var during = offer(15, 40);
        applyTakes(50);
        offer(5, 10);
        var after = offer(5, 5);
        run(10_100);

        assertThat(refused(during)).isGreaterThan(400);
        assertThat(succeeded(after)).isEqualTo(after.size());
    }

    @Test
    void aRefusedCommandIsNeverAppliedAlthoughItsFrameArrivesAgain() {
        begin(From.MANY_CLIENTS, Limit.APPLY);
        List<Runnable> repetitions = new ArrayList<>();
        simulation.network().filter((from, to, group, frame) -> {
            if (!cluster.peers().contains(from)) {
                repetitions.add(() ->
                        node(from).run(() -> node(from).transport().send(group, to, Frame.of(frame))));
            }
            return Verdict.DELIVER;
        });
        var burst = burst(600);
        run(100);
        simulation.network().unfilter();
        run(10_000);
        assertThat(refused(burst)).isGreaterThan(300);
        applyTakes(0);

        repetitions.forEach(Runnable::run);
        run(1_000);
        PeerId other = others(leader).getFirst();
        cluster.await(cluster.transferLeadership(leader, other), SOON);
        run(1_000);
        cluster.await(cluster.transferLeadership(other, leader), SOON);
        run(1_000);
        // Each client opens its session again, but gets no new command into the log.
        Bytes tooLong = Bytes.wrap(new byte[options.build().commandBytesMax() + 1]);
        callers.forEach(caller -> {
            var _ = caller.node().call(() -> caller.group().propose(tooLong));
        });
        run(2_000);
        repetitions.forEach(Runnable::run);
        run(1_000);
    }

    @Test
    void aLongLinkIsFilled() {
        beginFarApart();
        commandBytes = 10_000;
        long began = simulation.now();

        cluster.await(burst(4_000).get(3_999), SOON);

        assertThat(Duration.ofNanos(simulation.now() - began)).isLessThan(Duration.ofMillis(600));
    }

    @Test
    void aWriteOnABusyLeaderTakesOneRoundTrip() {
        beginFarApart();

        var offered = offer(500, 1);

        assertThat(offered.size() - succeeded(offered)).isLessThanOrEqualTo(44);
        run(88);
    }

    private void beginFarApart() {
        begin(From.LEADER, Limit.APPLY);
        applyTakes(0);
        cluster.nodes()
                .forEach(node -> node.disk()
                        .options(new DiskOptions(Duration.ZERO, Duration.ZERO, 0, Duration.ZERO, Long.MAX_VALUE)));
        simulation
                .network()
                .options(LinkOptions.reliable()
                        .withDelay(Duration.ofMillis(40), Duration.ZERO)
                        .withBandwidth(125_000_000, 64L << 20));
        offer(5, 1);
    }

    private void begin(From from, Limit limit) {
        options.servesClients(true);
        leader = start(3, 1);
        switch (from) {
            case LEADER -> callers.add(member(leader));
            case FOLLOWER -> callers.add(member(others(leader).getFirst()));
            case CLIENT -> addClients(1);
            case MANY_CLIENTS -> addClients(300);
            case EVERYWHERE -> {
                cluster.peers().forEach(peer -> callers.add(member(peer)));
                addClients(1);
            }
        }
        burst(callers.size());
        run(3_000);
        commandBytes = limit == Limit.APPLY ? Integer.BYTES : 20_000;
        switch (limit) {
            case APPLY -> applyTakes(50);
            case LINK -> simulation.network().options(LinkOptions.reliable().withBandwidth(400_000, 64L << 20));
            case DISK ->
                cluster.nodes()
                        .forEach(node -> node.disk().options(DiskOptions.ssd().withBytesPerSecond(400_000)));
        }
    }

    private void applyTakes(long millis) {
        cluster.nodes().forEach(node -> node.workTakes(Work.APPLY, Duration.ofMillis(millis)));
    }

    private Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    private Caller member(PeerId peer) {
        return new Caller(node(peer), replica(peer));
    }

    private void addClients(int count) {
        for (int i = 0; i < count; i++) {
            SimulatedNode process = node(PeerId.of("client" + i));
            process.start();
            run(1);
            // Each client would otherwise also ask all other clients for the leader.
            Transport toMembers = new ForwardingTransport(process.transport()) {
                @Override
                public Set<PeerId> peers() {
                    return Set.copyOf(cluster.peers());
                }
            };
            process.run(() ->
                    callers.add(new Caller(process, Client.open(toMembers, GROUP, clientOptions, process.host()))));
        }
    }

    private Bytes nextCommand() {
        return Bytes.wrap(ByteBuffer.allocate(commandBytes).putInt(calls.size()).array());
    }

    private List<CompletableFuture<Bytes>> burst(int count) {
        for (int i = 0; i < count; i++) {
            Caller caller = callers.get(calls.size() % callers.size());
            Bytes command = nextCommand();
            calls.add(caller.node().call(() -> caller.group().propose(command)));
        }
        return List.copyOf(calls.subList(calls.size() - count, calls.size()));
    }

    private List<CompletableFuture<Bytes>> offer(int perSecond, int seconds) {
        List<CompletableFuture<Bytes>> offered = new ArrayList<>();
        for (int i = 0; i < perSecond * seconds; i++) {
            offered.addAll(burst(1));
            simulation.run(Duration.ofSeconds(1).dividedBy(perSecond));
        }
        return offered;
    }

    /** Starts callers that each send their next command 10 ms after the outcome of the last one. */
    private void keepOpen(int count, int seconds) {
        long endNanos = simulation.now() + Duration.ofSeconds(seconds).toNanos();
        for (int i = 0; i < count; i++) {
            callUntil(endNanos);
        }
    }

    private void callUntil(long endNanos) {
        if (simulation.now() < endNanos) {
            var _ = burst(1).getFirst()
                    .whenComplete((_, _) -> simulation.after(Duration.ofMillis(10), () -> callUntil(endNanos)));
        }
    }

    private static Throwable failure(CompletableFuture<Bytes> call) {
        return call.handle((_, failure) -> failure).getNow(new AssertionError("not done"));
    }

    private static int succeeded(List<CompletableFuture<Bytes>> some) {
        return (int) some.stream().filter(call -> failure(call) == null).count();
    }

    private static int refused(List<CompletableFuture<Bytes>> some) {
        return (int) some.stream()
                .filter(call -> failure(call) instanceof ConsensusException.Overloaded)
                .count();
    }
}
