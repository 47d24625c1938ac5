// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.standbytrial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.EngineTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Runs {@link StandbyTrial}. The properties {@code consenso.seed} and {@code consenso.seeds} select other seeds. */
@Tag("slow")
class StandbyTrialTest extends EngineTest {
    private static final int SEEDS = 10;

    /** So many seeds have every case, wherever they begin. */
    private static final int SEEDS_FOR_ALL_CASES = 100;

    @Test
    void movesLoseNothingAndTakeOversStopTheOldSite() {
        long first = Long.getLong("consenso.seed", 1);
        int seeds =
                Integer.getInteger("consenso.seeds", Long.getLong("consenso.seed") == null ? Seeds.share(SEEDS) : 1);
        Map<String, Long> cases = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        for (long seed = first; seed < first + seeds; seed++) {
            try {
                StandbyTrial.run(protocol, seed, cases);
            } catch (AssertionError e) {
                LoggerFactory.getLogger(StandbyTrialTest.class).error("seed {} has failed", seed, e);
                failures.add(String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
            }
        }
        System.out.println(
                protocol + ", " + seeds + " seeds from " + first + ", " + failures.size() + " failed: " + cases);
        assertThat(failures).isEmpty();
        assertThat(cases).containsKey("reply");
        if (seeds >= SEEDS_FOR_ALL_CASES) {
            assertThat(cases)
                    .containsKeys("planned move", "reversed move", "move that loses a site", "take-over", "move back")
                    .containsKeys("crashed site", "cut-off site", "start that can ask", "refused start")
                    .containsKeys("return with only the archive", "return under faults", "failing archive")
                    .containsKeys("lost disk of a stand-by", "lost disk of a voter", "failing list", "idle clients")
                    .containsKeys("lease reads", "stand-bys dropped from the list", "restore")
                    .containsKeys(
                            "earlier history removed from the archive", "subscriber that continues in a new history");
        }
    }
}
