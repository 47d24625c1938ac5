// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

class ForeignTextProperties {
    @Property(tries = 300, seed = "1")
    void anyTextBecomesOneBoundedLineThatASecondPassKeeps(
            @ForAll @Size(max = 40) char[] text, @ForAll @IntRange(min = 3, max = 100) int lengthMax) {
        String line = ForeignText.line(new String(text), lengthMax);

        assertThat(line)
                .hasSizeLessThanOrEqualTo(lengthMax)
                .doesNotContainPattern("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");
        assertThat(ForeignText.line(line, lengthMax)).isEqualTo(line);
    }

    @Example
    void showsWhatControlsTheDisplayAsEscapes() {
        String text = "a\r\n\t" + new String(new int[] {0x1b, 0x9b, 0x202e, 0x2028, 0xe0041, 0xd800}, 0, 6);

        assertThat(ForeignText.quoted(text)).isEqualTo("'a\\r\\n\\t\\u001b\\u009b\\u202e\\u2028\\udb40\\udc41\\ud800'");
    }

    @Example
    void keepsOrdinaryText() {
        String text = "C:\\data 'größe' 東京 " + Character.toString(0x1f600);

        assertThat(ForeignText.line(text)).isEqualTo(text);
    }

    @Example
    void cutsBetweenCharacters() {
        assertThat(ForeignText.line("abcdef", 6)).isEqualTo("abcdef");
        assertThat(ForeignText.line("abcdefg", 6)).isEqualTo("abc...");
        assertThat(ForeignText.line("ab" + Character.toString(0x1f600) + "cde", 6))
                .isEqualTo("ab...");
    }

    @Example
    void namesAnExceptionWithoutAMessage() {
        assertThat(ForeignText.reason(new IllegalStateException())).isEqualTo("java.lang.IllegalStateException");
        assertThat(ForeignText.reason(new IllegalStateException("a\nb"))).isEqualTo("a\\nb");
    }
}
