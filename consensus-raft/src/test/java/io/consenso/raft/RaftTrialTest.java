// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.testkit.TrialContract;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests Raft with all faults and checks its invariants. */
@Tag("slow")
final class RaftTrialTest extends TrialContract {
    @Override
    protected TestedEngine<?> engine() {
        return new TestedRaft();
    }

    /**
     * n1 loses its disk twice under one leader. The second time, n3 lags: if the disk were replaced then, entries that
     * only n1 and n2 have would be lost.
     */
    @Test
    void aDiskThatIsLostTwiceLosesNoCommandWhileAnotherMemberLags() {
        FaultSchedule schedule = FaultSchedule.parse(
                "0.216403s crash n3 0.005s; 11.731242s rot-entry n1 0.497788s =745;"
                        + " 16.009008s star n1 1.225671s; 16.253108s rot-entry n1 0.450045s =255; 16.878439s crash n2 3.122561s");
        // If the members cannot change, disks are replaced with replaceStorage.
        Trial<?> trial = trial().faults(options -> options.withoutKinds(Set.of(FaultKind.LEAVE)));

        Campaign.Outcome outcome =
                new Campaign(trial.schedule(schedule)).seeds(605662321209L, 1).run();
        assertThat(outcome.failures()).isEmpty();
        assertThat(outcome.report().faults()).containsEntry(FaultKind.ROT_ENTRY, 2L);
    }

    /** The clocks drift by up to 5 %, so those of two replicas differ by less than the bound. */
    @Test
    void readsWithLeasesAreNotStale() {
        TestedRaft engine = new TestedRaft();
        RaftOptions options = RaftClusters.OPTIONS.toBuilder().leaseReads(0.11).build();
        TrialReport report = Trial.of(new Raft.Factory(options), RegisterMachine::new)
                .workload(Workload.registers(6))
                .electionTimeout(engine.timeout())
                .observe(RaftInvariants::new)
                .quorum(engine.protocol()::isQuorum)
                .replayedIn(getClass())
                .run(30);
        assertThat(report.acknowledged()).isPositive();
    }
}
