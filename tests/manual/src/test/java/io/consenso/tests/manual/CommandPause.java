// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.manual;

import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

// tag::feature[]
/** Lets an operator pause the commands on the leader for a while. Queries go on. */
final class CommandPause extends LoopTask {
    private final Queue<Duration> requests = new ConcurrentLinkedQueue<>();
    private final Holds.Hold hold;
    private long untilNanos = Long.MIN_VALUE;

    CommandPause(TaskContext loop) {
        super(loop);
        hold = loop.holds().create("the end of a pause", Holds.Scope.COMMANDS);
    }

    /** Replaces any earlier pause, so a duration of zero resumes. Any thread that holds no lock. */
    void pauseFor(Duration duration) {
        requests.add(duration);
        announce();
    }

    @Override
    protected State state() {
        return requests.isEmpty() ? State.IDLE : State.BUSY;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return hold.isTaken() ? untilNanos : NEVER;
    }

    @Override
    protected void beforeProposals(long nowNanos) {
        while (!requests.isEmpty()) {
            untilNanos = nowNanos + requests.remove().toNanos();
        }
        // After a release, the same run proposes the waiting commands.
        hold.set(nowNanos < untilNanos);
    }
}
// end::feature[]
