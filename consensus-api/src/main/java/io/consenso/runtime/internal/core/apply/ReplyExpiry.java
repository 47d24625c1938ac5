// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.runtime.internal.core.request.ReplyMemory;
import io.consenso.runtime.internal.core.request.Sessions;
import io.consenso.spi.Host;
import java.util.concurrent.TimeUnit;

/**
 * Frees the stored replies of an idle group for the other groups. That needs a timer, because the log time of an idle
 * group does not advance. Apply lane only.
 */
final class ReplyExpiry {
    private final Host.Lane lane;
    private final ReplyMemory memory;
    private final Sessions sessions;
    private boolean isArmed;

    ReplyExpiry(Host.Lane lane, ReplyMemory memory, Sessions sessions) {
        this.lane = lane;
        this.memory = memory;
        this.sessions = sessions;
    }

    /** Starts the timer if the replies are large, unless it is running. */
    void arm() {
        if (isArmed || !memory.isLarge()) {
            return;
        }
        isArmed = true;
        long attempts = memory.attempts();
        lane.after(TimeUnit.MILLISECONDS.toNanos(Sessions.REPLY_MILLIS_MAX), () -> {
            isArmed = false;
            if (memory.attempts() == attempts) {
                sessions.forgetReplies();
            }
            arm();
        });
    }
}
