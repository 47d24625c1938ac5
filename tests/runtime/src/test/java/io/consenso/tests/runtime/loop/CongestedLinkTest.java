// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.spi.Frame;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests groups whose heartbeats wait behind other bytes. The election timeout is one second. */
class CongestedLinkTest extends ReplicaTest {
    private static final int BYTES_PER_MILLI = 100;

    /** The longest election timeout, and an election. */
    private static final long FAIL_OVER_MILLIS = 2_200;

    enum Failure {
        KILL,
        PAUSE,
        PARTITION,
        CUT_FROM_LEADER,
        CUT_TO_LEADER,
        GROUP_IS_SILENT
    }

    @Test
    void aLongEntryDoesNotDeposeItsLeader() {
        PeerId leader = started();
        limitLinks(2_000_000);

        var reply = cluster.propose(leader, Bytes.wrap(new byte[4_000_000]));

        assertLeads(leader, 5_000);
        assertThat(reply).isCompleted();
    }

    @Tag("slow")
    @Test
    void aBurstOfManyGroupsCausesNoElection() {
        prepare(3, 1);
        limitLinks(12_500_000);
        List<SimulatedCluster<HookedMachine>> groups = new ArrayList<>(List.of(cluster));
        for (int i = 1; i < 64; i++) {
            groups.add(cluster.furtherGroup("g" + i, engine(), this::machine));
        }
        PeerId any = cluster.start().awaitLeader(SOON);
        run(3_000);
        var first = groups.stream()
                .map(group -> group.propose(group.awaitLeader(SOON), Bytes.EMPTY))
                .toList();
        run(1_000);
        assertThat(first).allSatisfy(reply -> assertThat(reply).isCompleted());
        List<Long> epochs =
                groups.stream().map(group -> group.status(any).epoch()).toList();
        Bytes command = Bytes.wrap(new byte[1_000_000]);

        var replies = groups.stream()
                .map(group -> group.propose(group.leader().orElseThrow(), command))
                .toList();
        run(8_000);

        assertThat(groups).map(group -> group.status(any).epoch()).isEqualTo(epochs);
        assertThat(replies).allSatisfy(reply -> assertThat(reply).isCompleted());
    }

    @Test
    void theLeaderStaysWhileItsHeartbeatsWaitAndThenTheAnswers() {
        PeerId leader = started();

        fillLinksFrom(leader, 4_000);
        var reply = send(leader, "b");
        assertLeads(leader, 3_900);
        others(leader).forEach(peer -> fill(peer, leader, 4_000));

        assertLeads(leader, 6_000);
        assertThat(reply).isCompleted();
    }

    @Test
    void theLeaderStaysWhileOnlyTheAnswersWait() {
        PeerId leader = started();

        others(leader).forEach(peer -> fill(peer, leader, 8_000));
        var reply = send(leader, "b");

        assertLeads(leader, 10_000);
        assertThat(reply).isCompleted();
    }

    @Test
    void aLeaderThatWakesUpBehindABacklogStays() {
        options.sleepAfter(Duration.ofSeconds(2));
        PeerId leader = started();
        run(5_000);

        fillLinksFrom(leader, 5_000);
        var reply = send(leader, "b");

        assertLeads(leader, 7_000);
        assertThat(reply).isCompleted();
    }

    @Test
    void aBacklogDoesNotExtendALease() {
        prepare(
                3,
                1,
                protocol == Protocol.RAFT
                        ? Raft.engine(RaftOptions.builder().leaseReads(0.01).build())
                        : Paxos.engine(PaxosOptions.builder().leaseReads(0.01).build()));
        PeerId leader = settled();
        cluster.await(cluster.query(leader, Bytes.EMPTY, ReadMode.LEASE), SOON);
        run(100);
        fillLinksFrom(leader, 6_000);
        var early = cluster.query(leader, Bytes.EMPTY, ReadMode.LEASE);
        assertLeads(leader, 3_000);

        var late = cluster.query(leader, Bytes.EMPTY, ReadMode.LEASE);
        assertLeads(leader, 2_000);

        assertThat(early).isCompleted();
        assertThat(late).isNotDone();
    }

    @Test
    void aBacklogExcusesOnlyALimitedSilence() {
        PeerId leader = started();

        fillLinksFrom(leader, 60_000);

        assertLeads(leader, 31_000);
        assertThat(millisUntilReplaced(leader)).isLessThan(1_000 + FAIL_OVER_MILLIS);
    }

    @ParameterizedTest
    @EnumSource
    void busyLinksDoNotDelayAFailOver(Failure failure) {
        PeerId leader = started();
        keepBusy(leader);

        inject(failure, leader);

        assertThat(millisUntilReplaced(leader)).isLessThan(FAIL_OVER_MILLIS);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "GROUP_IS_SILENT")
    void aLeaderThatFailsDuringABacklogIsReplacedInTime(Failure failure) {
        PeerId leader = started();
        fillLinksFrom(leader, 20_000);
        assertLeads(leader, 3_000);

        inject(failure, leader);

        assertThat(millisUntilReplaced(leader)).isLessThan(FAIL_OVER_MILLIS);
    }

    @Test
    void aLeaderThatClosesOnABusyNodeIsReplacedAtOnce() {
        PeerId leader = started();
        keepBusy(leader);

        node(leader).run(replica(leader)::close);

        assertThat(millisUntilReplaced(leader)).isLessThan(1_000);
    }

    private void inject(Failure failure, PeerId leader) {
        switch (failure) {
            case KILL -> node(leader).kill();
            case PAUSE -> node(leader).pause(Duration.ofMinutes(1));
            case PARTITION -> simulation.network().isolate(leader);
            case CUT_FROM_LEADER -> simulation.network().cutWhere((from, _) -> from.equals(leader));
            case CUT_TO_LEADER -> deafen(leader);
            case GROUP_IS_SILENT ->
                simulation
                        .network()
                        .filter((from, _, group, _) ->
                                from.equals(leader) && group.equals(GROUP) ? Verdict.DROP : Verdict.DELIVER);
        }
    }

    private PeerId started() {
        prepare(3, 1);
        return settled();
    }

    private PeerId settled() {
        limitLinks(1_000L * BYTES_PER_MILLI);
        PeerId leader = cluster.start().awaitLeader(SOON);
        propose(leader, "a");
        run(1_000);
        return leader;
    }

    private void limitLinks(long bytesPerSecond) {
        simulation
                .network()
                .options(LinkOptions.reliable()
                        .withDelay(Duration.ofMillis(15), Duration.ofNanos(100_000))
                        .withBandwidth(bytesPerSecond, 64 << 20));
    }

    /** Keeps the links of the leader nearly full, with a short queue. */
    private void keepBusy(PeerId leader) {
        for (int millis = 0; millis < 10_000; millis += 200) {
            simulation.after(Duration.ofMillis(millis), () -> {
                if (node(leader).isUp()) {
                    fillLinksFrom(leader, 195);
                }
            });
        }
        run(1_000);
    }

    private void fillLinksFrom(PeerId from, int millis) {
        others(from).forEach(to -> fill(from, to, millis));
    }

    private void fill(PeerId from, PeerId to, int millis) {
        node(from).transport().send("other", to, Frame.of(Bytes.wrap(new byte[millis * BYTES_PER_MILLI])));
    }

    private void assertLeads(PeerId leader, long millis) {
        for (long passed = 0; passed < millis; passed += 50) {
            run(50);
            for (PeerId peer : cluster.peers()) {
                assertThat(cluster.status(peer).leader())
                        .as("%s after %s ms", peer, passed)
                        .contains(leader);
            }
        }
    }

    private long millisUntilReplaced(PeerId leader) {
        long start = simulation.now();
        runUntil(() ->
                others(leader).stream().anyMatch(peer -> cluster.status(peer).role() == Role.LEADER));
        return Duration.ofNanos(simulation.now() - start).toMillis();
    }
}
