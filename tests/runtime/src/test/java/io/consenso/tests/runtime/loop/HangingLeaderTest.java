// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests who leads while the state machine or a callback hangs. The election timeout is one second. */
class HangingLeaderTest extends ReplicaTest {
    private static final Duration FOR_EVER = Duration.ofHours(1);

    @Test
    void aRemoteCommandOutlivesALeaderThatHangsInIt() {
        options.servesClients(true);
        PeerId leader = started(1);
        SimulatedNode outside = simulation.node(PeerId.of("client"));
        hooks(leader).apply = _ -> node(leader).takes(FOR_EVER);
        CompletableFuture<Bytes> reply =
                outside.call(() -> Client.open(outside.transport(), GROUP, ClientOptions.defaults(), outside.host())
                        .propose(Bytes.EMPTY));
        assertThat(cluster.await(reply, SOON).toLong()).isEqualTo(2);
        assertReplaced(leader);
    }

    @Test
    void handsOverIfTheCaptureOfASnapshotHangs() {
        PeerId leader = started(1);
        hooks(leader).snapshot = () -> node(leader).takes(FOR_EVER);
        var _ = cluster.checkpoint(leader);
        assertReplaced(leader);
    }

    @Test
    void handsOverIfACallbackBeginsToHangDuringSleep() {
        options.sleepAfter(Duration.ofMillis(500));
        PeerId leader = started(1);
        run(20_000);
        hang(leader, FOR_EVER);
        assertReplaced(leader);
    }

    @Test
    void commandsThatAreSlowEverywhereCauseNoElection() {
        PeerId leader = started(1);
        long epoch = cluster.status(leader).epoch();
        for (PeerId peer : cluster.peers()) {
            hooks(peer).apply = _ -> node(peer).takes(Duration.ofMillis(peer.equals(leader) ? 6_400 : 6_000));
        }
        for (int i = 0; i < 5; i++) {
            var _ = send(leader, "slow");
            run(5_000);
        }
        run(10_000);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    @Test
    void slowWorkThatFollowsTheLeaderMovesItOnce() {
        PeerId first = started(1);
        hang(first, Duration.ofSeconds(5));
        assertReplaced(first);
        PeerId second = cluster.awaitLeader(SOON);
        for (int i = 0; i < 4; i++) {
            hang(second, Duration.ofSeconds(5));
            run(20_000);
            assertThat(cluster.leader()).contains(second);
        }
        run(60_000);
        hang(second, FOR_EVER);
        assertReplaced(second);
    }

    @Test
    void aHangingVoterDoesNotCountUntilItRecovers() {
        options.sleepAfter(Duration.ofMillis(500));
        PeerId leader = started(1);
        PeerId voter = others(leader).getFirst();
        hang(voter, Duration.ofSeconds(20));
        run(5_000);
        assertThat(replica(leader).toleratedFailures()).hasValue(0);
        assertThat(failureOf(cluster.transferLeadership(leader, voter))).hasMessageContaining("hangs");
        run(7_000);
        assertThat(replica(leader).toleratedFailures()).hasValue(1);
        cluster.await(cluster.transferLeadership(leader, voter), SOON);
    }

    @Test
    void aHangingVoterIsNotElected() {
        for (long seed = 1; seed <= Seeds.share(10); seed++) {
            for (int place = 0; place < 2; place++) {
                PeerId leader = started(seed);
                PeerId voter = others(leader).get(place);
                hang(voter, FOR_EVER);
                run(2_500);
                cluster.crash(leader);
                assertThat(cluster.awaitLeader(SOON)).isNotIn(leader, voter);
            }
        }
    }

    @Test
    void aHangingVoterIsElectedIfThereIsNoOther() {
        PeerId leader = started(1);
        others(leader).forEach(peer -> hang(peer, FOR_EVER));
        run(2_500);
        cluster.crash(leader);
        runUntil(() ->
                others(leader).stream().anyMatch(peer -> cluster.status(peer).role() == Role.LEADER));
    }

    @Test
    void aHangingVoterWithTheNewestLogPassesItOn() {
        PeerId leader = started(1);
        PeerId behind = others(leader).get(0);
        hang(others(leader).get(1), FOR_EVER);
        simulation.network().cut(leader, behind);
        propose(leader, "missed");
        run(2_500);
        cluster.crash(leader);
        runUntil(() -> cluster.status(behind).role() == Role.LEADER);
        assertThat(propose(behind, "next")).isEqualTo(3);
    }

    @Test
    void aPreferredLeaderReturnsOnlyWhenItHasRecovered() {
        PeerId preferred = PeerId.of("n1");
        options.preferredLeaders(List.of(preferred));
        started(1);
        runUntil(() -> cluster.status(preferred).role() == Role.LEADER);
        run(1_000);
        hang(preferred, Duration.ofSeconds(30));
        assertReplaced(preferred);
        long epoch = cluster.status(preferred).epoch();
        run(24_000);
        assertThat(cluster.status(preferred).epoch()).isEqualTo(epoch);
        runUntil(() -> cluster.status(preferred).role() == Role.LEADER);
    }

    @Test
    void handsOverPastAWitness() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(1)).start();
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "first");
        hang(leader, FOR_EVER);
        assertReplaced(leader);
    }

    @Test
    void aPeriodicSnapshotMakesAReplicaUnreadyOnlyAfterTheRequestTimeout() {
        options.snapshotEvery(1_000_000, 1L << 30, Duration.ofSeconds(15));
        started(1);
        cluster.peers().forEach(peer -> hooks(peer).snapshot = () -> node(peer).takes(FOR_EVER));
        runUntil(() -> cluster.peers().stream().anyMatch(peer -> hooks(peer).snapshots > 0));
        run(9_000);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).health().isReady());
        run(30_000);
        assertThat(cluster.peers()).noneMatch(peer -> replica(peer).health().isReady());
    }

    @Test
    void aPauseOfAllProcessesDuringACommandLeavesNoTrace() {
        PeerId first = started(1);
        cluster.peers().forEach(peer -> hooks(peer).apply = _ -> node(peer).takes(Duration.ofMillis(200)));
        CompletableFuture<Bytes> reply = send(first, "paused");
        run(100);
        cluster.peers().forEach(peer -> node(peer).pause(Duration.ofSeconds(6)));
        run(8_000);
        assertThat(reply).isCompleted();
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).health().isReady());
        assertThat(replica(cluster.awaitLeader(SOON)).toleratedFailures()).hasValue(1);
    }

    @Test
    void aTransferOutlastsACommandThatIsSlowEverywhere() {
        PeerId leader = slowEverywhere(9);
        cluster.await(cluster.transferLeadership(leader, others(leader).getFirst()), SOON);
    }

    @Test
    void aClosedLeaderIsReplacedByTheEndOfASlowCommand() {
        PeerId leader = slowEverywhere(3);
        node(leader).run(replica(leader)::close);
        assertServedSoonWithout(leader);
    }

    @Test
    void aKilledLeaderIsReplacedByTheEndOfASlowCommand() {
        PeerId leader = slowEverywhere(3);
        node(leader).kill();
        assertServedSoonWithout(leader);
    }

    @Test
    void aQueryThatHangsEachLeaderSparesTheLastVoter() {
        options.servesClients(true);
        for (long seed = 1; seed <= 6; seed++) {
            started(seed);
            SimulatedNode outside = simulation.node(PeerId.of("client"));
            Client client = cluster.await(
                    outside.call(() -> CompletableFuture.completedFuture(
                            Client.open(outside.transport(), GROUP, ClientOptions.defaults(), outside.host()))),
                    SOON);
            cluster.await(outside.call(() -> client.propose(Bytes.EMPTY)), SOON);
            cluster.peers().forEach(peer -> hooks(peer).query = _ -> node(peer).takes(FOR_EVER));
            for (int i = 0; i < 3; i++) {
                failureOf(outside.call(() -> client.query(Bytes.EMPTY, ReadMode.LINEARIZABLE)));
            }
            assertThat(cluster.peers())
                    .as("seed %s", seed)
                    .filteredOn(peer -> replica(peer).health().isReady())
                    .singleElement()
                    .satisfies(peer -> propose(peer, "served"));
        }
    }

    @Test
    void aSecondHangingLeaderHandsOverOnceTheFirstHasRestarted() {
        PeerId first = started(1);
        hang(first, FOR_EVER);
        assertReplaced(first);
        PeerId second = cluster.awaitLeader(SOON);
        hang(second, FOR_EVER);
        run(20_000);
        node(first).kill();
        restart(first);
        assertReplaced(second);
    }

    /** Returns the leader when all members have spent 2.5 s in a command that takes this long. */
    private PeerId slowEverywhere(int seconds) {
        PeerId leader = started(1);
        for (PeerId peer : cluster.peers()) {
            hooks(peer).apply = _ -> node(peer).takes(Duration.ofSeconds(seconds));
        }
        var _ = send(leader, "slow");
        run(2_500);
        cluster.peers().forEach(peer -> hooks(peer).apply = _ -> {});
        return leader;
    }

    private void assertServedSoonWithout(PeerId former) {
        cluster.await(send(others(former).getFirst(), "next"), Duration.ofSeconds(1));
        assertThat(others(former)).anyMatch(peer -> cluster.status(peer).role() == Role.LEADER);
    }

    private PeerId started(long seed) {
        PeerId leader = start(3, seed);
        propose(leader, "first");
        run(1_000);
        return leader;
    }

    private void hang(PeerId peer, Duration time) {
        var _ = cluster.call(
                peer,
                replica -> replica.query(Bytes.EMPTY, ReadMode.LOCAL)
                        .thenRun(() -> node(peer).takes(time)));
    }

    private void assertReplaced(PeerId former) {
        run(4_000);
        PeerId leader = cluster.leader().orElseThrow();
        assertThat(leader).isNotEqualTo(former);
        propose(leader, "served");
        assertThat(replica(leader).toleratedFailures()).hasValue(0);
        assertThat(cluster.halted()).isEmpty();
    }
}
