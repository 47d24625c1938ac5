// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts.internal;

import java.time.Duration;

/** Checks the settings that all engines have. Each method throws {@link IllegalArgumentException} for a bad value. */
public final class OptionChecks {
    private OptionChecks() {}

    /** Checks that a follower can miss a heartbeat without starting an election. */
    public static void requireTimeouts(Duration electionTimeout, Duration heartbeatInterval) {
        requirePositive("electionTimeout", electionTimeout.toNanos());
        requirePositive("heartbeatInterval", heartbeatInterval.toNanos());
        if (heartbeatInterval.multipliedBy(2).compareTo(electionTimeout) > 0) {
            throw new IllegalArgumentException("heartbeatInterval must be at most half of electionTimeout, is "
                    + heartbeatInterval + " of " + electionTimeout);
        }
    }

    /** Checks that the setting with this name is above 0. */
    public static void requirePositive(String name, long value) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive, is " + value);
        }
    }
}
