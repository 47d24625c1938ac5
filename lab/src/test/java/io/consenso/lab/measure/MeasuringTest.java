// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.measure;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

class MeasuringTest {
    @Test
    void oneQuietSecondDoesNotSettleTheCompiler() {
        CompilerCurve curve = new CompilerCurve();
        for (long millis : new long[] {0, 400, 400, 800, 810, 900}) {
            curve.add(millis * 1_000_000);
            assertThat(curve.isQuietFor(3)).isFalse();
        }
        curve.add(910_000_000);
        assertThat(curve.isQuietFor(3)).isTrue();
    }

    @Test
    void oneFastSecondIsNotTheEndOfTheWarmUp() {
        RateCurve curve = new RateCurve();
        DoubleStream.of(10, 90, 20, 70, 85, 95, 100, 100, 100, 100, 100).forEach(curve::add);
        assertThat(curve.secondsToMostOfFullSpeed()).isEqualTo(5);
    }

    @Test
    void theTimeOfAThreadIsThatInUserAndKernelMode() {
        assertThat(CpuTime.ThreadTime.parse("71 (C2 Compiler) (x) S 1 70 70 0 -1 64 900 0 3 0 120 5 0 0 20 0 19"))
                .isEqualTo(new CpuTime.ThreadTime("C2 Compiler) (x", 1_250_000_000));
    }

    @Test
    void allocatedBytesAreCounted() {
        Allocation allocation = new Allocation();
        byte[] allocated = new byte[4 << 20];
        assertThat(allocation.bytes()).isGreaterThanOrEqualTo(allocated.length);
    }
}
