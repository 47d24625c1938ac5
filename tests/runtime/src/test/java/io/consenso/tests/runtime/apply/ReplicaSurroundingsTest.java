// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what the state machine finds on its thread. {@code ApplicationCallsTest} does so with real threads. */
class ReplicaSurroundingsTest extends ReplicaTest {
    @Test
    void aCommandLeavesNothingBehindForTheNextOneOfItsEntry() {
        start(3, 1);
        PeerId leader = cluster.awaitLeader(SOON);
        ClassLoader left = new ClassLoader() {};
        List<Boolean> isSpoiled = new ArrayList<>();
        hooks(leader).apply = _ -> {
            Thread thread = Thread.currentThread();
            isSpoiled.add(thread.isInterrupted() || left.equals(thread.getContextClassLoader()));
            thread.interrupt();
            thread.setContextClassLoader(left);
        };

        for (int i = 0; i < 9; i++) {
            var _ = send(leader, "c");
        }
        propose(leader, "last");

        assertThat(isSpoiled).hasSize(10).containsOnly(false);
    }
}
