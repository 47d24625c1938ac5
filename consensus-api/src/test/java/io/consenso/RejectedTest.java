// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException.Rejected;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RejectedTest {
    /** Enough calls for the JVM to compile {@link #divide}. After that, its exceptions have no message. */
    private static final int CALLS = 200_000;

    @Test
    @Tag("process")
    void messageOfAJvmExceptionDoesNotDependOnCompilation() {
        Set<String> texts = new HashSet<>();
        for (int call = 0; call < CALLS; call++) {
            texts.add(rejection(call));
        }
        assertThat(texts).containsExactly("java.lang.ArithmeticException");
    }

    private static String rejection(int dividend) {
        try {
            return "no exception: " + divide(dividend, 0);
        } catch (ArithmeticException e) {
            return String.valueOf(Rejected.by(e).getMessage());
        }
    }

    private static int divide(int dividend, int divisor) {
        return dividend / divisor;
    }

    @Test
    void messageOfOtherExceptionsContainsClassAndMessage() {
        assertThat(Rejected.by(new IllegalStateException("too late")))
                .hasMessage("java.lang.IllegalStateException: too late");
        assertThat(Rejected.by(new Rejected("too late"))).hasMessage("too late");
    }
}
