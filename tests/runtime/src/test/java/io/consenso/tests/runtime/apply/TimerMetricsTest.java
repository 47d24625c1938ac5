// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.apply;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.internal.metrics.ReplicaFigures;
import org.junit.jupiter.api.Test;

class TimerMetricsTest extends NotesTest {
    private void assertAllHave(double timers, double failures) {
        for (PeerId peer : cluster.peers()) {
            ReplicaFigures figures = ReplicaFigures.of(replica(peer));
            assertThat(figures.read(Metric.TIMERS)).as("timers of %s", peer).isEqualTo(timers);
            assertThat(figures.read(Metric.TIMER_FAILURES))
                    .as("failures of %s", peer)
                    .isEqualTo(failures);
        }
    }

    @Test
    void eachReplicaCountsItsTimersAndThoseThatThrew() {
        PeerId leader = start(3, 1);
        assertAllHave(0, 0);
        execute(leader, "in 9000 a note replaced");
        execute(leader, "in 1000 a fail note a");
        execute(leader, "lease 1000 b in no number");
        execute(leader, "in 1000 c note c");
        execute(leader, "lease 60000 d note d");
        assertThatThrownBy(() -> execute(leader, "fail in 1000 e note e")).hasMessage("as asked");
        run(500);
        assertAllHave(4, 0);
        run(1_000);
        assertAllHave(1, 2);
        execute(leader, "cancel d");
        run(500);
        assertAllHave(0, 2);
    }

    @Test
    void theTimersOfASnapshotCountAfterARestart() {
        PeerId sole = start(1, 1);
        execute(sole, "in 60000 a note a");
        execute(sole, "lease 60000 b note b");
        checkpoint(sole);
        cluster.crash(sole);
        cluster.restart(sole);
        run(100);
        assertAllHave(2, 0);
    }
}
