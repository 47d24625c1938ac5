// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.timer;

import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.spi.Host;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Reports the timers whose command throws, because no caller receives the exception. The first ten of a minute get a line
 * each, and one more line counts the rest. Apply lane only, except {@link #count}.
 */
public final class TimerFailures {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.time.TimerFailures");
    private static final long PERIOD_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int LINES_MAX = 10;

    private final ReplicaContext context;
    private final Host.Lane lane;
    private volatile long count;

    // Of the current period.
    private int lines;
    private long unlogged;
    private String last = "";

    TimerFailures(ReplicaContext context, Host.Lane lane) {
        this.context = context;
        this.lane = lane;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply lane writes
    void add(Timer timer, long index, Exception thrown, boolean isParked) {
        count++;
        if (lines == 0) {
            lane.after(PERIOD_NANOS, () -> {
                lines = 0;
                logRest();
            });
        }
        String name = ForeignText.quoted(timer.name());
        boolean showsName = context.host().showsUserData();
        UserData.log("{}: the timer {} threw at entry {}", context.name(), name, index);
        if (lines < LINES_MAX) {
            lines++;
            String result = isParked
                    ? "is parked, because its command or a row cannot be decoded. It fires again when a corrected build"
                            + " raises the version of the group"
                    : "is not repeated";
            String subject = showsName ? "the timer " + name : "a timer";
            LOG.warn("{}: {} threw at entry {}, and {}", context.name(), subject, index, result, thrown);
        } else {
            unlogged++;
            last = (showsName ? name + " " : "") + "at entry " + index + ", with "
                    + thrown.getClass().getName();
        }
    }

    void logRest() {
        if (unlogged > 0) {
            LOG.warn("{}: {} more timers threw; the last was {}", context.name(), unlogged, last);
            unlogged = 0;
        }
    }

    /** Returns how many timers have thrown since the start, also in a replay. */
    public long count() {
        return count;
    }
}
