// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.ConsensusException.Rejected;
import java.util.HashSet;
import java.util.List;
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
    void theMessageCarriesTheCodeAlsoIfItIsCut() {
        Rejected received = new Rejected(
                Rejected.by(new Rejected("SOLD_OUT", "3 are\nleft")).getMessage());
        assertThat(received).hasMessage("[code=SOLD_OUT] 3 are\nleft");
        assertThat(received.code()).contains("SOLD_OUT");
        assertThat(received.reason()).isEqualTo("3 are\nleft");

        assertThat(Rejected.by(new Rejected("c".repeat(64), "r".repeat(5_000))).code())
                .contains("c".repeat(64));
        assertThat(new Rejected("A", "[code=B] ").code()).contains("A");
    }

    @Test
    void otherRejectionsHaveNoCode() {
        for (String message : List.of("", "[x] y", "[code=] y", "[code=a b] y", "no [code=A] y")) {
            assertThat(new Rejected(message).code()).isEmpty();
            assertThat(new Rejected(message).reason()).isEqualTo(message);
        }
        assertThat(Rejected.by(new IllegalStateException("[code=A] y")).code()).isEmpty();
    }

    @Test
    void refusesACodeThatCouldNotBeReadAgain() {
        for (String code : List.of("", "sold out", "a]", "c".repeat(65))) {
            assertThatThrownBy(() -> Rejected.by(new Rejected(code, "reason")))
                    .isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void messageOfOtherExceptionsContainsClassAndMessage() {
        assertThat(Rejected.by(new IllegalStateException("too late")))
                .hasMessage("java.lang.IllegalStateException: too late");
        assertThat(Rejected.by(new Rejected("too late"))).hasMessage("too late");
    }
}
