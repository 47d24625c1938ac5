// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests replicas whose disk is slow or hangs. The election timeout of the engine is one second. */
class ReplicaDiskTest extends ReplicaTest {
    private static final int UNSYNCED_BYTES_MAX = 4 << 20;

    /** The bound may be exceeded by one message, or by what a leader proposes in one step. */
    private static final int UNSYNCED_BYTES_EVER = UNSYNCED_BYTES_MAX + (2 << 20);

    private static final String COMMAND = "x".repeat(10_000);

    private int answered;

    @Tag("long")
    @Test
    void aLeaderWhoseDiskHangsMakesWayWhenItCanHoldNoMoreAndDoesNotLeadAgainBeforeItsDiskMoves() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            PeerId leader = startBounded(seed);
            node(leader).disk().stall(Duration.ofSeconds(15));
            load(leader, 950);
            run(250);
            assertThat(cluster.status(leader).role()).as("seed %s", seed).isNotEqualTo(Role.LEADER);
            PeerId next = cluster.awaitLeader(Duration.ofSeconds(4));
            int answeredBefore = answered;
            load(next, 1_000);
            assertThat(answered).isGreaterThan(answeredBefore + 900);
            run(10_000);
            assertThat(cluster.leader()).contains(next);
            assertAllAgree();
        }
    }

    @Test
    void aLeaderWhoseDiskHangsHandsOverAfterAnElectionTimeoutHoweverFewBytesWait() {
        PeerId leader = startBounded(1);
        node(leader).disk().stall(Duration.ofSeconds(10));
        propose(leader, "b");
        run(900);
        assertThat(cluster.leader()).contains(leader);
        run(400);
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
        run(10_000);
        assertAllAgree();
    }

    /** A Multi-Paxos witness votes only in a window of slots beyond what the leader has on its disk. */
    @Test
    void aGroupWithAWitnessServesWhileTheDiskOfItsLeaderHangs() {
        prepare(3, 1);
        PeerId leader = cluster.witnesses(cluster.peer(3)).start().awaitLeader(SOON);
        PeerId other = others(leader).getFirst();
        propose(other, "a");
        node(leader).disk().stall(Duration.ofHours(1));
        propose(other, "b");
        run(3_000);
        assertThat(cluster.leader()).contains(other);
        propose(other, "c");
    }

    @Test
    void aLeaderHandsOverSoonIfOnlyItsDiskDoesNotRecoverFromACommonStall() {
        PeerId leader = startBounded(1);
        cluster.peers().forEach(peer -> node(peer).disk().stall(Duration.ofSeconds(peer.equals(leader) ? 100 : 8)));
        propose(leader, "b");
        run(500);
        assertThat(cluster.leader()).contains(leader);
        propose(leader, "c");
        run(1_500);
        assertThat(cluster.leader()).isPresent().isNotEqualTo(Optional.of(leader));
    }

    @Test
    @Tag("long")
    void aPreferredLeaderWhoseDiskHangsDelaysNoCommandAndLeadsAgainLater() {
        PeerId preferred = PeerId.of("n1");
        options.preferredLeaders(List.of(preferred));
        startBounded(1);
        runUntil(() -> cluster.leader().equals(Optional.of(preferred)));
        PeerId other = others(preferred).getFirst();
        propose(other, "b");
        node(preferred).disk().stall(Duration.ofMinutes(2));

        int delayed = 0;
        for (int i = 0; i < 200; i++) {
            long before = simulation.now();
            propose(other, "c");
            delayed += simulation.now() - before > Duration.ofMillis(100).toNanos() ? 1 : 0;
            run(500);
        }

        assertThat(delayed).isZero();
        for (int i = 0; i < 20; i++) {
            propose(other, "d");
            run(5_000);
        }
        assertThat(cluster.leader()).contains(preferred);
    }

    /** The followers complete a write seconds before the leader does, because their writes begin at other times. */
    @Test
    void noLeaderMakesWayBecauseSlowDisksAreOutOfStep() {
        PeerId leader = startBounded(1);
        long epoch = cluster.status(leader).epoch();
        for (PeerId peer : cluster.peers()) {
            Duration sync = Duration.ofMillis(peer.equals(leader) ? 5_000 : 3_500);
            node(peer).disk().options(DiskOptions.ssd().withSync(sync, Duration.ofMillis(100)));
        }
        for (int i = 0; i < 120; i++) {
            var _ = send(leader, "b").thenAccept(_ -> answered++);
            run(500);
        }
        assertThat(answered).isGreaterThan(50);
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
    }

    /** The followers write the short command alone and commit it. The leader writes it together with the long one. */
    @Test
    void noLeaderMakesWayBecauseItsWriteAlsoCarriesALongCommand() {
        PeerId leader = startBounded(1);
        long epoch = cluster.status(leader).epoch();
        cluster.peers()
                .forEach(peer -> node(peer).disk().options(DiskOptions.ssd().withBytesPerSecond(100_000)));
        node(leader).disk().stall(Duration.ofMillis(500));
        propose(leader, "keeps the disk busy");
        propose(leader, "short");
        var _ = send(leader, COMMAND.repeat(50)).thenAccept(_ -> answered++);
        run(10_000);
        assertThat(cluster.leader()).contains(leader);
        assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
        assertThat(answered).isOne();
    }

    @Tag("long")
    @Test
    void aFollowerWhoseDiskHangsHoldsNoMoreThanItsBoundAndCatchesUpSoonAfter() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            PeerId leader = startBounded(seed);
            PeerId slow = others(leader).getFirst();
            node(slow).disk().stall(Duration.ofSeconds(2));
            load(leader, 2_000);
            cluster.awaitConverged(Duration.ofSeconds(2));
            assertThat(cluster.leader()).contains(leader);
        }
    }

    /** Dropped entries are sent again. Meanwhile the disk must always have data to write. */
    @Test
    @Tag("long")
    void aFollowerWhoseDiskIsSlowWritesAsMuchAsItsDiskCan() {
        PeerId leader = startBounded(1);
        PeerId slow = others(leader).getFirst();
        node(slow).disk().options(DiskOptions.ssd().withBytesPerSecond(2_000_000));
        load(leader, 2_000);
        assertThat(cluster.status(slow).framesDropped()).isPositive();
        run(4_000);
        // The disk writes 12 MB in 6 s, except for the current write.
        assertThat(texts(slow).size()).isGreaterThan(700);
        assertThat(cluster.leader()).contains(leader);
    }

    @Test
    void noLeaderMakesWayBecauseAllDisksAreSlow() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            PeerId leader = startBounded(seed);
            long epoch = cluster.status(leader).epoch();
            for (PeerId peer : cluster.peers()) {
                node(peer).disk().options(DiskOptions.ssd().withSync(Duration.ofSeconds(2), Duration.ofMillis(300)));
            }
            for (int i = 0; i < 30; i++) {
                load(leader, 10);
                run(1_000);
            }
            assertThat(answered).isGreaterThan(50);
            assertThat(cluster.status(leader).epoch()).isEqualTo(epoch);
            assertThat(cluster.leader()).contains(leader);
        }
    }

    private PeerId startBounded(long seed) {
        options.unsyncedBytesMax(UNSYNCED_BYTES_MAX);
        answered = 0;
        PeerId leader = start(3, seed);
        proposeMany(leader, 3, "a");
        cluster.awaitConverged(SOON);
        return leader;
    }

    /** Proposes a command each millisecond (10 MB per second) and measures how much data waits for the disks. */
    private void load(PeerId to, int millis) {
        for (int i = 0; i < millis; i++) {
            var _ = send(to, COMMAND).thenAccept(_ -> answered++);
            run(1);
            for (PeerId peer : cluster.peers()) {
                assertThat(cluster.status(peer).unsyncedBytes()).isLessThanOrEqualTo(UNSYNCED_BYTES_EVER);
            }
        }
    }
}
