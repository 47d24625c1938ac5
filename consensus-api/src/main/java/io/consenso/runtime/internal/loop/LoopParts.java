// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.runtime.internal.apply.ApplyLane;
import io.consenso.runtime.internal.log.FrameSender;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.ReplicaLog;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.request.LocalRequests;
import io.consenso.runtime.internal.snapshot.Snapshots;

/**
 * The parts of a replica that its loop works with.
 *
 * @param <M> the engine's message type
 */
public record LoopParts<M>(
        ReplicaContext context,
        GroupSetup<M> setup,
        LoopLane lane,
        ReplicaLog log,
        LocalRequests requests,
        FrameSender frames,
        ApplyLane apply,
        Snapshots snapshots) {
    /** Returns the election timeout of the engine. */
    long timeoutNanos() {
        return setup.engine().electionTimeout().toNanos();
    }
}
