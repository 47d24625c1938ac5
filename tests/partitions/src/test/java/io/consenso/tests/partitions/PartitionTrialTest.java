// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.trial.Campaign;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Protocol;
import io.consenso.tests.runtime.fixture.Tally;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PartitionTrialTest extends PartitionedTest {
    private Trial<Tally> trial() {
        return Trial.ofPartitions(engine(), _ -> new Tally())
                .workload((random, _) -> random.nextBoolean()
                        ? Workload.Request.query("", Bytes.EMPTY)
                        : Workload.Request.command("", Tally.SCHEMA, random.nextInt(8) == 0 ? -500L : 1L))
                .clients(2)
                .electionTimeout(Protocol.ELECTION_TIMEOUT)
                .faultyFor(Protocol.ELECTION_TIMEOUT.multipliedBy(20));
    }

    /** Changes only the wanted members, so that a run is short. */
    private Trial<Tally> shortTrial() {
        return trial().withPartitions(1)
                .replicas(1)
                .faults(options -> options.withKinds(Set.of(FaultKind.LEAVE)))
                .faultyFor(Protocol.ELECTION_TIMEOUT.multipliedBy(5));
    }

    @Test
    void aPartitionMovesUnderLoad() {
        prepare(1);
        cluster.found(1, 2, 3);
        Load load = new Load(cluster, cluster.client(3), Duration.ofMillis(100), all());

        cluster.found(new int[] {1, 2, 4}, 4);

        load.stop();
        assertThat(load.failures()).isEmpty();
        assertThat(cluster.deletions()).contains("n3 " + cluster.group(0));
    }

    @Test
    void aShortRunPasses() {
        assertThat(shortTrial().runOnce(1).acknowledged()).isPositive();
    }

    @Test
    @Tag("long")
    void partitionsSurviveEveryFault() {
        trial().run(10);
    }

    @Test
    @Tag("long")
    void aSeedGivesTheSameRunAgain() {
        assertThat(trial().runOnce(3).traceHash()).isEqualTo(trial().runOnce(3).traceHash());
    }

    @Test
    @Tag("long")
    void aFailureNamesTheCheckAndTheCommandThatRepeatsIt() {
        Trial<Tally> failing = shortTrial()
                .atEnd(
                        "nothing is counted",
                        tally -> assertThat(tally.query(Bytes.EMPTY).toLong()).isZero())
                .replayedBy("again");

        assertThat(new Campaign(failing).seeds(1, 1).run().failures())
                .singleElement()
                .satisfies(failure -> assertThat(failure.getMessage())
                        .contains("nothing is counted", "1 partitions with 1 copies", "again --seed=1"));
    }

    @Test
    void settingsThatPartitionsLackAreRefused() {
        assertThatThrownBy(() -> trial().withWitness().runOnce(1))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("witness");
        assertThatThrownBy(() -> trial().withPartitions(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
