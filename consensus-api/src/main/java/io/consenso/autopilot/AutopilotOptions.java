// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import java.time.Duration;

/**
 * The settings of an {@link Autopilot}.
 *
 * @param interval how often it reads the wanted members and asks each process for its state. It acts on a list that has
 *     stayed the same for four intervals, and on answers to the questions of the last six. While nothing changes, one
 *     question to a process serves all groups. An expected wait is logged as a warning after 240 intervals
 * @param mayFound whether empty processes may found a group. Without this, a group whose disks are all lost waits for a
 *     restore instead of beginning empty
 * @param leaveTimeout how long {@link Autopilot#close} waits for the removal of a member that is not wanted any more. It
 *     should be 40 intervals
 */
public record AutopilotOptions(Duration interval, boolean mayFound, Duration leaveTimeout) {
    private static final Duration LONGEST = Duration.ofDays(1);

    /** Throws {@link IllegalArgumentException} if a time is out of range. */
    public AutopilotOptions {
        if (interval.compareTo(Duration.ofMillis(1)) < 0 || interval.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("interval must be between 1 ms and one day, is " + interval);
        }
        if (leaveTimeout.isNegative() || leaveTimeout.compareTo(LONGEST) > 0) {
            throw new IllegalArgumentException("leaveTimeout must be between 0 and one day, is " + leaveTimeout);
        }
    }

    /** Returns an interval of 500 ms, the permission to found, and 20 s to leave. */
    public static AutopilotOptions defaults() {
        return new AutopilotOptions(Duration.ofMillis(500), true, Duration.ofSeconds(20));
    }

    /** Returns a copy with this interval. */
    public AutopilotOptions withInterval(Duration every) {
        return new AutopilotOptions(every, mayFound, leaveTimeout);
    }

    /** Returns a copy with or without the permission to found a group. */
    public AutopilotOptions withMayFound(boolean isAllowed) {
        return new AutopilotOptions(interval, isAllowed, leaveTimeout);
    }

    /** Returns a copy with this time to leave. */
    public AutopilotOptions withLeaveTimeout(Duration timeout) {
        return new AutopilotOptions(interval, mayFound, timeout);
    }

    /** How long a state must last before the autopilot acts on it. */
    long settleNanos() {
        return 4 * interval.toNanos();
    }

    /** How long an answer counts, from its question on. */
    long freshNanos() {
        return 6 * interval.toNanos();
    }

    /** How long the source may hang, and how long a process may be silent while it is being added. */
    long graceNanos() {
        return 30 * interval.toNanos();
    }
}
