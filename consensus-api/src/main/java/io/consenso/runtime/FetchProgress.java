// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Internal;
import io.consenso.internal.metrics.ReplicaFigures;

/**
 * How far a replica is with a snapshot from a peer. The partitions tell a slow move from a stuck one by it.
 *
 * @param bytes how much has arrived
 * @param isRestoring whether it is complete, and the state machine has not restored it yet
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public record FetchProgress(long bytes, boolean isRestoring) {
    public static FetchProgress of(Replica replica) {
        ReplicaFigures figures = ReplicaFigures.of(replica);
        return new FetchProgress(figures.fetchedBytes(), figures.isRestoring());
    }
}
