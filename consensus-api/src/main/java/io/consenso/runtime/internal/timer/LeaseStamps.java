// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.runtime.proto.LeaseStamp;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Makes the stamps with which a leader advances the {@link LeaseClock}. Loop lane only. */
final class LeaseStamps {
    private final Timers timers;
    private final LeaseClock clock;
    private final RandomGenerator random;

    /** 0 before the first stamp. An epoch would not do, because a restored group repeats the epochs. */
    private long leadership;

    private long originNanos;

    LeaseStamps(Timers timers, LeaseClock clock, RandomGenerator random) {
        this.timers = timers;
        this.clock = clock;
        this.random = random;
    }

    /** Returns the stamp for an entry, or null if the group has no lease timers. */
    @Nullable
    LeaseStamp next() {
        if (!timers.hasLeases()) {
            return null;
        }
        if (leadership == 0) {
            leadership = random.nextLong() | 1;
            originNanos = clock.localNanos();
        }
        return LeaseStamp.newBuilder()
                .setLeadership(leadership)
                .setNanos(Math.max(0, clock.localNanos() - originNanos))
                .setConfirmedNanos(clock.nanos())
                .build();
    }

    /** Returns whether the leases stand still until a stamp of this leader is applied. */
    boolean isAwaited() {
        return timers.hasLeases() && (leadership == 0 || clock.leadership() != leadership);
    }

    void leaderChanged() {
        leadership = 0;
    }
}
