// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.lab.dependability;

import io.consenso.testkit.faults.FaultKind;
import java.util.Locale;

/** The classes of faults by Cristian (1991) and Avizienis et al. (2004). */
enum FaultClass {
    /** The component stops and loses its memory. */
    CRASH,
    /** The component omits a step: a message is not sent or not received, without an error. */
    OMISSION,
    /** The component does the right thing too late or too early. */
    TIMING,
    /** The component gives a wrong answer, repeats it, or changes the order. The receiver can detect this. */
    RESPONSE;

    /** Returns the class of a fault that the simulator can inject. */
    static FaultClass of(FaultKind kind) {
        return switch (kind) {
            case CRASH, KILL, STOP, CRASH_IN_TASK, RESTART_LOOP, LATE_START, BLACKOUT, LOST_DISK, WIPED_DISK -> CRASH;
            case ISOLATE,
                    PARTITION,
                    ONE_WAY,
                    CUT,
                    FLAPPING,
                    BRIDGE,
                    CHAIN,
                    STAR,
                    QUORUM_LOSS,
                    RESET,
                    LOSS,
                    OVERFLOW,
                    FRAME_DROP -> OMISSION;
            case PAUSE,
                    SLOW_NODE,
                    SLOW_APPLY,
                    SLOW_SNAPSHOT,
                    SLOW_RESTORE,
                    CLOG,
                    SWIZZLE,
                    SLOW_LINK,
                    NARROW_LINK,
                    DELAY,
                    HEAVY_TAIL,
                    DRIFT,
                    CLOCK_JUMP,
                    CLOCK_SKEW,
                    CLOCK_STOP,
                    DISK_STALL,
                    SLOW_DISK -> TIMING;
            case DUPLICATION,
                    REPLAY,
                    CORRUPTION,
                    REORDERING,
                    FAILED_WRITE,
                    FAILED_SYNC,
                    FULL_DISK,
                    LOW_SPACE,
                    ROT_FETCH,
                    ROT_ENTRY,
                    ROT_VOTE,
                    ROT_SNAPSHOT,
                    CHANGED_OPTIONS,
                    OLDER_BUILD,
                    TRANSFER,
                    LEAVE,
                    OTHER_VOTERS,
                    OTHER_SETTINGS -> RESPONSE;
        };
    }

    /** Returns the name in lower case. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
