// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.faults.Faults;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import org.junit.jupiter.api.Test;

/** Tests {@link FaultSchedule#applyBeyondAtlas}, which damages more disks than a group must survive. */
class BeyondAtlasTest extends ReplicaTest {
    private static final FaultSchedule TWO_VOTES = FaultSchedule.parse("1s rot-vote n1 2s; 1.1s rot-vote n2 2s");

    @Test
    void theUsualLimitsSpareTheSecondDiskAndReplaceTheFirst() {
        propose(start(3), "one");
        Faults faults = TWO_VOTES.applyTo(cluster);
        run(5_000);
        assertThat(faults.injected()).containsEntry(FaultKind.ROT_VOTE, 1L);
        assertThat(faults.skipped()).containsEntry(FaultKind.ROT_VOTE, 1L);
        assertThat(faults.replaced()).containsExactly(cluster.peer(1));
    }

    @Test
    void aMajorityIsDamagedAndNotRepairedAndTheGroupStops() {
        propose(start(3), "one");
        Faults faults = TWO_VOTES.applyBeyondAtlas(cluster);
        run(5_000);
        assertThat(faults.injected()).containsEntry(FaultKind.ROT_VOTE, 2L);
        assertThat(faults.replaced()).isEmpty();
        for (PeerId damaged : others(cluster.peer(3))) {
            cluster.crash(damaged);
            restart(damaged);
        }
        assertThat(failureOf(send(cluster.peer(3), "two"))).isInstanceOf(ConsensusException.class);
        assertThat(texts(cluster.peer(3))).containsExactly("one");
    }
}
