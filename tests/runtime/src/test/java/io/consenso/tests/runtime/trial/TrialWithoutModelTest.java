// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.raft.Raft;
import io.consenso.testkit.faults.FaultSchedule;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests {@link Trial#withoutModel}. */
class TrialWithoutModelTest {
    @Test
    @Tag("long")
    void repliesAreNotComparedWithAModel() {
        Trial<RegisterMachine> trial = Trial.of(Raft.engine(), RegisterMachine::new)
                .workload(Workload.registers(2))
                .schedule(FaultSchedule.NONE)
                .faultyFor(Duration.ofMillis(100))
                .model(() -> {
                    throw new AssertionError("the model was asked");
                });
        assertThatThrownBy(() -> trial.run(1)).hasMessageContaining("the model was asked");
        assertThat(trial.withoutModel().run(1).runs()).isEqualTo(1);
    }
}
