// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@SuppressWarnings("try") // a connection works until it is closed
class BenchClusterTest {
    /** All threads of a replica may be daemon threads. They do not keep its process running. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"consenso-raft", "consenso-paxos"})
    void replicasRunUntilTheyAreStopped(String system, @TempDir Path directory) throws Exception {
        Load load = Load.closedLoop(16, 128, false);
        try (BenchCluster cluster = new BenchCluster(Systems.create(system), system, directory)) {
            cluster.start();
            try (BenchConnection _ = cluster.connect(cluster.leader(), load)) {
                assertThat(load.measure(1).perSecond()).isPositive();
            }
            for (int member = 0; member < BenchGroup.SIZE; member++) {
                assertThat(cluster.node(member).isRunning()).isTrue();
            }
            cluster.stopOrKill();
        }
    }
}
