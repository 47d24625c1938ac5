// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests the lag that the leader measures for its stand-bys. */
class StandbyLagTest extends SitesTest {
    private double seconds(PeerId peer) {
        return ReplicaFigures.of(replica(peer)).read(Metric.STANDBY_LAG_SECONDS);
    }

    private double entries(PeerId peer) {
        return ReplicaFigures.of(replica(peer)).read(Metric.STANDBY_LAG_ENTRIES);
    }

    private void load(int tenths, double secondsMax) {
        for (int i = 0; i < tenths; i++) {
            propose(leader(), "c");
            run(100);
            assertThat(seconds(leader())).isLessThan(secondsMax);
        }
    }

    @Test
    void healthyStandbysLagByLessThanASecondAndNotAtAllWhenIdle() {
        formSites();
        load(50, 0.9);
        run(1_000);
        assertThat(seconds(leader())).isZero();
        assertThat(entries(leader())).isZero();
    }

    @Test
    void theLagOfAnAbsentStandbyBeginsWithTheFirstEntryThatItMisses() {
        formSites();
        long known = cluster.status(n(5)).appliedIndex();
        cluster.crash(n(5));
        run(30_000);
        assertThat(seconds(leader())).isZero();

        load(100, 11);
        run(50_000);
        assertThat(seconds(leader())).isBetween(60.0, 61.0);
        assertThat(entries(leader()))
                .isEqualTo((double) (cluster.status(leader()).commitIndex() - known));
        assertThat(replica(leader()).toleratedFailures()).hasValue(1);

        PeerId old = leader();
        PeerId next = others(old).getFirst();
        cluster.await(cluster.transferLeadership(old, next), SOON);
        run(5_000);
        assertThat(seconds(old)).isZero();
        assertThat(seconds(next)).isBetween(4.9, 5.5);

        boot(5);
        runUntil(() -> seconds(next) == 0 && entries(next) == 0);
    }

    @Test
    void theLagOfASlowStandbyIsTheAgeOfItsNextEntry() {
        formSites();
        hooks(n(4)).apply = _ -> node(n(4)).takes(Duration.ofMillis(200));
        load(300, 17);
        assertThat(seconds(leader())).isBetween(14.0, 16.5);
    }

    @Test
    void aGroupThatSleepsBeforeTheNextReportHasNoLag() {
        options.sleepAfter(Duration.ofMillis(200));
        formSites();
        for (int i = 0; i < 5; i++) {
            proposeMany(leader(), 3, "c");
            run(5_000);
            assertThat(seconds(leader())).isZero();
            assertThat(entries(leader())).isZero();
        }
    }
}
