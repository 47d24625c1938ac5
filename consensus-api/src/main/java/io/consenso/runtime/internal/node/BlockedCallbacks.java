// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.node;

import io.consenso.ForeignText;
import io.consenso.internal.calls.CallbackLog;
import io.consenso.spi.Host;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Logs the stack of a callback that blocks for long, once for each place in the code. Thread-safe. */
public final class BlockedCallbacks {
    private static final Logger LOG = ForeignText.logger(Callbacks.class);
    private static final long SAMPLE_NANOS = Duration.ofMillis(250).toNanos();

    private final Host.Lane timers;

    /** Lane of the timers only. */
    private final CallbackLog log;

    BlockedCallbacks(String name, Host.Lane timers) {
        log = new CallbackLog(name, LOG);
        this.timers = timers;
    }

    /**
     * Logs a callback that runs now, unless it ends soon.
     *
     * @param runner returns the thread of the callback, or null if it has ended
     */
    public void suspect(Supplier<@Nullable Thread> runner) {
        timers.after(CallbackLog.BLOCKED_NANOS, () -> {
            Thread thread = runner.get();
            if (thread != null) {
                log.blocked(thread);
            }
        });
    }

    /** Logs that no lane is left. Lane of the timers. */
    void limitReached(long nowNanos) {
        log.limitReached(nowNanos);
    }

    /** Returns a watch for callbacks that run one at a time. */
    public Watch newWatch() {
        return new Watch();
    }

    /** Tells which callback of a lane runs. It costs that lane no lock, fence or allocation. */
    public final class Watch {
        /** Odd while a callback runs. */
        private final AtomicLong steps = new AtomicLong();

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
