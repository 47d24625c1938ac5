// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;

/** Logs callbacks that block, without repeating itself. For one lane. */
public final class CallbackLog {
    /** For how long a callback may run before it is logged. */
    public static final long BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();

    /** How many callbacks may block at the same time, each on a lane of its own. */
    public static final int BLOCKED_MAX = 256;

    private static final String REMEDY = "move the work to an executor of your own";
    private static final long LIMIT_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int PLACES_MAX = 64;
    private static final int PLACE_FRAMES = 6;

    private final String name;
    private final Logger log;
    private final Set<Integer> places = new HashSet<>(0);
    private long logLimitAtNanos = Long.MIN_VALUE;

    public CallbackLog(String name, Logger log) {
        this.name = name;
        this.log = log;
    }

    /** Returns the cause and the remedy for a refusal. */
    public static String refusal(String name, int blocked) {
        return blocked + " callbacks of " + name + " block, so requests are refused; " + REMEDY;
    }

    /** Logs that no lane is left, at most once a minute. */
    public void limitReached(long nowNanos) {
        if (nowNanos >= logLimitAtNanos) {
            logLimitAtNanos = nowNanos + LIMIT_PAUSE_NANOS;
            log.error(
                    "{}: {} callbacks block, which is the limit. Further callbacks wait beyond their deadlines; {}",
                    name,
                    BLOCKED_MAX,
                    REMEDY);
        }
    }

    /** Logs the stack of the callback that this thread runs, once for each place in the code. */
    public void blocked(Thread thread) {
        if (!log.isWarnEnabled()) {
            return;
        }
        StackTraceElement[] stack = thread.getStackTrace();
        if (places.size() == PLACES_MAX) {
            places.clear();
        }
        if (places.add(placeOf(stack))) {
            Throwable where = new Throwable("the stack of the callback, on thread " + thread.getName());
            where.setStackTrace(stack);
            log.warn("{}: a callback has blocked for a second; {}", name, REMEDY, where);
        }
    }

    /**
     * Returns a number for the place in the code of the callback that has this stack. Only its outermost frames count,
     * because the inner ones change while it waits, and those below it depend on the thread that its lane has got.
     */
    static int placeOf(StackTraceElement[] stack) {
        List<StackTraceElement> frames = Arrays.stream(stack)
                .takeWhile(frame -> !frame.getClassName().equals(Surroundings.class.getName()))
                .filter(frame -> !"java.base".equals(frame.getModuleName())
                        && !frame.getClassName().contains("$$Lambda"))
                .toList();
        return frames.subList(Math.max(0, frames.size() - PLACE_FRAMES), frames.size())
                .hashCode();
    }
}
