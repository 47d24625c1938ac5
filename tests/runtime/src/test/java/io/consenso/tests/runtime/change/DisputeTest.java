// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.change.Account.Build;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What follows if running members differ. */
class DisputeTest extends BuildsTest {
    DisputeTest() {
        options.servesClients(true);
    }

    @ParameterizedTest
    @CsvSource({"false, 1", "false, 2", "true, 1", "true, 2"})
    void aRolloutStopsAtTheFirstNodeWhichCanGoBack(boolean leads, int version) {
        PeerId old = begin(3);
        PeerId first = others(old).getFirst();
        upgrade(first, Build.ADDS_36, version);
        lead(leads ? first : old);
        assertThat(add(old, 100)).isEqualTo(101);
        run(6_000);

        assertThat(cluster.halted()).containsOnlyKeys(first);
        assertThat(cluster.halted().get(first))
                .hasMessageContainingAll("the command '100'", "reply 101", "reply 37", "go back to the former build");
        assertThat(cluster.halted().get(first).getMessage().contains("empty directory"))
                .isEqualTo(version == 1);
        assertThat(others(first)).allMatch(peer -> health(peer).isReady());

        restart(List.of(first), Build.ADDS_36, version);
        var answer = query(first);
        runUntil(() -> cluster.isHalted(first));
        run(100);
        assertThat(answer).isCompletedExceptionally();

        restart(List.of(first), Build.FIRST, 1);
        assertAllServe(101);
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMajorityOfNewBuildsDoesNotHaltTheOldOne(boolean oldLeads) {
        PeerId old = begin(3);
        others(old).forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        lead(oldLeads ? old : others(old).getFirst());
        add(old, 100);
        run(10_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(health(old).problem()).isEmpty();
        assertThat(others(old))
                .allSatisfy(peer -> assertThat(health(peer).problem().orElseThrow())
                        .contains("go back to the former build")
                        .doesNotContain("empty directory"));
        others(old).forEach(peer -> upgrade(peer, Build.FIRST, 1));
        assertAllServe(101);
    }

    @Test
    void aNewBuildWithoutAMajorityNamesItsHold() {
        PeerId old = begin(3);
        PeerId first = others(old).get(0);
        upgrade(first, Build.ADDS_36, 2);
        lead(old);
        cluster.crash(others(old).get(1));
        add(old, 100);

        runUntil(() -> replica(first).holds().contains("a decision on replicas that differ"));
    }

    @Test
    void aCopyIsNoSecondOpinionAndHealthShowsTheDifference() {
        options.trailingEntries(0);
        PeerId right = begin(3);
        PeerId wrong = others(right).get(0);
        PeerId away = others(right).get(1);
        upgrade(wrong, Build.ADDS_36, 1);
        lead(wrong);
        cluster.crash(away);
        add(wrong, 100);
        run(3_000);
        assertThat(List.of(right, wrong))
                .allSatisfy(peer -> assertThat(health(peer).problem().orElseThrow())
                        .contains("neither has a majority", "the command '100'"));

        checkpoint(wrong);
        cluster.restart(away);
        run(20_000);
        assertThat(cluster.halted()).doesNotContainKey(right);
        assertThat(cluster.machine(away).balance).isNotEqualTo(37);
    }

    @Test
    void aReplicaWithoutAMajorityGivesItsStateToItsOpponentOnceThatIsEmpty() {
        options.trailingEntries(0);
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        PeerId right = cluster.peer(1);
        PeerId wrong = cluster.peer(2);
        lead(right);
        add(right, 1);
        run(1_000);
        cluster.machine(wrong).balance++;
        add(right, 1);
        run(3_000);
        assertThat(health(right).isReady()).isFalse();

        checkpoint(right);
        cluster.loseDisk(wrong);
        run(1_000);
        cluster.await(cluster.replaceStorage(right, wrong), SOON);
        runUntil(() -> health(right).isReady() && health(wrong).isReady());
        assertThat(cluster.machine(wrong).balance).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVerdictOutlivesRestartsUntilTheStateIsRight(boolean isInSnapshot) {
        PeerId leader = begin(3);
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).hidden = 7;
        if (isInSnapshot) {
            checkpoint(odd);
        }
        check();
        runUntil(() -> cluster.isHalted(odd));
        run(1_000);

        restart(List.of(odd), Build.FIRST, 1);
        var answer = query(odd);
        if (isInSnapshot) {
            run(10_000);
            assertThat(answer).isCompletedExceptionally();
            assertThat(cluster.halted()).containsOnlyKeys(odd);
            assertThat(replica(leader).divergences()).hasSize(1);
        } else {
            assertAllServe(1);
        }
    }

    @Test
    void aCopyThatNoCheckHasConfirmedIsNoSecondOpinionOnTheState() {
        options.trailingEntries(0);
        PeerId wrong = begin(3);
        PeerId copy = others(wrong).getFirst();
        cluster.crash(copy);
        cluster.machine(wrong).hidden = 7;
        add(wrong, 1);
        checkpoint(wrong);
        cluster.restart(copy);
        runUntil(() -> cluster.replica(copy).isPresent() && health(copy).isReady());
        assertThat(cluster.machine(copy).hidden).isEqualTo(7);
        check();
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.peers()).noneMatch(peer -> health(peer).isReady());
    }

    @Test
    void aCrashDuringTheRestoreDoesNotMakeACopyASecondOpinion() {
        options.trailingEntries(0);
        PeerId wrong = begin(3);
        PeerId copy = others(wrong).getFirst();
        cluster.crash(copy);
        cluster.machine(wrong).hidden = 7;
        add(wrong, 1);
        checkpoint(wrong);
        restart(List.of(copy), Build.FIRST, 1);
        runUntil(() -> cluster.machine(copy).hidden == 7);
        upgrade(copy, Build.FIRST, 1);
        check();
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(health(peer).problem().orElseThrow())
                        .contains("a check names no row", "rebuild the others"));
    }

    @Test
    void aCheckFromBeforeTheStartIsNotRepeated() {
        PeerId leader = begin(3);
        PeerId switched = others(leader).getFirst();
        check();
        run(3_000);
        cluster.crash(switched);
        cluster.restart(switched);
        runUntil(() -> cluster.replica(switched).isPresent());
        cluster.machine(switched).hidden = 7;

        assertAllServe(1);
    }
}
