// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.testkit.simulation.DiskOptions;
import io.consenso.testkit.trial.Seeds;
import java.time.Duration;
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
    void aLeaderWhoseDiskHangsGoesOnAsLongAsItCanHoldWhatWaits() {
        PeerId leader = startBounded(1);
        node(leader).disk().stall(Duration.ofSeconds(10));
        for (int i = 0; i < 100; i++) {
            assertThat(propose(leader, COMMAND)).isPositive();
            run(50);
        }
        assertThat(cluster.status(leader).role()).isEqualTo(Role.LEADER);
        assertThat(cluster.status(leader).unsyncedBytes()).isGreaterThan(900_000);
        run(6_000);
        assertThat(cluster.status(leader).unsyncedBytes()).isZero();
        assertAllAgree();
    }

    @Tag("long")
    @Test
    void aFollowerWhoseDiskHangsHoldsNoMoreThanItsBoundAndCatchesUpSoonAfter() {
        for (long seed = 1; seed <= Seeds.share(3); seed++) {
            PeerId leader = startBounded(seed);
            PeerId slow = others(leader).get(0);
            node(slow).disk().stall(Duration.ofSeconds(2));
            load(leader, 2_000);
            cluster.awaitConverged(Duration.ofSeconds(2));
            assertThat(cluster.leader()).contains(leader);
        }
    }

    /** Dropped entries are sent again. Meanwhile the disk must always have data to write. */
    @Test
    void aFollowerWhoseDiskIsSlowWritesAsMuchAsItsDiskCan() {
        PeerId leader = startBounded(1);
        PeerId slow = others(leader).get(0);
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
            var unused = send(to, COMMAND).thenAccept(reply -> answered++);
            run(1);
            for (PeerId peer : cluster.peers()) {
                assertThat(cluster.status(peer).unsyncedBytes()).isLessThanOrEqualTo(UNSYNCED_BYTES_EVER);
            }
        }
    }
}
