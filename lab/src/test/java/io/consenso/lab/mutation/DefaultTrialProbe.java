// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.mutation;

import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.raft.TestedRaft;
import io.consenso.testkit.engine.TestedEngine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.trial.Trial;
import io.consenso.testkit.trial.Workload;

/** Runs one trial as an application would: with the default settings, and without the invariants of the protocol. */
class DefaultTrialProbe extends SeedProbe {
    @Override
    final <M> void run(TestedEngine<M> engine, long seed) {
        Trial.of(factory(engine instanceof TestedRaft), RegisterMachine::new)
                .workload(Workload.registers(6))
                .runOnce(seed);
    }

    EngineFactory<?> factory(boolean isRaft) {
        return isRaft ? Raft.engine() : Paxos.engine();
    }

    /** Turns on lease reads. */
    static final class WithLeases extends DefaultTrialProbe {
        /** Each clock of a trial drifts by up to 5 %. */
        private static final double DRIFT = 0.11;

        @Override
        EngineFactory<?> factory(boolean isRaft) {
            return isRaft
                    ? Raft.engine(RaftOptions.builder().leaseReads(DRIFT).build())
                    : Paxos.engine(PaxosOptions.builder().leaseReads(DRIFT).build());
        }
    }
}
