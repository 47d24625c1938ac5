// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ReplicatedState;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaListener;
import java.io.IOException;
import java.util.Optional;
import java.util.function.IntFunction;

/** The code of the application that a replica of a partition runs. */
public record Application(
        EngineFactory<?> engine, Machines machines, Optional<IntFunction<ReplicaListener>> listeners) {
    /** Creates the state machine of a partition. */
    public interface Machines {
        ReplicatedState create(int partition) throws IOException;
    }
}
