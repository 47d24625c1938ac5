// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.calls;

import io.consenso.UserData;
import io.consenso.internal.race.Racy;
import io.consenso.spi.Host;
import io.consenso.spi.Surroundings;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs the stack of a callback that blocks for long, once for each place in the code. Thread-safe. */
public final class BlockedCallbacks {
    private static final String REMEDY = "move the work to an executor of your own";
    private static final long BLOCKED_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long SAMPLE_NANOS = Duration.ofMillis(250).toNanos();
    private static final long LIMIT_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();
    private static final int PLACES_MAX = 64;
    private static final int PLACE_FRAMES = 6;

    private final String name;
    private final Logger log;
    private final Host.Lane timers;

    /** Lane of the timers only. */
    private final Set<Integer> places = new HashSet<>(0);

    private volatile long logLimitAtNanos = Long.MIN_VALUE;

    public BlockedCallbacks(String name, Logger log, Host.Lane timers) {
        this.name = name;
        this.log = log;
        this.timers = timers;
    }

    /**
     * Logs a callback that runs now, unless it ends soon.
     *
     * @param runner returns the thread of the callback, or null if it has ended
     */
    public void suspect(Supplier<@Nullable Thread> runner) {
        timers.after(BLOCKED_NANOS, () -> {
            Thread thread = runner.get();
            if (thread != null && log.isWarnEnabled()) {
                logStack(thread);
            }
        });
    }

    /** Returns the cause and the remedy for a refusal. */
    String refusal(int blocked) {
        return blocked + " callbacks of " + name + " block, so requests are refused; " + REMEDY;
    }

    /** Logs that no lane is left, at most once a minute. */
    void limitReached(int limit, long nowNanos) {
        if (nowNanos >= logLimitAtNanos) {
            logLimitAtNanos = nowNanos + LIMIT_PAUSE_NANOS;
            log.error(
                    "{}: {} callbacks block, which is the limit. Further callbacks wait beyond their deadlines; {}",
                    name,
                    limit,
                    REMEDY);
        }
    }

    /** Logs the stack of the callback that this thread runs, once for each place in the code. */
    private void logStack(Thread thread) {
        StackTraceElement[] stack = thread.getStackTrace();
        if (places.size() == PLACES_MAX) {
            places.clear();
        }
        if (places.add(placeOf(stack))) {
            Throwable where = UserData.stack("the stack of the callback, on thread " + thread.getName(), stack);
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
                        && !frame.getClassName().startsWith(Callback.class.getName() + "$")
                        && !frame.getClassName().contains("$$Lambda"))
                .toList();
        return frames.subList(Math.max(0, frames.size() - PLACE_FRAMES), frames.size())
                .hashCode();
    }

    void threw(Throwable thrown) {
        log.warn("{}: a future could not be completed", name, thrown);
    }

    /** Returns a watch for callbacks that run one at a time. */
    public Watch newWatch() {
        return new Watch();
    }

    /** Tells which callback of a lane runs. It costs that lane no lock, fence or allocation. */
    public final class Watch {
        /** Odd while a callback runs. */
        private final AtomicLong steps = new AtomicLong();

        @Racy("if the next callback begins during a read, a warning shows the stack of that one")
        private @Nullable Thread thread;

        private volatile long suspectedStep;
        private long sampleAtNanos = Long.MIN_VALUE;

        private Watch() {}

        /** Notes that the calling thread begins a callback. */
        @SuppressWarnings("ReferenceEquality") // saves the store
        public void enter() {
            if (thread != Thread.currentThread()) {
                thread = Thread.currentThread();
            }
            steps.lazySet((steps.getPlain() + 1) | 1);
        }

        public void leave() {
            steps.lazySet((steps.getPlain() + 1) & ~1L);
        }

        /** Returns a number that is different for each callback, or 0 if none runs. */
        public long running() {
            long step = steps.get();
            return (step & 1) == 0 ? 0 : step;
        }

        boolean isCallerInside() {
            return running() != 0 && Thread.currentThread().equals(thread);
        }

        /** Logs the running callback, unless it ends soon. */
        public void suspectRunning() {
            long step = running();
            if (step != 0 && step != suspectedStep) {
                suspectedStep = step;
                suspect(() -> running() == step ? thread : null);
            }
        }

        /** Does the same as {@link #suspectRunning}, but only a few times per second. One lane only. */
        public void sample(long nowNanos) {
            if (nowNanos >= sampleAtNanos && running() != 0) {
                sampleAtNanos = nowNanos + SAMPLE_NANOS;
                suspectRunning();
            }
        }
    }
}
