// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package com.example.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.UserData;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class HiddenExceptionsTest {
    private static final String MARKER = "ann@example.com";

    @Test
    void anExceptionOfTheLibraryOrOfTheJvmStaysAsItIs() {
        for (Throwable thrown : List.of(
                catchThrowable(() -> PeerId.of("no id")), new OutOfMemoryError("Java heap space"), new IOException())) {
            assertThat(UserData.hide(thrown)).isSameAs(thrown);
            assertThat(UserData.describe(thrown)).isEqualTo(thrown.toString());
        }
    }

    @Test
    void anExceptionOfTheLibraryLosesOnlyTheQuotationOfItsCause() {
        Exception cause = new IOException("no\n" + MARKER);
        for (String quotation : List.of(cause.toString(), "no\n" + MARKER, "java.io.IOException: no\\n" + MARKER)) {
            Exception wrapper = new IllegalStateException("failed: " + quotation + "; go back", cause);
            wrapper.setStackTrace(catchThrowable(() -> PeerId.of("")).getStackTrace());
            assertThat(trace(UserData.hide(wrapper)))
                    .contains("failed: java.io.IOException", "; go back")
                    .doesNotContain(MARKER);
        }
    }

    @Test
    void causesAndSuppressedExceptionsAreHiddenEvenInACycle() {
        Exception first = new IOException(MARKER);
        Exception second = new IllegalStateException(MARKER, first);
        first.initCause(second);
        first.addSuppressed(new IllegalArgumentException(MARKER));
        assertThat(trace(UserData.hide(second)))
                .contains(
                        "IllegalStateException",
                        "IOException",
                        "IllegalArgumentException",
                        getClass().getName())
                .doesNotContain(MARKER);
    }

    @Test
    void hidingTwiceChangesNothing() {
        Throwable hidden = UserData.hide(new IOException(MARKER));
        assertThat(UserData.hide(hidden)).isSameAs(hidden);
    }

    @Test
    void aRejectionKeepsItsClassAndItsCode() {
        assertThat(UserData.hide(new ConsensusException.Rejected("DECLINED", MARKER)))
                .hasMessageNotContaining(MARKER)
                .isInstanceOfSatisfying(
                        ConsensusException.Rejected.class,
                        rejected -> assertThat(rejected.code()).contains("DECLINED"));
    }

    private static String trace(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString();
    }
}
