// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.consenso.autopilot.WantedMembers;
import org.junit.jupiter.api.Test;

/** Checks that the autopilot refuses a shortened list. {@code MemberListTest} has the other cases. */
class WantedListTest {
    @Test
    void aFoldedCommentLeavesNoFounderAlone() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> WantedMembers.of("a=one:1 # first rack b=two:2 c=three:3"))
                .withMessageContaining("'b=two:2' may be a member");
    }
}
