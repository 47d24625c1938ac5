// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests who leads while members are slow or behind, but none hangs. */
class PromptLeaderTest extends ReplicaTest {
    private static final PeerId PREFERRED = PeerId.of("n1");

    private int leaderChanges;

    @Test
    void aSlowLeaderHandsOverOnceEvenIfItIsPreferred() {
        startWithPreferred();
        applyTakes(peer -> peer.equals(PREFERRED) ? 200 : 40);
        assertThat(offerRemotely(30).subList(150, 290))
                .allMatch(reply -> reply.isDone() && !reply.isCompletedExceptionally());
        assertThat(leaderChanges).isOne();
        run(60_000);
        assertThat(leads(PREFERRED)).isFalse();
        run(300_000);
        assertThat(leads(PREFERRED)).isTrue();
    }

    @Test
    void theLeaderStaysIfAllAreOverloaded() {
        PeerId leader = started();
        applyTakes(peer -> peer.equals(leader) ? 300 : 200);
        offerRemotely(60);
        assertThat(leaderChanges).isZero();
    }

    @Test
    void aSlowerLeaderStaysWhileItKeepsUp() {
        PeerId leader = started();
        applyTakes(peer -> peer.equals(leader) ? 40 : 1);
        offerRemotely(30);
        assertThat(leaderChanges).isZero();
    }

    @Test
    void slownessThatFollowsTheLeaderMovesItOnce() {
        started();
        applyTakes(peer -> leads(peer) ? 200 : 40);
        offerRemotely(90);
        assertThat(leaderChanges).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void aPreferredLeaderReturnsOnlyAfterItsReplay(int sleepAfterSeconds) {
        options.sleepAfter(Duration.ofSeconds(sleepAfterSeconds));
        startWithPreferred();
        replayForAMinute(PREFERRED);
        for (int i = 0; i < 50; i++) {
            run(1_000);
            assertThat(leads(PREFERRED)).isFalse();
        }
        run(25_000);
        assertThat(leads(PREFERRED)).isTrue();
    }

    @Test
    void aMemberThatReplaysTakesOverOnRequestAndHandsOverAgain() {
        PeerId replaying = started();
        replayForAMinute(replaying);
        run(2_000);
        cluster.await(cluster.transferLeadership(cluster.awaitLeader(SOON), replaying), SOON);
        run(10_000);
        assertThat(cluster.awaitLeader(SOON)).isNotEqualTo(replaying);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aClosingLeaderPassesOverAMemberThatLags(int place) {
        PeerId leader = started();
        List<PeerId> followers = others(leader);
        applyTakes(peer -> peer.equals(followers.get(place)) ? 500 : 1);
        closeAfterLoad(leader);
        assertThat(leads(followers.get(1 - place))).isTrue();
    }

    @Test
    void aClosingLeaderHandsOverIfAllOthersLag() {
        PeerId leader = started();
        applyTakes(peer -> peer.equals(leader) ? 1 : 500);
        closeAfterLoad(leader);
        assertThat(others(leader)).anyMatch(this::leads);
    }

    @Test
    void aBurstOfQuickCommandsLeavesAllReady() {
        PeerId leader = started();
        applyTakes(_ -> 2);
        var burst = cluster.call(
                leader,
                replica -> CompletableFuture.allOf(Stream.generate(() -> replica.propose(Bytes.EMPTY))
                        .limit(3_000)
                        .toArray(CompletableFuture<?>[]::new)));
        while (!burst.isDone()) {
            run(100);
            assertThat(cluster.peers()).allMatch(peer -> replica(peer).health().isReady());
        }
        assertThat(burst).isCompleted();
        assertThat(leads(leader)).isTrue();
    }

    /** The first attempt may go to a voter that has just fallen silent. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLeaderWithoutSpaceRepeatsAFailedHandOver(int place) {
        PeerId leader = start(5);
        propose(leader, "first");
        run(1_000);
        PeerId silent = others(leader).get(place);
        simulation
                .network()
                .filter((from, to, _, _) -> to.equals(silent) || from.equals(silent)
                        ? FrameFilter.Verdict.DROP
                        : FrameFilter.Verdict.DELIVER);
        node(leader).disk().lowOnSpace(true);
        propose(others(leader).get(2), "second");
        run(10_000);
        assertThat(leads(leader)).isFalse();
    }

    private PeerId started() {
        options.servesClients(true);
        PeerId leader = start(3);
        propose(leader, "first");
        run(1_000);
        return leader;
    }

    private void startWithPreferred() {
        options.preferredLeaders(List.of(PREFERRED));
        started();
        run(12_000);
        assertThat(leads(PREFERRED)).isTrue();
    }

    private void replayForAMinute(PeerId member) {
        proposeMany(member, 120, "old");
        node(member).kill();
        run(5_000);
        applyTakes(peer -> peer.equals(member) ? 500 : 1);
        restart(member);
    }

    private void closeAfterLoad(PeerId leader) {
        offerRemotely(4);
        node(leader).run(replica(leader)::close);
        run(100);
    }

    private boolean leads(PeerId peer) {
        return cluster.status(peer).role() == Role.LEADER;
    }

    private void applyTakes(ToIntFunction<PeerId> millis) {
        for (PeerId peer : cluster.peers()) {
            hooks(peer).apply = _ -> node(peer).takes(Duration.ofMillis(millis.applyAsInt(peer)));
        }
    }

    /** Sends ten commands per second, and counts the changes of the leader. */
    private List<CompletableFuture<Bytes>> offerRemotely(int seconds) {
        SimulatedNode outside = simulation.node(PeerId.of("client"));
        Client client = cluster.await(
                outside.call(() -> CompletableFuture.completedFuture(
                        Client.open(outside.transport(), GROUP, ClientOptions.defaults(), outside.host()))),
                SOON);
        List<CompletableFuture<Bytes>> replies = new ArrayList<>();
        for (int i = 0; i < 10 * seconds; i++) {
            PeerId before = cluster.awaitLeader(SOON);
            replies.add(outside.call(() -> client.propose(Bytes.EMPTY)));
            run(100);
            leaderChanges += cluster.awaitLeader(SOON).equals(before) ? 0 : 1;
        }
        return replies;
    }
}
