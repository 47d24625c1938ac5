// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.raft.Raft;
import io.consenso.spi.Storage;
import io.consenso.testkit.faults.FaultKind;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.TrialReport;
import io.consenso.testkit.trial.Workload;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs whole replicas with the RocksDB storage on virtual time. The storage is opened again after each end of a
 * process.
 */
class RocksTrialTest {
    private static final Set<FaultKind> DISK = Arrays.stream(FaultKind.values())
            .filter(kind -> kind.part() == FaultKind.Part.DISK)
            .collect(Collectors.toSet());

    @TempDir
    Path temporary;

    /** Each run has its own nodes. */
    private final Map<SimulatedNode, Path> directories = new HashMap<>();

    private int opened;

    @Test
    @Tag("process")
    void survivesEveryFaultOfProcessesAndNetwork() {
        TrialReport report = trial().run(3);
        assertThat(report.acknowledged()).isPositive();
        assertThat(opened).as("starts of a process").isGreaterThan(15);
    }

    /** With this seed, a snapshot has hundreds of pieces, which is too many for a quick fetch over a lossy link. */
    @Test
    @Tag("process")
    void theTrialSeesTheSizeOfTheSnapshots() {
        assertThat(trial().runOnce(133_050_452).acknowledged()).isPositive();
    }

    private Trial<RegisterMachine> trial() {
        return Trial.of(Raft.engine(), RegisterMachine::new)
                .workload(Workload.registers(6))
                .faults(options -> options.withoutKinds(DISK))
                .storage((node, _) -> open(node));
    }

    private Storage open(SimulatedNode node) {
        opened++;
        return new SimulatedRocks(
                node, directories.computeIfAbsent(node, fresh -> temporary.resolve(opened + "-" + fresh.peer())));
    }
}
