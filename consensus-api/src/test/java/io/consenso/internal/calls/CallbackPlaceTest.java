// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.spi.Surroundings;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallbackPlaceTest {
    private static final String BASE = Surroundings.class.getName();

    @Test
    void aCallbackKeepsItsPlaceWhileItWaitsAndOnAnyThread() {
        assertThat(placeOf("Park", "F", "E", "D", "C", "B", "A", BASE, "Pool"))
                .isEqualTo(placeOf("Spin", "Check", "F", "E", "D", "C", "B", "A", BASE, "Transport"));
    }

    @Test
    void anotherCallbackHasAnotherPlace() {
        assertThat(placeOf("Park", "B", "A", BASE)).isNotEqualTo(placeOf("Park", "C", "A", BASE));
    }

    private static int placeOf(String... classes) {
        return BlockedCallbacks.placeOf(Stream.of(classes)
                .map(name -> new StackTraceElement(name, "run", null, 1))
                .toArray(StackTraceElement[]::new));
    }
}
