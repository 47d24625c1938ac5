// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.paxos.TestedPaxos;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.TrialContract;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.Trial;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs trials in which disks are lost before every node has a vote. */
@Tag("slow")
class EarlyLossTrialTest {
    private static final String EARLY = "disks lost before all nodes have joined";
    private static final String STOPPED = "runs that an early loss has stopped";
    private static final String WITHOUT_LATE = "formed without late nodes";
    private static final Set<FaultKind> KINDS =
            Set.of(FaultKind.LATE_START, FaultKind.WIPED_DISK, FaultKind.LOST_DISK, FaultKind.LEAVE, FaultKind.CUT);

    private static Trial<?> small(Trial<?> trial) {
        return trial.replicas(3).groups(1).clients(1).faultyFor(Duration.ofSeconds(8));
    }

    @Test
    void aGroupSurvivesTheLossOfTheFirstFounder() {
        Trial<?> trial = small(TrialContract.trial(new TestedPaxos()))
                .schedule(FaultSchedule.parse("0.004s wiped-disk n1 0.5s"));

        assertThat(trial.runOnce(1).effects()).containsEntry(EARLY, 1L).containsEntry(STOPPED, 0L);
    }

    @Test
    void aDiskThatReturnsIsReplacedIfTheGroupHasNeverCountedIt() {
        Trial<?> trial = small(TrialContract.trial(new TestedRaft()))
                .schedule(FaultSchedule.parse("0s wiped-disk n1 0.008s"))
                .faults(options -> options.withKinds(KINDS));

        assertThat(trial.runOnce(83).effects()).containsEntry("lost disks that return", 1L);
    }

    @Test
    @Tag("long")
    void onlyAGroupThatWasFormedWithoutTheLateFounderStops() {
        // A leader that is still in office would give n3 its vote, so n3 starts only after the longest election
        // timeout.
        Trial<?> trial = small(TrialContract.trial(new TestedRaft()))
                .faultyFor(Duration.ofSeconds(14))
                .schedule(FaultSchedule.parse("0s late-start n3 13s; 6s wiped-disk n1 0.5s"));

        assertThat(LongStream.rangeClosed(3, 6)
                        .mapToObj(seed -> trial.runOnce(seed).effects()))
                .allSatisfy(effects -> assertThat(effects).containsEntry(STOPPED, effects.get(WITHOUT_LATE)))
                .extracting(effects -> effects.get(STOPPED))
                .contains(0L, 1L);
    }

    @Tag("long")
    @Test
    void everyWayToStartAndEveryEndOccurs() {
        Campaign.Outcome outcome = new Campaign(
                        small(TrialContract.trial(new TestedRaft())).faults(options -> options.withKinds(KINDS)))
                .seeds(1, 200)
                .run();

        assertThat(outcome.failures()).isEmpty();
        Map<String, Long> effects = outcome.report().effects();
        assertThat(Set.of(
                        EARLY,
                        STOPPED,
                        WITHOUT_LATE,
                        "late nodes that start with join",
                        "runs that add nodes to the founders",
                        "lost disks that return"))
                .allSatisfy(effect -> assertThat(effects.get(effect)).as(effect).isPositive());
    }
}
