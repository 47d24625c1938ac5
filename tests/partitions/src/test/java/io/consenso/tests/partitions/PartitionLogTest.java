// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.autopilot.AutopilotOptions;
import io.consenso.tests.runtime.fixture.OperatorLog;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator reads in the log of partitions. */
class PartitionLogTest extends PartitionedTest {
    private final OperatorLog log = new OperatorLog();

    @AfterEach
    void closeLog() {
        log.close();
    }

    @Test
    @Tag("slow")
    void ordinaryEvents() throws IOException {
        prepare(6);
        cluster.autopilots = AutopilotOptions.defaults();
        cluster.want(1, 2, 3);
        for (int node = 1; node <= 3; node++) {
            cluster.run(40_000);
            cluster.boot(node);
        }
        settle();
        log.approve("partitions-first-start");

        for (int node = 1; node <= 3; node++) {
            cluster.await(cluster.stop(node));
            cluster.run(40_000);
            cluster.boot(node);
            settle();
        }
        log.approve("partitions-rolling-restart");

        cluster.crash(3);
        cluster.run(4_000);
        assertThat(log.approve("partitions-fail-over"))
                .hasSize(2)
                .allMatch(line -> line.contains("leaders") && !line.contains("n3") && !line.contains("no leader"));
        cluster.run(30_000);

        cluster.wipe(3);
        cluster.boot(3);
        settle();
        log.approve("partitions-disk-replacement");
    }

    private void settle() {
        cluster.awaitSettled();
        cluster.run(5_000);
    }
}
