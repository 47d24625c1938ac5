// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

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

/** Tests Multi-Paxos with all faults and checks its invariants. */
@Tag("slow")
final class PaxosTrialTest extends TrialContract {
    @Override
    protected TestedEngine<?> engine() {
        return new TestedPaxos();
    }

    /** Two of five replicas choose a command, so an election needs four. */
    @Test
    @Tag("long")
    void survivesEveryFaultWithSmallWriteQuorums() {
        TrialReport report = trial(new TestedPaxos(4, 2))
                .replicas(5)
                // The sizes of these quorums are for five voters.
                .faults(options -> options.withoutKinds(Set.of(FaultKind.LEAVE)))
                .replayedIn(getClass())
                .run(30);
        assertThat(report.acknowledged()).isPositive();
    }

    /**
     * n1 has voted for entries that wait for the disk of the leader, n3. If the disk of n1 were replaced then, half of
     * their quorum would be lost.
     */
    @Test
    void aDiskIsReplacedOnlyWhenItsVotesAreSafeOnOtherDisks() {
        FaultSchedule schedule = FaultSchedule.parse(
                "0.329s one-way n1+n2 0.843s; 1.787s slow-disk n3 0.272s =169; 2.266s rot-vote n1 0.206s;"
                        + " 2.409s reset n2+n3; 2.485731s partition n3 1s");
        // If the members cannot change, disks are replaced with replaceStorage.
        Trial<?> trial = trial().faults(options -> options.withoutKinds(Set.of(FaultKind.LEAVE)));

        Campaign.Outcome outcome =
                new Campaign(trial.schedule(schedule)).seeds(193766419512L, 1).run();
        assertThat(outcome.failures()).isEmpty();
        assertThat(outcome.report().faults()).containsEntry(FaultKind.ROT_VOTE, 1L);
    }

    /** The clocks drift by up to 5 %, so those of two replicas differ by less than the bound. */
    @Test
    void readsWithLeasesAreNotStale() {
        TestedPaxos engine = new TestedPaxos();
        PaxosOptions options =
                PaxosClusters.OPTIONS.toBuilder().leaseReads(0.11).build();
        TrialReport report = Trial.of(new Paxos.Factory(options), RegisterMachine::new)
                .workload(Workload.registers(6))
                .electionTimeout(engine.timeout())
                .observe(durable -> PaxosQuorums.watchingLeases(durable, options.slotsMax()))
                .quorum(engine.protocol()::isQuorum)
                .replayedIn(getClass())
                .run(30);
        assertThat(report.acknowledged()).isPositive();
    }
}
