// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.pace;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.LeaderCalls;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.bootstrap.Hello;
import io.consenso.testkit.machine.JournalMachine;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.management.JMException;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests nodes on which more groups are awake than run at full speed. */
class ManyGroupsTest extends EngineTest {
    private static final List<PeerId> PEERS = List.of(PeerId.of("n1"), PeerId.of("n2"), PeerId.of("n3"));
    private static final PeerId FIRST = PEERS.get(0);
    private static final PeerId SECOND = PEERS.get(1);
    private static final PeerId THIRD = PEERS.get(2);

    private final Simulation simulation = new Simulation(1);
    private final Map<PeerId, Node> nodes = new LinkedHashMap<>();
    private final List<Map<PeerId, Replica>> groups = new ArrayList<>();
    private final ReplicaOptions.Builder options = ReplicaOptions.builder()
            .groupsAtFullSpeed(2)
            .sleepAfter(Duration.ofDays(1))
            .preferredLeaders(List.of(FIRST));

    private List<PeerId> witnesses = List.of();

    @BeforeEach
    void reportEveryDisconnect() {
        simulation.network().disconnectHints(1);
    }

    @AfterEach
    void closeSimulation() {
        simulation.close();
    }

    @Test
    @Tag("long")
    void moreGroupsDoNotSendMoreHeartbeats() {
        start(2, PEERS);
        long ofFew = framesInTenSeconds();

        start(30, PEERS);

        assertThat(framesInTenSeconds()).isBetween(ofFew * 3 / 4, ofFew * 5 / 4);
    }

    @Test
    @Tag("long")
    void foundedGroupsKeepNoGreetingsInMemory() throws JMException {
        long before = greetingsInHeap();

        start(20, PEERS);

        assertThat(greetingsInHeap()).isLessThan(before + 20);
    }

    private static long greetingsInHeap() throws JMException {
        String histogram = (String) ManagementFactory.getPlatformMBeanServer()
                .invoke(
                        new ObjectName("com.sun.management:type=DiagnosticCommand"),
                        "gcClassHistogram",
                        new Object[] {null},
                        new String[] {String[].class.getName()});
        return histogram
                .lines()
                .filter(line -> line.contains(" " + Hello.class.getName()))
                .mapToLong(line -> Long.parseLong(line.trim().split(" +", -1)[1]))
                .sum();
    }

    @Test
    void onlyTheGroupThatHangsChangesItsLeader() {
        start(2, PEERS);
        start(30, List.of(FIRST));

        var _ = simulation
                .node(FIRST)
                .call(() -> replica(0, FIRST)
                        .propose(Bytes.EMPTY)
                        .thenRun(() -> simulation.node(FIRST).takes(Duration.ofHours(1))));
        simulation.run(Duration.ofSeconds(8));

        assertThat(replica(0, SECOND).status().leader().orElseThrow()).isNotEqualTo(FIRST);
        assertThat(replica(1, SECOND).status().leader()).contains(FIRST);
    }

    @Test
    void followersWithFewGroupsKeepALeaderWithMany() {
        start(1, PEERS);
        Replica leader = replica(0, FIRST);
        long epoch = leader.status().epoch();
        long atFullSpeed = framesInTenSeconds();

        start(100, List.of(FIRST));

        assertThat(framesInTenSeconds()).isLessThan(atFullSpeed / 20);
        assertThat(leader.status().role()).isEqualTo(Role.LEADER);
        assertThat(leader.status().epoch()).isEqualTo(epoch);
    }

    @Test
    @Tag("long")
    void allGroupsServeSoonAfterTheirLeaderWasKilled() {
        start(32, PEERS);

        simulation.node(FIRST).kill();
        List<CompletableFuture<Bytes>> replies = IntStream.range(0, groups.size())
                .mapToObj(group -> write(group, SECOND))
                .toList();
        simulation.run(Duration.ofSeconds(3));

        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());
    }

    @Test
    void groupsThatSleepOrAreClosedDoNotSlowTheOthersDown() {
        start(1, PEERS);
        long alone = framesInTenSeconds();
        start(8, List.of(FIRST));
        options.sleepAfter(Duration.ofSeconds(1));
        start(8, PEERS);

        simulation
                .node(FIRST)
                .run(() -> IntStream.rangeClosed(1, 8)
                        .forEach(group -> replica(group, FIRST).close()));
        simulation.run(Duration.ofSeconds(2));

        assertThat(framesInTenSeconds()).isBetween(alone - 4, alone + 4);
    }

    @Test
    void aGroupThatWakesAmongManySendsNoExtraHeartbeats() {
        startSleepingLeader();

        assertCompletesSoon(write(0, FIRST));
        // Until the command has its seal.
        simulation.run(Duration.ofMillis(100));
        long before = simulation.network().sent();
        simulation.run(Duration.ofMillis(700));

        // One heartbeat and its answer for each follower.
        assertThat(simulation.network().sent() - before).isLessThanOrEqualTo(4);
    }

    @Test
    void aLostFrameAfterWakingCausesNoElection() {
        long epoch = startSleepingLeader().status().epoch();
        Map<PeerId, Integer> sent = new HashMap<>();
        simulation
                .network()
                .filter((from, to, _, _) -> from.equals(FIRST) && sent.merge(to, 1, Integer::sum) == 2
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);

        assertCompletesSoon(read(FIRST));
        simulation.run(Duration.ofSeconds(10));

        assertThat(replica(0, SECOND).status().epoch()).isEqualTo(epoch);
    }

    @Test
    void aResetBetweenSleepingFollowersCausesNoElection() {
        long epoch = startSleepingLeader().status().epoch();

        simulation.network().reset(SECOND, THIRD);
        simulation.run(Duration.ofMillis(100));
        assertCompletesSoon(read(FIRST));
        simulation.run(Duration.ofSeconds(10));

        assertThat(replica(0, SECOND).status().epoch()).isEqualTo(epoch);
    }

    @Test
    void aSleepingFollowerServesSoonAfterAShortOutage() {
        startSleepingLeader();

        simulation.network().reset(FIRST, SECOND);
        simulation
                .network()
                .filter((_, to, _, _) -> to.equals(SECOND) ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
        simulation.run(Duration.ofMillis(200));
        simulation.network().unfilter();

        assertCompletesSoon(write(0, SECOND));
    }

    @Test
    void aHandOverToAFailedSuccessorEndsSoon() {
        Replica leader = startSlowLeader();

        var _ = simulation.node(FIRST).call(() -> LeaderCalls.of(leader).transferLeadership(SECOND));
        simulation.node(SECOND).kill();
        simulation.run(Duration.ofMillis(50));

        assertCompletesSoon(write(0, FIRST));
    }

    @Test
    void aLateFrameOfAKilledLeaderDoesNotSlowTheElectionDown() {
        startSlowLeader();
        assertCompletesSoon(write(0, FIRST));

        simulation.node(FIRST).kill();

        assertCompletesSoon(write(0, SECOND));
    }

    @Test
    void aWitnessSoonReplacesAFailedFollower() {
        witnesses = List.of(THIRD);
        startSlowLeader();

        simulation.node(SECOND).kill();

        assertCompletesSoon(write(0, FIRST));
    }

    @Test
    void aLostEntryIsSoonSentAgain() {
        startSlowLeader();

        CompletableFuture<Bytes> reply = write(0, FIRST);
        dropFrames(Duration.ofMillis(20));

        assertCompletesSoon(reply);
    }

    /** Their heartbeats would keep overloaded followers from ever reaching the entries. */
    @Test
    @Tag("slow")
    void manyGroupsThatWaitForTheirFollowersSlowDown() {
        options.groupsAtFullSpeed(1);
        start(33, PEERS);
        List.of(SECOND, THIRD).forEach(peer -> simulation.node(peer).pause(Duration.ofSeconds(8)));
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int group = 0; group < groups.size(); group++) {
            replies.add(write(group, FIRST));
        }
        simulation.run(Duration.ofSeconds(1));
        long before = simulation.network().sent();

        simulation.run(Duration.ofSeconds(6));

        assertThat(simulation.network().sent() - before).isLessThanOrEqualTo(8L * groups.size());
        replies.forEach(this::assertCompletesSoon);
    }

    @Test
    void membersChangeAtFullSpeed() {
        Replica leader = startSlowLeader();

        assertCompletesSoon(simulation
                .node(FIRST)
                .call(() -> LeaderCalls.of(leader)
                        .changeMembership(leader.status().membership().without(FIRST))));
    }

    @Test
    void resetConnectionsCauseNoElection() {
        long epoch = startSlowLeader().status().epoch();

        simulation.network().reset(FIRST, SECOND);
        simulation.run(Duration.ofMillis(300));
        simulation.network().reset(FIRST, THIRD);
        simulation.run(Duration.ofSeconds(10));

        assertThat(replica(0, SECOND).status().epoch()).isEqualTo(epoch);
    }

    @Test
    void aLostReportOfTheSpeedCausesNoElection() {
        start(1, PEERS);
        long epoch = replica(0, FIRST).status().epoch();

        add(100, List.of(FIRST));
        dropFrames(Duration.ofMillis(100));
        simulation.run(Duration.ofSeconds(10));

        assertThat(replica(0, SECOND).status().epoch()).isEqualTo(epoch);
    }

    /** Starts one group of all peers, whose leader has the lowest speed. */
    private Replica startSlowLeader() {
        start(1, PEERS);
        assertCompletesSoon(write(0, FIRST));
        start(100, List.of(FIRST));
        long sent = simulation.network().sent();
        // The next heartbeat is as far away as possible.
        simulation.runUntil(() -> simulation.network().sent() > sent, Duration.ofSeconds(10));
        simulation.run(Duration.ofMillis(10));
        return replica(0, FIRST);
    }

    /** Starts one group of all peers, which sleeps. Many other groups are awake on the node of its leader. */
    private Replica startSleepingLeader() {
        options.sleepAfter(Duration.ofSeconds(20));
        start(1, PEERS);
        options.sleepAfter(Duration.ofDays(1));
        start(100, List.of(FIRST));
        assertThat(framesInTenSeconds()).isZero();
        return replica(0, FIRST);
    }

    private CompletableFuture<Bytes> read(PeerId peer) {
        return simulation.node(peer).call(() -> replica(0, peer).query(Bytes.EMPTY));
    }

    private void dropFrames(Duration duration) {
        simulation.network().filter((_, _, _, _) -> FrameFilter.Verdict.DROP);
        simulation.run(duration);
        simulation.network().unfilter();
    }

    private CompletableFuture<Bytes> write(int group, PeerId peer) {
        return simulation.node(peer).call(() -> replica(group, peer).propose(Bytes.ofUtf8("a")));
    }

    private void assertCompletesSoon(CompletableFuture<?> future) {
        simulation.runUntil(future::isDone, Duration.ofSeconds(3));
        assertThat(future).isCompleted();
    }

    private long framesInTenSeconds() {
        long before = simulation.network().sent();
        simulation.run(Duration.ofSeconds(10));
        return simulation.network().sent() - before;
    }

    private Replica replica(int group, PeerId peer) {
        return Objects.requireNonNull(groups.get(group).get(peer));
    }

    private void start(int count, List<PeerId> voters) {
        add(count, voters);
        simulation.run(Duration.ofSeconds(30));
    }

    private void add(int count, List<PeerId> voters) {
        for (int i = 0; i < count; i++) {
            Map<PeerId, Replica> group = new LinkedHashMap<>();
            voters.forEach(peer -> simulation.node(peer).run(() -> group.put(peer, newReplica(peer, voters))));
            groups.add(group);
        }
    }

    private Replica newReplica(PeerId peer, List<PeerId> voters) {
        SimulatedNode process = simulation.node(peer);
        try {
            if (!nodes.containsKey(peer)) {
                nodes.put(peer, Node.start(process.transport(), _ -> process.storage(), process.host()));
            }
            return nodes.get(peer)
                    .replica("g" + groups.size())
                    .voters(voters)
                    .witnesses(voters.size() > 1 ? witnesses : List.of())
                    .engine(engine())
                    .stateMachine(new JournalMachine())
                    .options(options.build())
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
