// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.LeaderCalls;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how leadership moves to another replica. The election timeout is one second, a round trip takes 20 ms. */
class ReplicaTransferTest extends ReplicaTest {
    private static final double ROUND_TRIP_MILLIS = 20;

    @Test
    @Tag("long")
    void aTransferUnderLoadTakesAFewRoundTripsAndNoCommandFails() {
        PeerId leader = startFarApart();
        PeerId to = others(leader).getFirst();
        PeerId client = others(leader, to).getFirst();
        List<CompletableFuture<Void>> transfers = new ArrayList<>();
        double pause = pause(client, () -> transfers.add(cluster.transferLeadership(leader, to)));
        print("transfer", pause);
        assertThat(pause).isLessThan(6);
        assertThat(transfers)
                .singleElement()
                .satisfies(transfer -> assertThat(transfer).isCompleted());
        assertThat(cluster.leader()).contains(to);
        assertAllAgree();
    }

    @Test
    void aFollowerThatRestartedWhileTheGroupWasIdleCanTakeOver() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        simulation.network().disconnectHints(1);
        propose(leader, "a");
        run(350);
        node(follower).kill();
        run(100);
        restart(follower);
        run(1_000);

        cluster.await(
                node(leader)
                        .call(() -> LeaderCalls.of(cluster.replica(leader).orElseThrow())
                                .transferLeadership(follower)),
                SOON);

        assertThat(cluster.awaitLeader(SOON)).isEqualTo(follower);
    }

    @Test
    void aLeaderThatIsClosedHandsOverFirst() {
        PeerId leader = startFarApart();
        PeerId client = others(leader).getFirst();
        List<CompletableFuture<Bytes>> own = new ArrayList<>();
        double pause = pause(client, () -> {
            for (int i = 0; i < 30; i++) {
                own.add(send(leader, "own" + i));
                run(1);
            }
            closeLater(leader);
        });
        print("close", pause);
        assertThat(pause).isLessThan(6);
        // Commands in the log are answered, and the others were never sent.
        assertThat(own).anyMatch(answer -> !answer.isCompletedExceptionally()).allMatch(CompletableFuture::isDone);
        own.stream()
                .filter(CompletableFuture::isCompletedExceptionally)
                .forEach(answer -> assertThat(failureOf(answer)).isInstanceOf(ConsensusException.Halted.class));
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    void closingTakesAtMostTwoSecondsIfNobodyCanTakeOver() {
        PeerId leader = start(3);
        propose(leader, "a");
        simulation.network().isolate(leader);
        long before = simulation.now();
        node(leader).run(() -> replica(leader).close());
        assertThat(simulation.now() - before).isLessThan(2_100_000_000L);
    }

    @Test
    void r27_aLeaderWhoseDiskFailsHandsOverBeforeItHalts() {
        PeerId leader = startFarApart();
        PeerId client = others(leader).getFirst();
        // The notice of a halt also keeps the pause short, so only the order shows the hand-over.
        boolean[] hasSuccessorFirst = {false};
        simulation.afterEachEvent(() -> hasSuccessorFirst[0] |= !cluster.isHalted(leader)
                && others(leader).stream()
                        .flatMap(peer -> cluster.replica(peer).stream())
                        .anyMatch(other -> other.status().role() == Role.LEADER));
        double pause = pause(client, () -> node(leader).disk().failNextWrite(new IOException("EIO")));
        print("failed disk", pause);
        assertThat(hasSuccessorFirst[0]).isTrue();
        assertThat(pause).isLessThan(8);
        assertThat(cluster.halted()).containsOnlyKeys(leader);
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    void r31_s42_aTransferToAReplicaThatIsDownFailsAtOnce() {
        PeerId leader = start(3);
        PeerId down = others(leader).getFirst();
        node(down).crash();
        run(600);
        long before = simulation.now();
        Throwable failure = failureOf(cluster.transferLeadership(leader, down));
        assertThat(failure)
                .isInstanceOfSatisfying(
                        ConsensusException.NotLeader.class,
                        refused -> assertThat(refused.leader()).contains(leader))
                .hasMessageContaining(down + " cannot lead now");
        propose(leader, "goes on");
        assertThat(simulation.now() - before).isLessThan(100_000_000L);
    }

    @Test
    void r31_s42_aTransferToAReplicaThatFallsSilentEndsAndForwardedCommandsWaitInTheQueue() {
        PeerId leader = start(3);
        PeerId silent = others(leader).getFirst();
        PeerId client = others(leader, silent).getFirst();
        propose(client, "a");
        CompletableFuture<Void> transfer = cluster.transferLeadership(leader, silent);
        deafen(silent);
        run(500);
        // The leader resumes after one second. If it had dropped the command, the client would repeat it after one
        // more.
        cluster.await(send(client, "waits"), Duration.ofMillis(800));
        assertThat(failureOf(transfer)).hasMessageContaining(silent + " has not taken over in time");
        assertThat(cluster.leader()).contains(leader);
    }

    @Test
    void r32_s42_ofTwoTransfersAtOnceTheFirstCounts() {
        PeerId leader = startFarApart();
        CompletableFuture<Void> first =
                cluster.transferLeadership(leader, others(leader).get(0));
        CompletableFuture<Void> second =
                cluster.transferLeadership(leader, others(leader).get(1));
        assertThat(failureOf(second))
                .hasMessageContaining("already hands over to " + others(leader).get(0));
        cluster.await(first, SOON);
        assertThat(cluster.leader()).contains(others(leader).get(0));
    }

    @Test
    void onlyTheLeaderHandsOver() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        run(1_000);
        cluster.await(cluster.transferLeadership(follower, leader), SOON);
        cluster.await(cluster.transferLeadership(leader, leader), SOON);
        assertThat(failureOf(cluster.transferLeadership(follower, follower)))
                .isInstanceOfSatisfying(
                        ConsensusException.NotLeader.class,
                        refused -> assertThat(refused.leader()).contains(leader));
        assertThat(failureOf(cluster.transferLeadership(leader, PeerId.of("n9"))))
                .hasMessageContaining("n9 is not a voter of this group");
        node(leader).run(() -> replica(leader).close());
        assertThat(failureOf(cluster.transferLeadership(leader, follower)))
                .isInstanceOf(ConsensusException.Halted.class);
    }

    @Test
    void thePreferredLeaderLeadsAsSoonAsItCan() {
        PeerId first = PeerId.of("n3");
        options.preferredLeaders(List.of(first, PeerId.of("n2")));
        start(3);
        run(25_000);
        assertThat(cluster.leader()).contains(first);
        long epoch = cluster.status(first).epoch();
        run(25_000);
        assertThat(cluster.status(first).epoch()).isEqualTo(epoch);
        node(first).crash();
        run(25_000);
        assertThat(cluster.leader()).contains(PeerId.of("n2"));
        restart(first);
        run(25_000);
        assertThat(cluster.leader()).contains(first);
    }

    private PeerId startFarApart() {
        prepare(3, 1);
        Duration oneWay = Duration.ofMillis((long) ROUND_TRIP_MILLIS / 2);
        simulation.network().options(LinkOptions.reliable().withDelay(oneWay, Duration.ZERO));
        cluster.start();
        PeerId leader = cluster.awaitLeader(SOON);
        // Opens the sessions.
        cluster.peers().forEach(peer -> propose(peer, "first of " + peer));
        return leader;
    }

    /** Closes the replica while the simulation runs. */
    private void closeLater(PeerId peer) {
        var _ = cluster.call(peer, replica -> {
            replica.close();
            return CompletableFuture.completedFuture(true);
        });
    }

    /**
     * Proposes a command each millisecond and runs the action meanwhile. Every command must succeed. Returns the
     * longest time between two answers, in round trips.
     */
    private double pause(PeerId client, Runnable action) {
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        long[] answeredAt = {simulation.now()};
        long[] longest = {0};
        for (int i = 0; i < 3_000; i++) {
            if (i == 500) {
                longest[0] = 0;
                action.run();
            }
            answers.add(send(client, "c" + i).thenAccept(_ -> {
                longest[0] = Math.max(longest[0], simulation.now() - answeredAt[0]);
                answeredAt[0] = simulation.now();
            }));
            run(1);
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
        return longest[0] / 1e6 / ROUND_TRIP_MILLIS;
    }

    private void print(String what, double pause) {
        System.out.printf(java.util.Locale.ROOT, "%s, %s: no answer for %.1f round trips%n", protocol, what, pause);
    }
}
