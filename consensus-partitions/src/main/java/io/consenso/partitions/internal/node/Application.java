// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.ReplicatedState;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.ReplicaListener;
import java.io.IOException;
import java.util.Optional;

/** The code of the application that a replica of a partition runs. */
public record Application(
        EngineFactory<?> engine, Factory<ReplicatedState> machines, Optional<Factory<ReplicaListener>> listeners) {
    /** Creates a part of a replica. */
    public interface Factory<T> {
        T create(int partition) throws IOException;
    }
}
