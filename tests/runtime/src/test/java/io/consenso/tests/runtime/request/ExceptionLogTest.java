// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.request;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import org.junit.jupiter.api.Test;

class ExceptionLogTest extends ReplicaTest {
    @Test
    void eachPlaceIsLoggedOnceAndARejectionNever() {
        PeerId only = start(1);
        hooks(only).apply = command -> {
            switch (command.payload().toUtf8()) {
                case "refuse" -> throw new ConsensusException.Rejected("no");
                case "first" -> hooks(only).applies = Integer.parseInt("x" + command.index());
                default -> hooks(only).applies = Integer.parseInt("y" + command.index());
            }
        };
        try (Warnings warnings = new Warnings()) {
            failureOf(send(only, "refuse"));
            assertThat(warnings.take()).isEmpty();
            for (String command : new String[] {"first", "second"}) {
                for (int i = 0; i < 20; i++) {
                    failureOf(send(only, command));
                }
                assertThat(warnings.take()).singleElement().asString().contains("threw at entry");
            }
        }
    }

    @Test
    void kindsBeyondTheLimitAreLoggedInTheNextMinute() {
        PeerId only = start(1);
        hooks(only).apply = command -> throwAtDepth(command.payload().length());
        try (Warnings warnings = new Warnings()) {
            for (int lines : new int[] {10, 5, 0}) {
                for (int depth = 1; depth <= 15; depth++) {
                    failureOf(send(only, "x".repeat(depth)));
                }
                assertThat(warnings.take()).hasSize(lines);
                run(60_000);
            }
        }
    }

    private static void throwAtDepth(int depth) {
        if (depth > 0) {
            throwAtDepth(depth - 1);
        }
        throw new IllegalStateException();
    }
}
