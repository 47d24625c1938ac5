// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.archivetrial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.EngineTest;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs {@link ArchiveTrial}, {@link RolloutTrial} and {@link RollbackTrial}. The properties {@code consenso.seed} and {@code consenso.seeds} select other seeds. */
@Tag("process")
class ArchiveTrialTest extends EngineTest {
    /** So many seeds have every case, wherever they begin. The first three have them too. */
    private static final int SEEDS_FOR_ALL_CASES = 10;

    @Test
    void eachBuildRestoresItsMomentsAfterARollout() {
        // In one of the first seeds, members that differ have snapshots of the same entry.
        forEachSeed(7_000, 60, RolloutTrial::run);
    }

    @Test
    void aTimeBeforeAFaultyBuildGivesTheStateOfThatTime() {
        forEachSeed(1, 30, RollbackTrial::run);
    }

    @Test
    void aNewLeaderMayLackTheBacklog() throws IOException {
        assertThat(ArchiveTrial.runWithLaggingLeader(protocol, 2)).containsKey("gap of a new leader");
    }

    private interface Trial {
        void run(Setting setting, Protocol protocol) throws IOException;
    }

    private void forEachSeed(long usualFirst, int usualCount, Trial trial) {
        long first = Long.getLong("consenso.seed", usualFirst);
        int seeds = Integer.getInteger(
                "consenso.seeds", Long.getLong("consenso.seed") == null ? Seeds.share(usualCount) : 1);
        for (long seed = first; seed < first + seeds; seed++) {
            var setting = new Setting(seed, new Chronicle(), new SplittableRandom(seed), new TreeMap<>());
            try {
                trial.run(setting, protocol);
            } catch (IOException | RuntimeException | AssertionError e) {
                throw new AssertionError(protocol + " with -Dconsenso.seed=" + seed + ": " + e.getMessage(), e);
            }
        }
    }

    @Test
    void eachRestoredMomentHasTheStateThatTheGroupHadThen() {
        long first = Long.getLong("consenso.seed", 1);
        int seeds = Integer.getInteger(
                "consenso.seeds", Long.getLong("consenso.seed") == null ? Math.max(3, Seeds.share(10)) : 1);
        Map<String, Long> cases = new TreeMap<>();
        for (long seed = first; seed < first + seeds; seed++) {
            ArchiveTrial.run(protocol, seed).forEach((what, count) -> cases.merge(what, count, Long::sum));
        }
        System.out.println(protocol + ", " + seeds + " seeds from " + first + ": " + cases);
        if (seeds >= SEEDS_FOR_ALL_CASES || (first == 1 && seeds >= 3)) {
            assertThat(cases)
                    .containsKeys("crash", "kill", "blackout", "isolate", "leave", "fail-over", "witness")
                    .containsKeys("slow call", "failed call", "failed put that lands", "delete", "expired log", "gap")
                    .containsKeys("restore by index", "restore by time", "restore on disk", "restore in the heap")
                    .containsKeys("restore with timers", "fired timer", "restore within a migration")
                    .containsKeys("restore of an earlier copy", "crash at the first start");
        }
    }
}
