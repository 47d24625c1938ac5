// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupPosition;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the health of a remote client whose history has ended, and a client that follows new ones. */
class FollowedHistoryTest extends HistoryTest {
    private Client old() {
        return clients.get(OLD);
    }

    private void restore() {
        cluster.peers().forEach(cluster::crash);
        restoreOn(N1);
    }

    @Test
    void aClientThatHasEndedIsNotLiveUntilItsHistoryReturns() {
        form();
        cluster.peers().forEach(cluster::crash);
        failureOf(submit(OLD, "while all are down"));
        assertThat(old().health().isReady()).isTrue();

        restoreOn(N1);
        assertThat(failureOf(submit(OLD, "refused"))).isInstanceOf(ConsensusException.Halted.class);
        assertThat(old().health().isLive()).isFalse();
        assertThat(old().health().problem().orElseThrow()).contains("was restored", "Open a new client");

        cluster.crash(N1);
        restart(N2);
        restart(N3);
        cluster.await(submit(OLD, "in the old history"), SOON);
        assertThat(old().health().isReady()).isTrue();

        node(OLD).run(old()::close);
        assertThat(old().health().isLive()).isFalse();
    }

    @Test
    void aFollowingClientFailsWhatWaitedAndContinuesInANewSession() {
        form();
        old().followNewHistories();
        for (int i = 0; i < 10; i++) {
            cluster.await(submit(OLD, "lost"), SOON);
        }
        GroupPosition former = old().position();
        restore();

        assertThat(failureOf(submit(OLD, "waited"))).hasMessageContaining("further ones go to the new history");
        assertThat(old().identity()).contains(identity(N1));
        assertThat(old().index()).isZero();
        assertThat(old().health().isReady()).isTrue();

        cluster.await(submit(OLD, "followed"), SOON);
        assertThat(texts(N1)).containsExactly("in the backup", "followed");
        assertThat(cluster.await(query(ReadMode.atLeast(old().position())), SOON)
                        .toLong())
                .isEqualTo(2);
        assertThat(failureOf(query(ReadMode.atLeast(former)))).isInstanceOf(ConsensusException.Rejected.class);
    }

    private CompletableFuture<Bytes> query(ReadMode mode) {
        return remotely(OLD, client -> client.query(Bytes.EMPTY, mode));
    }

    @Test
    void aFollowingClientContinuesInAGroupThatWasFormedAgain() {
        form();
        old().followNewHistories();
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(cluster::loseDisk);
        PeerId leader = cluster.awaitLeader(SOON);
        failureOf(submit(OLD, "waited"));
        cluster.await(submit(OLD, "followed"), SOON);
        assertThat(texts(leader)).containsExactly("followed");
    }

    @Test
    void aClientFollowsAlthoughItsRequestsEndBeforeItHasDecided() {
        form();
        old().followNewHistories();
        restore();
        run(2_000);
        assertThat(failureOf(remotely(OLD, client -> client.admin().status(N1, Duration.ofSeconds(1)))))
                .isInstanceOf(ConsensusException.NotLeader.class);
        run(2_000);
        assertThat(old().identity()).contains(identity(N1));
    }

    @Test
    void aFollowingClientNeverReturnsToAHistory() {
        form();
        old().followNewHistories();
        restore();
        failureOf(submit(OLD, "waited"));
        cluster.await(submit(OLD, "followed"), SOON);

        cluster.crash(N1);
        restart(N2);
        restart(N3);
        failureOf(submit(OLD, "not in the old history"));
        failureOf(submit(OLD, "nor this one"));
        assertThat(texts(N2)).containsExactly("in the backup");
    }

    @Test
    void aClientThatHasMovedToTheOlderOfTwoRestoresEndsWhenOnlyTheNewerRuns() {
        form();
        restore();
        run(5_000);
        cluster.crash(N1);
        restoreOn(N2);
        cluster.await(submit(NEW, "in the newer"), SOON);
        Client client = clients.get(NEW).followNewHistories();

        cluster.crash(N2);
        restart(N1);
        assertThat(failureOf(submit(NEW, "waited"))).hasMessageContaining("may lack acknowledged commands");
        cluster.await(submit(NEW, "in the older"), SOON);
        assertThat(texts(N1)).containsExactly("in the backup", "in the older");

        cluster.crash(N1);
        restart(N2);
        assertThat(failureOf(submit(NEW, "refused"))).hasMessageContaining("does not return");
        assertThat(client.health().isLive()).isFalse();
        assertThat(texts(N2)).containsExactly("in the backup", "in the newer");
    }
}
