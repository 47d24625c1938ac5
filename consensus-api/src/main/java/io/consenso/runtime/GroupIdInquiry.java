// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Version;
import java.time.Duration;

/**
 * Decides when a witness asks a peer for the id of the group, because it receives no entry that contains the id. It asks
 * only in answer to the peer's frames, so a sleeping group stays silent. Loop lane only.
 */
final class GroupIdInquiry {
    private static final long PAUSE_NANOS_MIN = Duration.ofMillis(50).toNanos();
    private static final long PAUSE_NANOS_MAX = Duration.ofSeconds(8).toNanos();

    private final Replica.Parts parts;
    private long askedAtNanos;
    private long pauseNanos;

    GroupIdInquiry(Replica.Parts parts) {
        this.parts = parts;
    }

    /** Returns whether to ask a peer that supports this version now. */
    boolean isDue(Version peer) {
        if (parts.identity().groupId() != 0
                || !Format.IDENTITY.isPartOf(parts.version().common(peer))) {
            return false;
        }
        long now = parts.host().nanoTime();
        if (pauseNanos > 0 && now - askedAtNanos < pauseNanos) {
            return false;
        }
        askedAtNanos = now;
        pauseNanos = Math.min(PAUSE_NANOS_MAX, Math.max(PAUSE_NANOS_MIN, 2 * pauseNanos));
        return true;
    }
}
