// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.Version;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Format;
import java.time.Duration;

/**
 * Decides when a witness asks a peer for the id of the group, because it receives no entry that contains the id. It asks
 * only in answer to the peer's frames, so a sleeping group stays silent. Loop lane only.
 */
final class GroupIdInquiry {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(50).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(8).toNanos();

    private final ReplicaContext context;
    private long askedAtNanos;
    private long pauseNanos;

    GroupIdInquiry(ReplicaContext context) {
        this.context = context;
    }

    /** Returns whether to ask a peer that supports this version now. */
    boolean isDue(Version peer) {
        if (context.identity().groupId() != 0
                || !Format.IDENTITY.isPartOf(context.version().common(peer))) {
            return false;
        }
        long now = context.host().nanoTime();
        if (pauseNanos > 0 && now - askedAtNanos < pauseNanos) {
            return false;
        }
        askedAtNanos = now;
        pauseNanos = Math.min(PAUSE_NANOS_MAX, Math.max(PAUSE_NANOS_MIN, 2 * pauseNanos));
        return true;
    }
}
