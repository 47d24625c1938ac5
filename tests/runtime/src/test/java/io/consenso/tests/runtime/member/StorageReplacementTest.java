// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.membership.StorageReplacement;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests what the caller learns if the replacement of a storage ends between its two changes. */
class StorageReplacementTest {
    @Test
    void aFailureAfterTheRemovalSaysHowToFinish() {
        PeerId lost = PeerId.of("c");
        StorageReplacement.Changes onlyRemoves = (requested, returning, _) -> returning.isPresent()
                ? CompletableFuture.completedFuture(requested)
                : CompletableFuture.failedFuture(new ConsensusException.OutcomeUnknown("the leader has changed"));
        Membership before = Membership.of(List.of(PeerId.of("a"), PeerId.of("b"), lost));

        assertThatThrownBy(new StorageReplacement(onlyRemoves, lost).begin(before)::join)
                .cause()
                .isInstanceOf(ConsensusException.OutcomeUnknown.class)
                .hasMessage("c was removed, but is not a member again yet: the leader has changed."
                        + " If the members still lack it, add it with changeMembership or consenso add");
    }
}
