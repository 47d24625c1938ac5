// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class AutopilotSnapshotTest extends PilotedTest {
    @Test
    void theReplicasTakeTheirSnapshotsAtDifferentEntries() {
        options.snapshotEvery(30, Long.MAX_VALUE / 4, Duration.ofHours(1));
        formed(3, 1, 2, 3);
        for (int i = 0; i < 70; i++) {
            propose(leader(), "more" + i);
        }
        run(1_000);
        assertThat(cluster.peers())
                .map(peer -> cluster.status(peer).snapshotIndex())
                .doesNotContain(0L)
                .doesNotHaveDuplicates();
    }
}
