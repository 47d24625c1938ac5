// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests that a founder without an autopilot tells a new group from one that it has lost. */
class AwaitsFoundingTest extends HistoryTest {
    private boolean awaitsSoon() {
        return simulation.runUntil(
                () -> cluster.replica(N1)
                        .filter(first -> first.awaitsFounding())
                        .isPresent(),
                Duration.ofSeconds(10));
    }

    @Test
    void aNewGroupIsAwaitedAcrossARestartUntilItHasALeader() {
        prepare(3, 1);
        simulation.network().isolate(N3);
        cluster.start();
        assertThat(awaitsSoon()).isTrue();
        cluster.crash(N1);
        cluster.restart(N1);
        assertThat(awaitsSoon()).isTrue();

        simulation.network().heal();
        runUntil(() -> !replica(N1).awaitsFounding());

        assertThat(replica(N1).status().leader()).isPresent();
        others(N1).forEach(cluster::crash);
        assertThat(awaitsSoon()).isFalse();
    }

    @Test
    void aLostGroupIsNotAwaitedEvenAfterARestartWithoutItsMembers() {
        form();
        cluster.loseDisk(N1);
        assertThat(awaitsSoon()).isFalse();

        cluster.peers().forEach(cluster::crash);
        cluster.restart(N1);

        assertThat(awaitsSoon()).isFalse();
    }

    @Test
    void aLateAnswerOfAMemberEndsTheWait() {
        form();
        simulation.network().isolate(N1);
        cluster.loseDisk(N1);
        assertThat(awaitsSoon()).isTrue();

        simulation.network().heal();
        runUntil(() -> !replica(N1).awaitsFounding());

        assertThat(awaitsSoon()).isFalse();
    }

    @Test
    void aDiskThatIsLostBeforeTheFoundingDoesNotStopTheRollout() {
        prepare(3, 1);
        simulation.network().isolate(N3);
        cluster.start();
        assertThat(awaitsSoon()).isTrue();

        cluster.loseDisk(N1);

        assertThat(awaitsSoon()).isTrue();
        simulation.network().heal();
        runUntil(() -> replica(N1).health().isReady());
    }
}
