// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IdleWitnessTest extends ReplicaTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void learnsFromTheNextLeaderThatTheChangeHasEnded(long seed) {
        prepare(4, seed);
        PeerId witness = cluster.peer(3);
        PeerId added = cluster.peer(4);
        cluster.voters(_ -> others(added))
                .witnesses(witness)
                .joining(List.of(added))
                .start();
        PeerId leaving = cluster.awaitLeader(SOON);
        propose(leaving, "first");
        run(3_000);
        cluster.await(
                cluster.changeMembership(leaving, now -> now.without(leaving).withVoter(added, "n4")), SOON);
        run(10_000);
        assertThat(cluster.status(witness).membership())
                .isEqualTo(cluster.status(added).membership());
        assertThat(cluster.status(witness).membership().change()).isEmpty();
    }
}
