// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.tests.fixtures.Seeds;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the trial of {@code lab/simulate --autopilot}. */
class AutopilotTrialTest {
    private static final int SEEDS = 20;

    @Test
    @Tag("long")
    void raftSurvivesEveryFault() {
        assertThat(TrialContract.trial(new TestedRaft())
                        .withAutopilot()
                        .clients(2)
                        .run(SEEDS)
                        .runs())
                .isPositive();
    }

    @Test
    @Tag("long")
    void paxosWithAWitnessSurvivesEveryFault() {
        assertThat(TrialContract.trial(new TestedPaxos())
                        .withAutopilot()
                        .withWitness()
                        .clients(2)
                        .run(SEEDS)
                        .runs())
                .isPositive();
    }

    /** Each effect occurs in more than one of thirty runs. After its share of the seeds, the test ends with the last. */
    @Tag("long")
    @Test
    void everyFaultOfTheAutopilotAndEveryEndOccurs() {
        Set<String> effects = Set.of(
                "volumes lost",
                "all volumes lost at once",
                "faults during the founding",
                "unwanted processes stopped",
                "runs with founding switched off",
                "runs that shrink while a member is down",
                "runs that end without a majority",
                "runs that end with an allowed second group");
        AtomicBoolean isDone = new AtomicBoolean();

        Campaign.Outcome outcome = new Campaign(
                        TrialContract.trial(new TestedRaft()).withAutopilot().clients(2))
                .seeds(1, 300)
                .threads(2)
                .onProgress(soFar -> isDone.set(soFar.runs() >= Seeds.share(300)
                        && soFar.effects().keySet().containsAll(effects)))
                .stopWhen(isDone::get)
                .run();

        assertThat(outcome.failures()).isEmpty();
        TrialReport report = outcome.report();
        assertThat(report.acknowledged()).isPositive();
        assertThat(report.effects().keySet()).containsAll(effects);
    }
}
