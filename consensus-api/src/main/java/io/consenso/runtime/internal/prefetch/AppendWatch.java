// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.prefetch;

import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.spi.Host;
import java.util.concurrent.atomic.AtomicBoolean;

/** While it is on, runs a task on the apply lane when the log has grown. That lane would otherwise sleep until the commit. */
final class AppendWatch extends LoopTask {
    private final Host.Lane apply;
    private final Runnable running;
    private final AtomicBoolean isSubmitted = new AtomicBoolean();
    private volatile boolean isOn;
    private long lastIndex;

    AppendWatch(TaskContext loop, Host.Lane apply, Runnable task) {
        super(loop);
        this.apply = apply;
        running = () -> {
            isSubmitted.set(false);
            task.run();
        };
    }

    /** Any thread. */
    void set(boolean on) {
        isOn = on;
        if (on) {
            announceApart();
        }
    }

    @Override
    protected State state() {
        return isOn ? State.WATCHING : State.IDLE;
    }

    @Override
    protected void afterPoll(Progress progress, long nowNanos) {
        if (isOn && loop.tail().lastIndex() != lastIndex) {
            lastIndex = loop.tail().lastIndex();
            if (isSubmitted.compareAndSet(false, true)) {
                apply.defer(running);
            }
        }
    }
}
