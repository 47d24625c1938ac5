// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static io.consenso.paxos.EngineHarness.N1;
import static io.consenso.paxos.EngineHarness.N2;
import static io.consenso.paxos.EngineHarness.N3;
import static io.consenso.paxos.EngineHarness.N4;
import static io.consenso.paxos.EngineHarness.THREE;
import static io.consenso.paxos.EngineHarness.ballot;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Membership;
import io.consenso.engine.MembershipChange;
import io.consenso.paxos.internal.quorum.Configurations;
import io.consenso.paxos.internal.wire.Ballot;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfigurationsTest {
    private static final int ALPHA = 4;

    private final Configurations configurations = new Configurations(
            N1, _ -> true, PaxosClusters.OPTIONS.toBuilder().slotsMax(ALPHA).build(), THREE);

    private final Membership begun =
            MembershipChange.begin(THREE, THREE.without(N3).withVoter(N4, ""), 7);
    private final Membership decided = MembershipChange.decide(begun, 10);
    private final Membership completed = MembershipChange.complete(decided, 16);

    /** Source: ScyllaDB issue 7243. */
    @Test
    void p17_newVotersDecideAlphaSlotsAfterTheyWereChosen() {
        configurations.change(begun, 0);
        assertThat(configurations.at(1000).voters()).containsExactly(N1, N2, N3);
        configurations.change(decided, 0);
        assertThat(configurations.at(14).voters()).containsExactly(N1, N2, N3);
        assertThat(configurations.at(15).voters()).containsExactly(N1, N2, N4);
        configurations.change(completed, 0);
        assertThat(configurations.at(17).voters()).containsExactly(N1, N2, N4);
    }

    @Test
    void p17_anElectionNeedsAllVotersWhoseSlotsMayFollow() {
        configurations.change(decided, 0);
        assertThat(configurations.after(13).isQ1(List.of(N1, N3))).isFalse();
        assertThat(configurations.after(13).isQ1(List.of(N1, N4))).isFalse();
        assertThat(configurations.after(13).isQ1(List.of(N1, N3, N4))).isTrue();
        assertThat(configurations.after(14).isQ1(List.of(N1, N4))).isTrue();
        assertThat(configurations.after(14).isQ1(List.of(N1, N3))).isFalse();
    }

    @Test
    void ballotsOfRemovedMembersRemainTheirs() {
        assertThat(configurations.isOwner(N4, ballot(1, 4))).isTrue();
        configurations.change(begun, 0);
        configurations.change(decided, 0);
        configurations.change(completed, 0);
        assertThat(configurations.isOwner(N3, ballot(1, 3))).isTrue();
        assertThat(configurations.isOwner(N4, ballot(1, 3))).isFalse();
        assertThat(configurations.isOwner(N4, ballot(1, 4))).isTrue();
        assertThat(configurations.isOwner(N2, ballot(1, 4))).isFalse();
        assertThat(configurations.isOwner(N2, Ballot.ZERO)).isFalse();
    }

    @Test
    void removedMembersReceiveTheLogForSomeTime() {
        configurations.change(begun, 0);
        configurations.change(decided, 0);
        configurations.change(completed, 100);
        assertThat(configurations.others(99)).containsExactly(N2, N3, N4);
        assertThat(configurations.others(100)).containsExactly(N2, N4);
    }
}
