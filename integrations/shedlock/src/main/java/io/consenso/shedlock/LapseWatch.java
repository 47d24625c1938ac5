// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.shedlock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.spi.Host;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Warns when the time of a lock has passed without a confirmed extension. It has a lane of its own, because a decorator of
 * the group can block that of the {@link Extensions}. Thread-safe.
 */
final class LapseWatch {
    private static final Logger LOG = ForeignText.logger(ConsensoLockProvider.class);

    /** About 70 years. A longer delay could overflow. */
    private static final long DELAY_NANOS_MAX = Long.MAX_VALUE / 4;

    private final Host host;
    private final Host.Lane lane;
    private final String name;
    private volatile @Nullable Thread sender;

    // Lane only.
    private boolean hasLapsed;
    private long confirmedNumber = -1;

    LapseWatch(Host host, String name) {
        this.host = host;
        this.name = name;
        lane = host.lane("shedlock-watch");
    }

    /** Notes the thread that is inside {@code propose}, or null if none is. */
    void sending(@Nullable Thread thread) {
        sender = thread;
    }

    /** Notes that the group has granted the command with this number, which was sent at this time. */
    void confirmed(long number, long sentNanos, long atMostMillis) {
        lane.execute(() -> {
            long leftNanos = MILLISECONDS.toNanos(atMostMillis) - (host.nanoTime() - sentNanos);
            if (number > confirmedNumber) {
                confirmedNumber = number;
                lane.after(Math.max(0, Math.min(leftNanos, DELAY_NANOS_MAX)), () -> check(number));
                if (hasLapsed && leftNanos > 0) {
                    hasLapsed = false;
                    LOG.info("An extension of the lock {} is confirmed again", ForeignText.quoted(name));
                }
            }
        });
    }

    private void check(long number) {
        if (number != confirmedNumber || hasLapsed) {
            return;
        }
        hasLapsed = true;
        Thread blocked = sender;
        if (blocked == null) {
            LOG.warn(
                    "No extension of the lock {} was confirmed within lockAtMostFor, so the job may run twice",
                    ForeignText.quoted(name));
            return;
        }
        Throwable where =
                UserData.stack("the stack of the call, on thread " + blocked.getName(), blocked.getStackTrace());
        LOG.warn(
                "The lock {} was not extended within lockAtMostFor, so the job may run twice. The GroupCalls of the"
                        + " provider must not block in propose; give it the Replica or Client itself",
                ForeignText.quoted(name),
                where);
    }

    void close() {
        lane.close();
    }
}
