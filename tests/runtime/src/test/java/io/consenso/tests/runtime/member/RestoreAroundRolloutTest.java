// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Restores;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An idle group gets version 2. */
class RestoreAroundRolloutTest extends ReplicaTest {
    private final MemoryArchiveStore archive = new MemoryArchiveStore();
    private PeerId only;
    private Instant before;
    private Instant after;

    @BeforeEach
    void rollOut() {
        options.archive(archive);
        only = start(1);
        propose(only, "a");
        run(60_000);
        before = Instant.ofEpochMilli(node(only).host().wallMillis());
        run(60_000);
        cluster.crash(only);
        cluster.options(options.version(2).build());
        restart(only);
        runUntil(() -> cluster.status(only).version().application() == 2);
        after = Instant.ofEpochMilli(node(only).host().wallMillis());
        run(120_000);
    }

    private void restoreWithFormerBuild(Object until) {
        options.version(1).archive(new MemoryArchiveStore());
        prepare(1, 2);
        Restores.prepare(cluster, archive, until);
        cluster.start();
        run(5_000);
    }

    @Test
    void theFormerBuildRestoresATimeBeforeTheRollout() {
        restoreWithFormerBuild(before);
        assertThat(propose(only, "b")).isEqualTo(2);
    }

    @Test
    void aTimeAfterTheRolloutHasTheNewVersion() {
        restoreWithFormerBuild(after);
        assertThat(cluster.halted().get(only)).hasMessageContaining("version 2 of the application");
        String problem = replica(only).health().problem().orElseThrow();
        restoreWithFormerBuild(problem.replaceAll(".*--until (\\d+).*", "$1"));
        assertThat(propose(only, "b")).isEqualTo(2);
    }
}
