// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.internal.disk.ReservedRows;
import io.consenso.runtime.internal.core.SlowDiskHost;
import io.consenso.runtime.internal.core.apply.StateRestore;
import io.consenso.runtime.internal.files.LiveDirectory;
import io.consenso.spi.Host;
import java.time.Duration;

/**
 * Gives a state in files the time to flush in the background before it is captured, because commands wait during the capture.
 * Apply lane only.
 */
final class CapturePreparation {
    private static final long ROUND_NANOS = Duration.ofMillis(250).toNanos();

    /** Under a heavy load, some flush may always be running. And the log grows until the snapshot is taken. */
    private static final int ROUNDS_MAX = 6;

    private final Host host;
    private final StateRestore apply;
    private final LiveDirectory live;
    private final Runnable onRoundEnd;
    private int rounds;
    private long roundEndNanos;

    CapturePreparation(Host host, StateRestore apply, LiveDirectory live, Runnable onRoundEnd) {
        this.host = host;
        this.apply = apply;
        this.live = live;
        this.onRoundEnd = onRoundEnd;
    }

    /** Returns whether the capture should begin now. Otherwise a round is running, or this call has begun one. */
    boolean isDone() {
        long now = host.nanoTime();
        if (rounds > 0 && now < roundEndNanos) {
            return false;
        } else if (rounds > 0 && (rounds == ROUNDS_MAX || !isFlushing())) {
            return true;
        }
        // A further round also flushes what the commands have written during the last one.
        if (!live.prepareCapture(apply.version()) && rounds == 0) {
            return true;
        }
        rounds++;
        roundEndNanos = now + ROUND_NANOS;
        apply.lane().after(ROUND_NANOS, onRoundEnd);
        return false;
    }

    /** A {@link SlowDiskHost} is simulated, and must not depend on the real disk, or a seed would not repeat. */
    private boolean isFlushing() {
        return !(host instanceof SlowDiskHost)
                && apply.replication()
                        .state()
                        .feature(ReservedRows.class)
                        .filter(ReservedRows::isFlushing)
                        .isPresent();
    }

    /** Lets the next capture prepare anew. */
    void reset() {
        rounds = 0;
    }
}
