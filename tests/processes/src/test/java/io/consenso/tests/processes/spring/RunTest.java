// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.processes.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the logs of two processes reveal runs that overlap. Times are seconds. */
class RunTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # begin, end and lock time of a; the other process runs from 20 to 22
            10, 20, 30, false
            10, 21, 30, true
            21, 25, 30, true
            # killed, or paused for longer than the lock time
            10,   , 20, false
            10,   , 21, true
            10, 40, 20, false
            # paused between the lock and the begin
            21, 23, 15, false
            # a lock without a time
            10, 21,   , true
            """)
    void findsAnOverlap(int begin, Integer end, Integer lockedUntil, boolean overlaps) {
        List<Run> runs = new ArrayList<>(Run.parse("a", "job", log(begin, end, lockedUntil)));
        runs.addAll(Run.parse("b", "job", log(20, 22, 30)));

        assertThat(runs).hasSize(2);
        assertThat(Run.overlap(runs).isPresent()).isEqualTo(overlaps);
    }

    private static List<String> log(int begin, Integer end, Integer lockedUntil) {
        return List.of(
                lockedUntil == null ? "" : "… Locked 'job', lock will be held at most until " + time(lockedUntil),
                time(begin) + " INFO Shop: job begins",
                time(begin) + " INFO Shop: other ends",
                end == null ? "" : time(end) + " INFO Shop: job ends");
    }

    private static String time(int second) {
        return "2026-01-01T00:00:" + second + ".000Z";
    }
}
