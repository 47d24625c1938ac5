// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.spi.Log;
import io.consenso.spi.MalformedFrameException;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.trial.StateMachineDriver;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.Restores;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LeaseTimerTest extends NotesTest {
    private PeerId startWithLeases(int size) {
        PeerId leader = start(size, 1);
        runUntil(() -> cluster.status(leader).version().library() >= 4);
        return leader;
    }

    /** Checks that the note appears within 300 ms after this time from now, and not before. */
    private void assertFiresAfter(long millis, PeerId peer, String note) {
        run(millis - 100);
        assertThat(cluster.machine(peer).texts()).doesNotContain(note);
        run(400);
        assertThat(cluster.machine(peer).texts()).contains(note);
    }

    @Test
    void aLeaseEndsOnTimeWhateverTheWallClocksSay() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 5000 a note a");
        cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofDays(1)));
        execute(leader, "lease 2000 b note b");
        assertFiresAfter(2_000, leader, "b");
        cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofDays(-2)));
        assertFiresAfter(2_600, leader, "a");
        assertNotes("b", "a");
    }

    @Test
    void theRenewalsOfOneLeaseDoNotDelayAnother() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 5000 left note left");
        for (int i = 0; i < 6; i++) {
            run(900);
            execute(leader, "lease 1000 kept note kept");
        }
        assertThat(cluster.machine(leader).texts()).containsExactly("left");
        assertFiresAfter(1_000, leader, "kept");
    }

    @Test
    void bothKindsShareTheirNamesAndARejectedCommandChangesNone() {
        PeerId leader = startWithLeases(1);
        execute(leader, "in 500 a note replaced");
        execute(leader, "lease 600 a note lease");
        execute(leader, "lease 500 b note replaced");
        execute(leader, "in 900 b note timer");
        execute(leader, "lease 500 c note cancelled");
        execute(leader, "lease " + Long.MAX_VALUE + " d note never");
        assertThat(execute(leader, "cancel c")).isEqualTo("true");
        assertThatThrownBy(() -> execute(leader, "fail lease 1 a note failed")).hasMessage("as asked");
        run(2_000);
        assertNotes("lease", "timer");
    }

    @Test
    void aGroupSleepsUntilItsLeaseEnds() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 100000 a note awake");
        run(30_000);
        long sent = simulation.network().sent();
        run(69_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
        assertFiresAfter(1_000, leader, "awake");
    }

    @Test
    void aLeaseGetsItsWholeTimeAgainUnderANewLeader() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 10000 a note a");
        run(8_000);
        execute(leader, "lease 9000 b note b");
        cluster.crash(leader);
        PeerId next = cluster.awaitLeader(SOON);
        assertFiresAfter(9_000, next, "b");
        assertFiresAfter(700, next, "a");
    }

    @Test
    @Tag("slow")
    void aLeaseEndsThoughLeadersChangeFasterThanItLasts() {
        for (boolean isBusy : List.of(false, true)) {
            PeerId leader = startWithLeases(3);
            execute(leader, "lease 4000 a note a");
            int ledMillis = 0;
            for (; cluster.machine(leader).texts().isEmpty(); ledMillis += 2_000) {
                assertThat(ledMillis).isLessThan(isBusy ? 20_000 : 52_000);
                // The next leader has the lease from a snapshot, and the others from their logs.
                PeerId next = others(leader).getFirst();
                checkpoint(next);
                cluster.crash(next);
                cluster.restart(next);
                for (int i = 0; i < 10; i++) {
                    run(200);
                    if (isBusy) {
                        execute(leader, "cancel other");
                    }
                }
                cluster.await(cluster.transferLeadership(leader, next), SOON);
                leader = cluster.awaitLeader(SOON);
            }
            assertThat(ledMillis).isGreaterThanOrEqualTo(10_000);
            assertNotes("a");
        }
    }

    @Test
    @Tag("slow")
    void aGroupWakesEverMoreRarelyForALeaseAfterAChangeOfLeader() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 1000000 a note a");
        run(1_000);
        PeerId next = others(leader).getFirst();
        cluster.await(cluster.transferLeadership(leader, next), SOON);
        run(30_000);
        long committed = cluster.status(next).commitIndex();
        run(570_000);
        assertThat(cluster.status(next).commitIndex() - committed).isBetween(4L, 10L);
        long sent = simulation.network().sent();
        run(100_000);
        assertThat(simulation.network().sent()).isEqualTo(sent);
        assertFiresAfter(300_000, next, "a");
    }

    @Test
    void aLeaseGetsItsWholeTimeAgainAfterAnOutageOfAll() {
        for (boolean hasSnapshot : List.of(false, true)) {
            PeerId leader = startWithLeases(3);
            execute(leader, "lease 10000 a note a");
            run(8_000);
            execute(leader, "note late");
            run(200);
            if (hasSnapshot) {
                cluster.peers().forEach(this::checkpoint);
            }
            cluster.peers().forEach(cluster::crash);
            run(60_000);
            cluster.peers().forEach(cluster::restart);
            assertFiresAfter(10_000, cluster.awaitLeader(SOON), "a");
            assertNotes("late", "a");
        }
    }

    @Test
    void aLeaseGetsItsWholeTimeAgainAfterARestore() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 10000 a note a");
        run(8_000);
        execute(leader, "note late");
        var backup = new ByteArrayOutputStream();
        Client client = client();
        cluster.await(node(REMOTE).call(() -> client.admin().backup(backup)), SOON);

        prepare(1, 2);
        cluster.storage((node, storage) -> restored(storage, node.peer(), backup.toByteArray()))
                .start();
        assertFiresAfter(10_000, cluster.awaitLeader(SOON), "a");
        assertNotes("late", "a");
    }

    private static Storage restored(Storage storage, PeerId self, byte[] backup) {
        try {
            Backup.restore(new ByteArrayInputStream(backup), storage, GROUP, self);
            return storage;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aMemberThatRestoresASnapshotFiresInTheSameEntry() {
        PeerId leader = startWithLeases(3);
        PeerId follower = others(leader).getFirst();
        execute(leader, "lease 6000 a note a");
        run(2_000);
        execute(leader, "lease 3000 b note b");
        run(200);
        checkpoint(follower);
        cluster.crash(follower);
        cluster.restart(follower);
        run(5_000);
        assertNotes("b", "a");
    }

    @Test
    void theLateEntryOfALeaderThatWasCutOffEndsNoLease() {
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 5000 a note a");
        run(4_900);
        long committed = cluster.status(leader).commitIndex();
        simulation.network().isolate(leader);
        run(200);
        assertThat(node(leader).storage().log(GROUP).lastIndex()).isGreaterThan(committed);
        others(leader).forEach(cluster::crash);
        run(20_000);
        simulation.network().heal();
        cluster.restart(others(leader).getFirst());
        assertFiresAfter(5_000, cluster.awaitLeader(SOON), "a");
    }

    @Test
    @Tag("slow")
    void aRenewalThatRacesWithTheEndIsNeverFollowedByIt() {
        for (int earlier = 0; earlier <= 80; earlier += 10) {
            PeerId leader = startWithLeases(3);
            delayMessages(10, 0);
            execute(leader, "lease 500 a note first");
            run(560 - earlier);
            execute(leader, "lease 500 a note second");
            List<String> atRenewal = cluster.machine(leader).texts();
            run(450);
            assertThat(cluster.machine(leader).texts()).isEqualTo(atRenewal);
            run(200);
            assertThat(cluster.machine(leader).texts()).endsWith("second");
        }
    }

    @Test
    void replicasThatSetDifferentLeasesDiffer() {
        PeerId leader = startWithLeases(3);
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).leaseExtraMillis = 1;
        execute(leader, "lease 60000 a note a");
        run(3_000);
        assertThat(replica(odd).health().problem().orElseThrow()).contains("the lease timer a of 60001 ms");
    }

    @Test
    void theFirstCommandOfANewGroupMaySetOneThoughAFounderIsFarAway() {
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(40), Duration.ZERO);
        for (long seed = 1; seed <= 3; seed++) {
            prepare(3, seed);
            for (PeerId near : others(cluster.peer(3))) {
                simulation.network().options(near, cluster.peer(3), far);
                simulation.network().options(cluster.peer(3), near, far);
            }
            cluster.start();
            run(1);
            execute(cluster.peer(1), "lease 1000 a note a");
            assertFiresAfter(1_000, cluster.peer(1), "a");
        }
    }

    @Test
    void theFirstCommandOfANewGroupMaySetOneThoughAFounderHasJustFailed() {
        for (long seed = 1; seed <= 3; seed++) {
            PeerId leader = start(3, seed);
            cluster.crash(others(leader).getFirst());
            execute(leader, "lease 1000 a note a");
            assertFiresAfter(1_000, leader, "a");
        }
    }

    @Test
    void entriesHaveStampsOnlyWhileThereAreLeases() throws MalformedFrameException {
        PeerId leader = startWithLeases(1);
        execute(leader, "in 60000 t note t");
        assertThat(stampBytesOfNextCommand(leader)).isZero();
        execute(leader, "lease 60000 a note a");
        assertThat(stampBytesOfNextCommand(leader)).isBetween(1, 40);
        execute(leader, "cancel a");
        assertThat(stampBytesOfNextCommand(leader)).isZero();
    }

    private int stampBytesOfNextCommand(PeerId leader) throws MalformedFrameException {
        run(100);
        execute(leader, "note next");
        Log log = node(leader).storage().log(GROUP);
        return EntryCodec.leaseStampBytes(log.entries(log.lastIndex(), Long.MAX_VALUE, Long.MAX_VALUE)
                .getFirst()
                .payload());
    }

    @Test
    void theDriverMovesLeasesWithItsClock() {
        try (var notes = StateMachineDriver.start(engine(), Notes.SCHEMA, Notes::new)) {
            notes.propose("lease 100 a note a");
            notes.propose("in 100 t note t");
            notes.advance(Duration.ofMillis(99));
            notes.propose("lease 500 b note b");
            assertThat(notes.events()).isEmpty();
            notes.advance(Duration.ofMillis(1));
            assertThat(notes.events()).containsExactly("t", "a");
            notes.advance(Duration.ofMillis(400));
            notes.restart();
            notes.advance(Duration.ofMillis(499));
            assertThat(notes.events()).containsExactly("t", "a");
            notes.advance(Duration.ofMillis(1));
            assertThat(notes.events()).containsExactly("t", "a", "b");
        }
    }

    @Test
    void aLeaseOfARestoredMomentGetsItsWholeTimeAgain() {
        var archive = new MemoryArchiveStore();
        options.archive(archive);
        PeerId leader = startWithLeases(3);
        execute(leader, "lease 10000 a note a");
        run(7_000);
        execute(leader, "note late");
        run(2_000);

        prepare(1, 2);
        Restores.prepare(cluster, archive, "latest");
        run(60_000);
        assertFiresAfter(10_000, cluster.start().awaitLeader(SOON), "a");
        assertNotes("late", "a");
    }
}
