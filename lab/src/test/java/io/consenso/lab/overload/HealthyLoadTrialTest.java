// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.examples.Protocol;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class HealthyLoadTrialTest {
    /**
     * The single seeds draw slow disks, slow syncs, a narrow link, distant clients with short timeouts, and commands that
     * occupy a link for a tenth of the timeout.
     */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void mostLoadsAreHealthyAndNoneOfThoseIsRefused(Protocol protocol) {
        HealthyLoadTrial trial = new HealthyLoadTrial();
        long healthy = LongStream.concat(LongStream.rangeClosed(1, 20), LongStream.of(85, 104, 171, 235, 250, 1082))
                .filter(seed -> {
                    try {
                        return trial.run(protocol.engine(Protocol.ELECTION_TIMEOUT), seed);
                    } catch (AssertionError e) {
                        throw new AssertionError(
                                "lab/simulate --healthy-load --engine=" + protocol.word() + " --seed=" + seed, e);
                    }
                })
                .count();
        assertThat(healthy).as(trial.summary()).isGreaterThan(13);
        assertThat(trial.withLosses()).as(trial.summary()).isZero();
    }

    /** A round trip takes a third of the client's timeout, and its commands differ in cost by a factor of 200. */
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void aDistantClientWithMixedCostsLosesAtMostAFewCommands(Protocol protocol) {
        assertThat(new HealthyLoadTrial().run(protocol.engine(Protocol.ELECTION_TIMEOUT), 194))
                .isTrue();
    }
}
