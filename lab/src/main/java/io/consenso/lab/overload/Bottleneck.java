// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.overload;

import io.consenso.lab.overload.Testbed.Speeds;
import java.time.Duration;

/** What limits the throughput of a group. */
enum Bottleneck {
    APPLY,
    LINK,
    DISK;

    /** Returns the speeds at which a group can complete so many commands of this size per second. */
    Speeds speeds(int roundTripMillis, int capacity, long commandBytes) {
        return new Speeds(
                Duration.ofMillis(roundTripMillis),
                this == LINK ? capacity * commandBytes : 125_000_000,
                this == DISK ? capacity * commandBytes : Speeds.UNLIMITED,
                this == APPLY ? Duration.ofSeconds(1).dividedBy(capacity) : Duration.ZERO);
    }
}
