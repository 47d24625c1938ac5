// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.Grant;
import java.nio.file.Path;
import java.time.Duration;

/** Checks the samples of {@code examples/lock-service}: each new token of its lock is above all old ones. */
final class LockServiceCheck {
    private LockServiceCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        long first;
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new CoordinationMachine());
            first = takeTurn(nodes, expected.text("groups"));
            assertThat(first).as("the first new token").isGreaterThan(expected.number("last token"));
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(_ -> new CoordinationMachine());
            assertThat(takeTurn(nodes, expected.text("groups")))
                    .as("the token after a restart")
                    .isGreaterThan(first);
        }
    }

    private static long takeTurn(SampleNodes nodes, String group) throws Exception {
        try (Coordination client = CoordinationCheck.client(nodes, "a", group, Duration.ofSeconds(2))) {
            Grant grant = Waiting.get(client.lock("file").acquire(Waiting.LIMIT));
            SampleNodes.requireNewestLibrary(nodes.replica("a", group));
            Waiting.get(client.closeAsync());
            return grant.token();
        }
    }
}
