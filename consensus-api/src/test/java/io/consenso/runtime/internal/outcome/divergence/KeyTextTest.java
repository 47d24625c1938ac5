// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import org.junit.jupiter.api.Test;

class KeyTextTest {
    @Test
    void aBinaryKeyShowsItsWords() {
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("mail\0\2ann\0")))
                .isEqualTo("0x6d61696c0002616e6e00 (with 'mail', 'ann')");
    }

    @Test
    void textAndNumbersNeedNoExplanation() {
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("mail"))).isEqualTo("'mail'");
        assertThat(DifferenceText.showKey(Bytes.ofLong(7))).isEqualTo("7");
    }

    @Test
    void theTextFieldsOfAKeyAreText() {
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("hammer\0\1"))).isEqualTo("'hammer'");
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("Zo\u00eb\0\1b\0\1"))).isEqualTo("('Zo\u00eb', 'b')");
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("mail\0\1\2\3"))).isEqualTo("('mail', 0x0203)");
    }

    @Test
    void aLongFieldShowsItsValue() {
        assertThat(DifferenceText.showKey(Bytes.ofLong(42 ^ Long.MIN_VALUE))).isEqualTo("42");
        assertThat(DifferenceText.showKey(Bytes.ofLong(-42))).isEqualTo("-42");
    }

    @Test
    void aKeyOfAnyLengthFitsIntoALine() {
        assertThat(DifferenceText.showKey(Bytes.EMPTY)).isEqualTo("''");
        assertThat(DifferenceText.showKey(Bytes.ofUtf8("a\0\1".repeat(10_000)))).hasSizeLessThan(400);
    }
}
