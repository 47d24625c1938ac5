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
    @Tag("slow")
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void mostLoadsAreHealthyAndNoneOfThoseIsRefused(Protocol protocol) {
        HealthyLoadTrial trial = new HealthyLoadTrial();
        long healthy = LongStream.rangeClosed(1, 30)
                .filter(seed -> {
                    try {
                        return trial.run(protocol.engine(Protocol.ELECTION_TIMEOUT), seed);
                    } catch (AssertionError e) {
                        throw new AssertionError(
                                "lab/simulate --healthy-load --engine=" + protocol.word() + " --seed=" + seed, e);
                    }
                })
                .count();
        assertThat(healthy).as(trial.summary()).isGreaterThan(15);
    }
}
