// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import org.junit.jupiter.api.Test;

class KeyTextTest {
    @Test
    void aBinaryKeyShowsItsWords() {
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("mail\0\1ann\0")))
                .isEqualTo("0x6d61696c0001616e6e00 (with 'mail', 'ann')");
    }

    @Test
    void textAndNumbersNeedNoExplanation() {
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("mail"))).isEqualTo("'mail'");
        assertThat(DifferenceText.showKey(Bytes.ofLong(7))).isEqualTo("7");
    }
}
