// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.runtime.Replica;
import io.consenso.shedlock.ConsensoLockProvider;
import io.consenso.shedlock.ShedLockMachine;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import net.javacrumbs.shedlock.core.LockConfiguration;

/** Checks the samples of a {@link ShedLockMachine}: each lock keeps its end, and nobody else gets it. */
final class ShedLockCheck {
    private ShedLockCheck() {}

    static void check(Path sample, Expected expected) throws Exception {
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.startAndCheck(_ -> new ShedLockMachine());
            Replica replica = nodes.replica("a", expected.text("groups"));
            checkLocks(replica, expected);
            assertThat(acquires(replica, "today")).as("a new lock is granted").isTrue();
            SampleNodes.requireNewestLibrary(replica);
            Waiting.get(replica.checkpoint());
        }
        try (SampleNodes nodes = new SampleNodes(sample, expected)) {
            nodes.start(_ -> new ShedLockMachine());
            Replica replica = nodes.replica("a", expected.text("groups"));
            checkLocks(replica, expected);
            assertThat(acquires(replica, "today"))
                    .as("the new lock is granted twice")
                    .isFalse();
        }
    }

    private static void checkLocks(Replica replica, Expected expected) throws Exception {
        assertThat(expected.below("until/")).isNotEmpty();
        for (Map.Entry<String, String> lock : expected.below("until/").entrySet()) {
            assertThat(Waiting.get(replica.query(Bytes.ofUtf8(lock.getKey()))).toLong())
                    .as("the end of the lock %s", lock.getKey())
                    .hasToString(lock.getValue());
            assertThat(acquires(replica, lock.getKey()))
                    .as("the lock %s is granted twice", lock.getKey())
                    .isFalse();
        }
    }

    private static boolean acquires(Replica replica, String name) {
        return new ConsensoLockProvider(replica)
                .lock(new LockConfiguration(Instant.now(), name, Duration.ofHours(1), Duration.ZERO))
                .isPresent();
    }
}
