// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.bootstrap;

import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.time.Duration;

/**
 * Decides when a witness asks a peer for the id of the group, because it receives no entry that contains the id. It asks
 * only in answer to the peer's frames, so a sleeping group stays silent. Loop lane only.
 */
final class GroupIdInquiry {
    private final ReplicaContext context;
    private final Backoff backoff = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(8));

    GroupIdInquiry(ReplicaContext context) {
        this.context = context;
    }

    /** Returns whether to ask now. */
    boolean isDue() {
        return context.identity().groupId() == 0
                && backoff.tryNow(context.host().nanoTime());
    }
}
