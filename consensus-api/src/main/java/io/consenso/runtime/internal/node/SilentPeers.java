// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.PeerId;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Notices that a peer does not answer. It watches only peers that have several addresses while the transport tries one.
 * It counts seconds with a sent frame, so the silence of sleeping groups does not count. Thread-safe.
 */
final class SilentPeers {
    private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int STEPS_MAX = 3;

    private final Map<PeerId, Silence> watched = new ConcurrentHashMap<>();

    /** The seconds in which a frame was sent since the last answer, and when the last of them began. */
    private record Silence(int steps, long sinceNanos) {
        static final Silence NONE = new Silence(0, 0);

        Silence sent(long nowNanos) {
            return steps > 0 && nowNanos - sinceNanos < STEP_NANOS ? this : new Silence(steps + 1, nowNanos);
        }
    }

    void watch(PeerId peer, boolean isWatched) {
        if (isWatched) {
            watched.putIfAbsent(peer, Silence.NONE);
        } else {
            watched.remove(peer);
        }
    }

    void heard(PeerId peer) {
        if (!watched.isEmpty()) {
            watched.replace(peer, Silence.NONE);
        }
    }

    /** Counts a frame to the peer. Returns true, and begins to count again, if the peer has been silent for too long. */
    boolean isSilentAfterSending(PeerId peer, Host host) {
        if (watched.isEmpty()) {
            return false;
        }
        Silence silence = watched.computeIfPresent(peer, (_, before) -> before.sent(host.nanoTime()));
        return silence != null && silence.steps() > STEPS_MAX && watched.replace(peer, silence, Silence.NONE);
    }
}
