// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import io.consenso.Bytes;
import io.consenso.StateMachine;
import io.consenso.testkit.StateMachineContract;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;

@Tag("process")
class ShedLockMachineContractTest extends StateMachineContract {
    @Override
    protected StateMachine stateMachine() {
        return new ShedLockMachine();
    }

    @Override
    protected Bytes command(RandomGenerator random) {
        return RandomCommands.command(random, RandomCommands.name(random));
    }

    @Override
    protected Bytes query(RandomGenerator random) {
        return Bytes.ofUtf8(RandomCommands.name(random));
    }

    @Override
    protected boolean hasCanonicalSnapshot() {
        return true;
    }
}
