// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.flow;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class ShedderTest {
    private static final long TIMEOUT = 1_000;

    private final Shedder shedder = new Shedder();

    @Test
    void aSingleStallBeginsNoShedding() {
        serve(1_500, 1_500);

        assertThat(refuses(1_000, 1_501)).isFalse();
        assertThat(shedder.isShedding(1_501)).isFalse();
    }

    @Test
    void aQueueWithRareAnswersStandsBeforeItsSecondLateAnswer() {
        serve(950, 1_000);

        assertThat(refuses(995, 1_049)).isFalse();
        assertThat(refuses(995, 1_050)).isTrue();
    }

    @Test
    void aStandingQueueKeepsARequestThatHasTimeForAnAnswer() {
        serve(950, 1_000);
        serve(950, 1_100);
        shedder.arrived(100, 1_100);

        assertThat(refuses(989, 1_100)).isFalse();
        assertThat(refuses(990, 1_100)).isTrue();
    }

    @Test
    void anArrivalDisplacesTwoOldRequestsAndNoYoungOne() {
        overloadForOverHalfATimeout(500);

        shedder.arrived(1, 1_110);
        assertThat(refuses(101, 1_110)).isTrue();
        assertThat(refuses(101, 1_110)).isTrue();
        assertThat(refuses(101, 1_110)).isFalse();
        shedder.arrived(1, 1_110);
        assertThat(refuses(100, 1_110)).isFalse();
    }

    @Test
    void aRequestThatCameAfterTheExcessIsNotDisplaced() {
        overloadForOverHalfATimeout(500);

        serve(950, 1_110);
        serve(950, 1_110);
        shedder.arrived(1, 1_120);
        shedder.arrived(1, 1_130);

        assertThat(refuses(200, 1_290)).isTrue();
        assertThat(refuses(170, 1_290)).isFalse();
    }

    @Test
    void theSheddingEndsAfterAQuarterOfATimeoutWithoutARefusal() {
        overload();

        assertThat(shedder.isShedding(1_349)).isTrue();
        assertThat(shedder.isShedding(1_350)).isFalse();
    }

    @Test
    void callersThatWouldAllSucceedAreNotRefusedForever() {
        overloadForOverHalfATimeout(1_100);

        long now = 1_700;
        do {
            now += 100;
            serve(150, now);
            shedder.arrived(2, now);
        } while (refuses(500, now) && now < 100 * TIMEOUT);

        assertThat(now).isBetween(7 * TIMEOUT, 8 * TIMEOUT);
    }

    @Test
    void arrivalsDisplaceNothingInTheFirstHalfOfATimeout() {
        overload();

        shedder.arrived(1, 1_110);
        assertThat(refuses(500, 1_110)).isFalse();
    }

    @Test
    void aRequestWhoseAnswerWouldComeNearItsDeadlineGivesWayAtOnce() {
        overload();

        shedder.arrived(1, 1_110);
        assertThat(refuses(891, 1_110)).isTrue();
        assertThat(refuses(890, 1_110)).isFalse();
    }

    private void overloadForOverHalfATimeout(long beganNanos) {
        serve(950, beganNanos - 100);
        for (long now = beganNanos; now <= beganNanos + 600; now += 200) {
            serve(950, now);
            assertThat(refuses(TIMEOUT, now)).isTrue();
        }
        shedder.arrived(10, beganNanos + 600);
        assertThat(refuses(0, beganNanos + 600)).isFalse();
    }

    private void overload() {
        serve(950, 1_000);
        serve(950, 1_100);
        assertThat(refuses(TIMEOUT, 1_100)).isTrue();
    }

    private void serve(long ageNanos, long nowNanos) {
        shedder.served(nowNanos - ageNanos, nowNanos - ageNanos + TIMEOUT, 1, 10, nowNanos);
    }

    private boolean refuses(long ageNanos, long nowNanos) {
        return shedder.refuses(nowNanos - ageNanos, nowNanos - ageNanos + TIMEOUT, 1, nowNanos);
    }
}
