// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.raft.Raft;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.proto.EntryHeader;
import io.consenso.tests.runtime.fixture.CoreGroup;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests when a feature may append an entry. */
class FeatureEntriesTest {
    @AutoClose
    private final CoreGroup group = new CoreGroup(1, Raft.engine(), _ -> List.of());

    private final CoreGroup.Member leader = group.awaitLeader();

    @Test
    void onlyTheLeaderAppends() {
        group.running()
                .forEach(member ->
                        assertThat(allowedOn(member)).hasSize(member.equals(leader) ? EntryKind.values().length : 0));
    }

    @Test
    void onlyEntriesThatCompleteWorkOrFreeSpacePassHeldProposals() {
        leader.loop().holds().create("a test", Holds.Scope.PROPOSALS).set(true);

        assertThat(allowedOn(leader))
                .containsExactly(EntryKind.AWAITED_SEAL, EntryKind.CONSUMER_REMOVAL, EntryKind.EXPIRY);
        assertThat(leader.loop().entries().tryAppend(EntryKind.EMPTY)).isFalse();

        leader.loop().holds().create("a test", Holds.Scope.EXPIRY).set(true);
        assertThat(allowedOn(leader)).containsExactly(EntryKind.AWAITED_SEAL, EntryKind.CONSUMER_REMOVAL);
    }

    @Test
    void theCoreRefusesAFeatureThatHasNotAsked() {
        leader.loop().holds().create("a test", Holds.Scope.COMMANDS).set(true);

        assertThatThrownBy(() -> leader.loop().entries().append(EntryKind.TICK, EntryHeader.newBuilder()))
                .hasMessageContaining("despite a hold");
    }

    private static Stream<EntryKind> allowedOn(CoreGroup.Member member) {
        return Stream.of(EntryKind.values()).filter(member.loop().entries()::mayAppend);
    }
}
