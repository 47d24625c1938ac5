// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerDescriptionTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "the command 'a command' in entry 4 was acknowledged with the reply 1, but c computes the reply 2",
                "the call of sessionExpired() in entry 4 was acknowledged with no reply; the first that differs is the row 'ann'",
                "entry 4 fails on c with java.io.IOException: ann"
            })
    void theDescriptionsOfTheLastReleaseAreNotRepeated(String description) {
        assertThat(DifferenceText.hasNoValues(description)).isFalse();
    }
}
