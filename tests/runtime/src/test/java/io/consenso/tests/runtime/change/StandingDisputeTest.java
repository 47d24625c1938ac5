// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A restart does not end a dispute, unless it makes the states equal. */
class StandingDisputeTest extends BuildsTest {
    private static final PeerId RIGHT = PeerId.of("n1");
    private static final PeerId WRONG = PeerId.of("n2");

    StandingDisputeTest() {
        options.servesClients(true);
    }

    private void disputeOverTheState(boolean isInSnapshot) {
        beginWithWitness();
        cluster.machine(WRONG).hidden = 7;
        if (isInSnapshot) {
            checkpoint(WRONG);
        }
        check();
        run(1_000);
        assertNotReady(RIGHT, WRONG);
    }

    private void assertNotReady(PeerId... peers) {
        assertThat(peers).allSatisfy(peer -> {
            assertThat(health(peer).problem().orElse("ready")).contains("neither has a majority");
            assertThat(replica(peer).divergences()).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUndecidedCheckOutlivesRestartsUntilOneSideIsRebuilt(boolean hasLeftTheLog) {
        disputeOverTheState(true);
        if (hasLeftTheLog) {
            cluster.peersWithData().forEach(this::checkpoint);
        }
        for (List<PeerId> restarted : List.of(List.of(RIGHT), List.of(WRONG), cluster.peers())) {
            restart(restarted, Build.FIRST, 1);
            assertNotReady(RIGHT, WRONG);
            run(3_000);
            assertNotReady(RIGHT, WRONG);
        }
        cluster.crash(RIGHT);
        cluster.loseDisk(WRONG);
        cluster.restart(RIGHT);
        run(3_000);
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), WRONG), SOON);
        assertAllServe(1);
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void statesThatARestartHasMadeEqualEndTheDispute(boolean hasLeftTheLog) {
        disputeOverTheState(false);
        if (hasLeftTheLog) {
            checkpoint(RIGHT);
        }
        restart(cluster.peers(), Build.FIRST, 1);
        if (hasLeftTheLog) {
            run(3_000);
            assertNotReady(RIGHT, WRONG);
            node(REMOTE).crash();
            node(REMOTE).restart();
            check();
        }
        assertAllServe(1);
    }

    @Test
    void aWrongLeaderDoesNotWinByARestartWhileItsOpponentIsDown() {
        beginWithWitness();
        upgrade(WRONG, Build.ADDS_36, 1);
        lead(WRONG);
        add(WRONG, 100);
        run(3_000);
        cluster.crash(RIGHT);
        restart(List.of(WRONG), Build.ADDS_36, 1);
        run(5_000);

        assertNotReady(WRONG);
        assertThat(health(WRONG).problem().orElseThrow()).contains("the command '100'");
    }

    @Test
    void aWrongLeaderDoesNotWinByARestartOfItsOpponent() {
        beginWithWitness();
        upgrade(WRONG, Build.ADDS_36, 1);
        lead(WRONG);
        add(WRONG, 100);
        run(3_000);
        restart(List.of(RIGHT), Build.FIRST, 1);
        run(10_000);

        assertNotReady(WRONG);
    }

    @Test
    void aMajorityOfNewBuildsStaysUnreadyAfterARestartWhileTheOldOneIsDown() {
        PeerId old = begin(3);
        others(old).forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        lead(others(old).getFirst());
        add(old, 100);
        run(3_000);
        cluster.crash(old);
        restart(others(old), Build.ADDS_36, 2);
        run(5_000);
        assertThat(others(old))
                .allSatisfy(peer ->
                        assertThat(health(peer).problem().orElse("ready")).contains("go back to the former build"));

        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    /** Multi-Paxos learns of its members only as it replays. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisputeWithAMemberThatWasAddedOutlivesARestartUntilItIsRemoved(boolean isVoter) {
        prepare(2, 1);
        cluster.voters(_ -> List.of(RIGHT)).joining(List.of(WRONG)).start();
        run(3_000);
        add(RIGHT, 1);
        cluster.await(
                cluster.changeMembership(RIGHT, all -> isVoter ? all.withVoter(WRONG, "") : all.withLearner(WRONG, "")),
                SOON);
        run(1_000);
        cluster.machine(WRONG).hidden = 7;
        checkpoint(WRONG);
        check();
        run(1_000);
        restart(cluster.peers(), Build.FIRST, 1);
        run(5_000);
        assertThat(health(WRONG).problem().orElse("ready")).contains("differs");
        assertThat(health(RIGHT).isReady()).isEqualTo(!isVoter);

        if (isVoter) {
            lead(RIGHT);
        }
        cluster.await(cluster.changeMembership(RIGHT, all -> all.without(WRONG)), SOON);
        runUntil(() -> health(RIGHT).isReady() && replica(RIGHT).divergences().isEmpty());
    }
}
