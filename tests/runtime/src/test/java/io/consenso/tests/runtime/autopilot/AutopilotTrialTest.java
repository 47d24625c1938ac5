// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.TrialReport;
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

    /** Each of these occurs in more than one of thirty runs. */
    @Tag("long")
    @Test
    void everyFaultOfTheAutopilotAndEveryEndOccurs() {
        Campaign.Outcome outcome = new Campaign(
                        TrialContract.trial(new TestedRaft()).withAutopilot().clients(2))
                .seeds(1, 300)
                .run();
        assertThat(outcome.failures()).isEmpty();
        TrialReport report = outcome.report();
        assertThat(report.acknowledged()).isPositive();
        assertThat(report.effects())
                .containsKeys("volumes lost", "all volumes lost at once", "faults during the founding")
                .containsKeys("unwanted processes stopped", "runs with founding switched off")
                .containsKey("runs that shrink while a member is down")
                .containsKeys("runs that end without a majority", "runs that end with an allowed second group");
    }
}
