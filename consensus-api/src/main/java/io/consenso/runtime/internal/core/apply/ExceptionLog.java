// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.ConsensusException;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.node.Backoff;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.slf4j.Logger;

/**
 * Logs the unexpected exceptions of commands, because callers get no stack. Each kind is logged once an hour, so frequent
 * kinds do not use up the lines that a new one needs. Apply lane only.
 */
final class ExceptionLog {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.apply.MachineCalls");
    private static final long REPEAT_NANOS = Duration.ofHours(1).toNanos();
    private static final int LINES_PER_MINUTE_MAX = 10;
    private static final int CAUSES_MAX = 8;

    private final ReplicaContext context;
    private final Backoff minute = Backoff.every(Duration.ofMinutes(1));

    /**
     * The time at which each kind of exception was logged, by the hash from {@link #kindOf}. An entry is removed after an
     * hour, and at most {@link #LINES_PER_MINUTE_MAX} are added in a minute. So the map has at most about 600 entries.
     */
    private final Map<Long, Long> loggedAtNanos = new LinkedHashMap<>();

    private int lines;

    ExceptionLog(ReplicaContext context) {
        this.context = context;
    }

    /** @param index the entry, or 0 if the leader is still preparing it */
    void add(Exception thrown, long index) {
        if (thrown instanceof ConsensusException.Rejected || !LOG.isWarnEnabled()) {
            return;
        }
        long now = context.host().nanoTime();
        if (minute.tryNow(now)) {
            lines = 0;
            loggedAtNanos.values().removeIf(at -> now - at >= REPEAT_NANOS);
        }
        if (lines < LINES_PER_MINUTE_MAX && loggedAtNanos.putIfAbsent(kindOf(thrown), now) == null) {
            lines++;
            LOG.warn(
                    "{}: the state machine threw {}; for an hour, this kind of exception is reported only to callers",
                    context.name(),
                    index == 0 ? "while the leader prepared an entry" : "at entry " + index,
                    thrown);
        }
    }

    /** Hashes the classes and the application's part of the stacks. Messages often differ with each command. */
    private static long kindOf(Exception thrown) {
        long hash = 0;
        Throwable cause = thrown;
        for (int depth = 0; cause != null && depth < CAUSES_MAX; depth++, cause = cause.getCause()) {
            hash = 31 * hash + cause.getClass().hashCode();
            for (StackTraceElement frame : cause.getStackTrace()) {
                if (frame.getClassName().startsWith(ExceptionLog.class.getPackageName())) {
                    break;
                }
                hash = 1_000_003 * hash + frame.hashCode();
            }
        }
        return hash;
    }
}
