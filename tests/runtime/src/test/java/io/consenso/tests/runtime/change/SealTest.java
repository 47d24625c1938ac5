// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.tests.runtime.change.Account.Build;
import io.consenso.tests.runtime.fixture.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The same log never silently gives another state. */
class SealTest extends BuildsTest {
    @ParameterizedTest
    @CsvSource({"1, 1", "1, 2", "3, 1", "3, 2"})
    void aBuildWithAnotherOutcomeStopsBeforeItServesAndTheFormerOneBringsAllBack(int size, int version) {
        add(begin(size), 100);
        run(200);
        options.snapshotEvery(1, 1, Duration.ofMillis(1));
        restart(cluster.peers(), Build.REJECTS, version);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        cluster.peers().forEach(peer -> answers.addAll(List.of(query(peer), send(peer, "0"))));
        run(10_000);

        assertThat(answers).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(cluster.halted())
                .hasSize(size)
                .allSatisfy((peer, cause) -> assertThat(cause)
                        .hasMessageMatching(
                                "the command '100' in entry \\d+ was acknowledged with the reply 101 and 3 changes,"
                                        + " but " + peer
                                        + " computes the rejection 'unknown command'; start the build that .*"));
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLastCommandThatCannotBeDecodedStopsTheBuildEvenWithoutASeal(int size) {
        add(begin(size), 100);
        restart(cluster.peers(), Build.CANNOT_DECODE, 1);
        run(10_000);

        assertThat(cluster.halted())
                .hasSize(size)
                .allSatisfy((_, cause) -> assertThat(cause).hasMessageContainingAll("'100'", "cannot decode it"));
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void aPlannedStopSealsItsLastCommand() {
        options.snapshotOnClose(false);
        PeerId only = begin(1);
        add(only, 100);
        node(only).run(replica(only)::close);
        run(20);
        restart(cluster.peers(), Build.ADDS_36, 1);
        run(5_000);

        assertThat(cluster.halted()).containsOnlyKeys(only);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aLeaderWarnsOnceOfReplayedOutcomesWithoutASeal(int size) {
        try (Warnings warnings = new Warnings()) {
            PeerId leader = begin(size);
            add(leader, 100);
            long index = cluster.status(leader).commitIndex();
            restart(cluster.peers(), Build.ADDS_36, 1);
            assertAllServe(37);
            add(leader, 1);

            assertThat(uncompared(warnings))
                    .singleElement()
                    .asString()
                    .contains("the outcomes of entry " + index + " were", "If the build has changed");
        }
    }

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true", "3, false"})
    void noLeaderWarnsAfterAPlannedStopOrAnIdleCrash(int size, boolean takesSnapshot) {
        options.snapshotOnClose(takesSnapshot);
        try (Warnings warnings = new Warnings()) {
            PeerId leader = begin(size);
            add(leader, 100);
            node(leader).run(replica(leader)::close);
            run(20);
            restart(cluster.peers(), Build.FIRST, 1);
            add(leader, 100);
            run(200);
            restart(cluster.peers(), Build.FIRST, 1);
            assertAllServe(201);

            assertThat(uncompared(warnings)).isEmpty();
        }
    }

    @Test
    void aReplicaThatHasBeenRunningDoesNotWarnWhenItTakesOver() {
        try (Warnings warnings = new Warnings()) {
            PeerId leader = begin(3);
            add(leader, 100);
            cluster.crash(leader);
            add(others(leader).getFirst(), 1);
            restart(List.of(leader), Build.FIRST, 1);
            assertAllServe(102);

            assertThat(uncompared(warnings)).isEmpty();
        }
    }

    @Test
    void theMessageShowsTheRowThatDiffers() {
        PeerId only = begin(1);
        add(only, 100);
        add(only, 1);
        restart(cluster.peers(), Build.WRITES_OTHER_ROW, 1);
        run(5_000);

        assertThat(cluster.halted().get(only)).hasMessageContaining("the row 'last' of fields = 'one hundred'");
    }

    @Test
    void aMemberThatWasDownDoesNotHelpAWrongBuildToAMajority() {
        PeerId leader = begin(3);
        cluster.crash(others(leader).getFirst());
        add(leader, 100);
        run(1_000);
        restart(cluster.peers(), Build.ADDS_36, 1);
        run(10_000);

        assertThat(cluster.peers()).noneMatch(peer -> health(peer).isReady());
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void aMemberThatReceivesTheSealAfterItsStartTakesNoSnapshotBeforeIt() {
        PeerId leader = begin(3);
        PeerId late = others(leader).getFirst();
        add(leader, 100);
        // The member starts again within the 50 ms before the seal.
        run(2);
        options.snapshotEvery(1, 1, Duration.ofMillis(1));
        restart(List.of(late), Build.ADDS_36, 1);
        run(10_000);

        assertThat(cluster.halted()).containsOnlyKeys(late);
        restart(List.of(late), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void aPlannedStopTakesNoSnapshotOfAReplayedOutcomeWithoutASeal() {
        PeerId leader = begin(3);
        PeerId late = others(leader).getFirst();
        add(leader, 100);
        // The member starts again within the 50 ms before the seal.
        run(2);
        restart(List.of(late), Build.ADDS_36, 1);
        runUntil(() -> cluster.machine(late).balance == 37);
        simulation.network().isolate(late);
        node(late).run(replica(late)::close);
        run(3_000);
        simulation.network().heal();

        restart(List.of(late), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void twoReplaysDoNotOutvoteTheReplicaThatAgreesWithTheLog() {
        PeerId right = begin(3);
        add(right, 100);
        run(200);
        restart(others(right), Build.ADDS_36, 1);
        run(10_000);

        assertThat(cluster.halted()).containsOnlyKeys(others(right));
        restart(others(right), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void theOrderOfWritesDoesNotCount() {
        PeerId leader = begin(3);
        for (PeerId peer : cluster.peers()) {
            add(leader, 100);
            upgrade(peer, Build.SWAPS_WRITES, 1);
        }
        assertAllServe(301);
    }

    @Test
    void theOptionAcceptsAnotherOutcomeOnce() {
        add(begin(3), 100);
        run(200);
        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.ADDS_36, 1);
        assertAllServe(37);

        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.ADDS_36, 1);
        assertAllServe(37);
    }

    @Test
    void onlyTheIdleEndOfTheLogCostsAnEntry() {
        PeerId leader = begin(3);
        long before = cluster.status(leader).commitIndex();
        for (int i = 0; i < 20; i++) {
            add(leader, 1);
        }
        run(5_000);

        assertThat(cluster.status(leader).commitIndex() - before).isEqualTo(21);
    }
}
