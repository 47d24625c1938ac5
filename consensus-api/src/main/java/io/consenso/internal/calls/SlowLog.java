// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.ForeignText;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import org.slf4j.Logger;

/** Logs slow requests of one kind at a bounded rate, with the time of each stage. Groups share it. Thread-safe. */
public final class SlowLog {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.SlowRequests");
    private static final long SLOW_NANOS = Duration.ofMillis(500).toNanos();
    private static final long DEBUG_NANOS = Duration.ofMillis(50).toNanos();
    private static final long PAUSE_NANOS = Duration.ofSeconds(10).toNanos();

    private long quietUntilNanos = Long.MIN_VALUE;
    private long loggedNanos;
    private boolean wasWarning;

    /** Returns whether the caller must {@link #log} a request. In a pause, only a much slower one passes. */
    public boolean admits(long beganNanos, long nowNanos) {
        long nanos = nowNanos - beganNanos;
        boolean isWarning = nanos >= SLOW_NANOS;
        if (nanos < DEBUG_NANOS || !(isWarning || LOG.isDebugEnabled())) {
            return false;
        }
        synchronized (this) {
            if (nowNanos < quietUntilNanos && nanos < 2 * loggedNanos && (wasWarning || !isWarning)) {
                return false;
            }
            quietUntilNanos = nowNanos + PAUSE_NANOS;
            loggedNanos = nanos;
            wasWarning = isWarning;
            return true;
        }
    }

    /** Logs a request, given when it began and when each stage ended. */
    public void log(String request, List<String> stages, long... nanos) {
        long total = nanos[stages.size()] - nanos[0];
        StringJoiner line = new StringJoiner(", ", request + " took " + total / 1_000_000 + " ms: ", "");
        for (int i = 0; i < stages.size(); i++) {
            line.add((nanos[i + 1] - nanos[i]) / 1_000_000 + " ms " + stages.get(i));
        }
        if (total >= SLOW_NANOS) {
            LOG.warn("{}", line.toString());
        } else {
            LOG.debug("{}", line.toString());
        }
    }
}
