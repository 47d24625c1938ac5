// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.paxos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.paxos.internal.wire.Ballot;
import org.junit.jupiter.api.Test;

class BallotTest {
    @Test
    void containsRoundMemberAndLife() {
        long ballot = Ballot.of(1L << 38, Ballot.EARLY_MEMBERS_MAX, Ballot.INCARNATIONS - 1);
        assertThat(Ballot.round(ballot)).isEqualTo(1L << 38);
        assertThat(Ballot.member(ballot)).isEqualTo(Ballot.EARLY_MEMBERS_MAX);
        assertThat(Ballot.toString(ballot)).isEqualTo("274877906944.1023");
    }

    @Test
    void areOrderedByRoundThenMemberThenLife() {
        long[] ascending = {
            Ballot.ZERO,
            Ballot.of(1, 1, 0),
            Ballot.of(1, 1, 1),
            Ballot.of(1, 2, 0),
            Ballot.of(2, 1, 0),
            Ballot.of((1L << 31) + 1, 1, 0),
            Ballot.of((1L << 39) - 1, 1, 0)
        };
        assertThat(ascending).isSorted().doesNotHaveDuplicates();
    }

    /** Each ballot names its owner, so no two members share one. */
    @Test
    void lateMembersHaveBallotsOfTheirOwn() {
        for (int member : new int[] {1, 1023, 1024, 1025, 17_407, 17_408, 500_000, Ballot.MEMBERS_MAX}) {
            for (long round = 1; round <= 130; round++) {
                long ballot = Ballot.of(round, member, 5);
                assertThat(Ballot.member(ballot)).isEqualTo(member);
                assertThat(Ballot.round(ballot)).isBetween(round, round + 63);
            }
        }
    }

    @Test
    void theStoredLayoutIsFixed() {
        assertThat(Ballot.of(2, 1023, 5)).isEqualTo(0x2_ffc005L);
        assertThat(Ballot.of(2, 1024 + 3 * 16_384 + 7, 5)).isEqualTo(0x3_000007L);
    }

    @Test
    void zeroBelongsToNoMember() {
        assertThat(Ballot.round(Ballot.ZERO)).isZero();
        assertThat(Ballot.member(Ballot.ZERO)).isZero();
    }

    @Test
    void partsOutsideTheirRangeAreRefused() {
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(0, 1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(1L << 39, 1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(1, 0, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(1, Ballot.MEMBERS_MAX + 1, 0));
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(1, 1, -1));
        assertThatIllegalArgumentException().isThrownBy(() -> Ballot.of(1, 1, Ballot.INCARNATIONS));
    }
}
