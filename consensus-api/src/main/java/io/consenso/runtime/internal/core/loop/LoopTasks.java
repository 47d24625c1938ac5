// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.PeerId;
import io.consenso.engine.InvariantViolation;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.wire.DigestSample;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.spi.Host;
import io.consenso.spi.MalformedFrameException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongFieldUpdater;
import org.jspecify.annotations.Nullable;

/**
 * Knows which tasks of a replica are active, and calls them in the order of their list. Each set of tasks is a {@code
 * long} with one bit for each task. Loop lane only, unless a method says otherwise.
 */
@SuppressWarnings("EnumOrdinal") // an EnumMap would box the sets of each replica
final class LoopTasks {
    private static final AtomicLongFieldUpdater<LoopTasks> ANNOUNCED =
            AtomicLongFieldUpdater.newUpdater(LoopTasks.class, "announced");

    static final long ALL = -1;

    private LoopTask[] all = {};
    private long withEnvelopeFields;

    /** The tasks that handle each kind of frame, by its ordinal. */
    private final long[] handlers = new long[Envelope.Kind.values().length];

    private volatile long announced = ALL;
    private long active;

    /** The active tasks that have not had their step before the proposals yet. They stay active, even if idle. */
    private long fresh;

    private boolean wasBusy;

    // The deadlines that each idle task has named when it became idle, and the earliest ones.
    private long[] wakeAt = {};
    private long[] dueAt = {};
    private long firstWakeAt = LoopTask.NEVER;
    private long firstDueAt = LoopTask.NEVER;
    private boolean areDeadlinesStale;

    void register(List<LoopTask> tasks) {
        InvariantViolation.check(tasks.size() < Long.SIZE, "a replica has too many tasks");
        all = tasks.toArray(LoopTask[]::new);
        wakeAt = new long[all.length];
        dueAt = new long[all.length];
        for (int i = 0; i < all.length; i++) {
            all[i].bit = 1L << i;
            withEnvelopeFields |= all[i] instanceof EnvelopeFields ? all[i].bit : 0;
        }
        for (Envelope.Kind kind : Envelope.Kind.values()) {
            for (LoopTask task : all) {
                handlers[kind.ordinal()] |= task.handles(kind) ? task.bit : 0;
            }
        }
    }

    /** Passes a frame to the tasks that handle its kind. */
    void receive(PeerId from, Envelope envelope, Host host) throws MalformedFrameException {
        for (long left = handlers[envelope.kind().ordinal()]; left != 0; left &= left - 1) {
            LoopTask task = all[Long.numberOfTrailingZeros(left)];
            task.activate();
            task.receive(from, envelope, host.nanoTime());
        }
    }

    /** Returns all tasks, for an event. Any thread. */
    List<LoopTask> all() {
        return Arrays.asList(all);
    }

    /** Makes these tasks active in the next run. Any thread. */
    void announce(long tasks) {
        ANNOUNCED.accumulateAndGet(this, tasks, (before, added) -> before | added);
    }

    void activate(long tasks) {
        active |= tasks & ((1L << all.length) - 1);
        fresh |= tasks;
        areDeadlinesStale = true;
    }

    /** Activates the tasks that have reached a deadline, and runs the step before the tick. */
    void activateDue(long nowNanos) {
        if (nowNanos >= firstDueAt) {
            activate(dueTasks(nowNanos));
        }
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].beforeTick(nowNanos);
        }
    }

    private long dueTasks(long nowNanos) {
        long due = 0;
        for (int i = 0; i < all.length; i++) {
            due |= nowNanos >= dueAt[i] ? 1L << i : 0;
        }
        return due;
    }

    /** Reads the set anew for each task, because an earlier task may activate a later one. */
    private int nextActive(int from) {
        return from + Long.numberOfTrailingZeros(active >>> from);
    }

    void beforeInputs() {
        if (announced != 0) {
            activate(ANNOUNCED.getAndSet(this, 0));
        }
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].beforeInputs();
        }
    }

    void beforeProposals(long nowNanos) {
        fresh = 0;
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].beforeProposals(nowNanos);
        }
    }

    void afterProposals(long nowNanos) {
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].afterProposals(nowNanos);
        }
    }

    void beforeMessages(Ready<?> ready, long nowNanos) {
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].beforeMessages(ready, nowNanos);
        }
    }

    void afterPoll(Progress progress, long nowNanos) {
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            all[i].afterPoll(progress, nowNanos);
        }
    }

    int flagsFor(PeerId to) {
        int flags = 0;
        for (long left = active & withEnvelopeFields; left != 0; left &= left - 1) {
            flags |= firstOf(left).flagsFor(to);
        }
        return flags;
    }

    @Nullable
    DigestSample digestFor(PeerId to) {
        DigestSample sample = null;
        for (long left = active & withEnvelopeFields; left != 0 && sample == null; left &= left - 1) {
            sample = firstOf(left).digestFor(to);
        }
        return sample;
    }

    void onDigest(PeerId from, DigestSample sample) {
        for (long left = withEnvelopeFields; left != 0; left &= left - 1) {
            firstOf(left).onDigest(from, sample);
        }
    }

    private EnvelopeFields firstOf(long tasks) {
        return (EnvelopeFields) all[Long.numberOfTrailingZeros(tasks)];
    }

    /** Returns whether a task keeps the replica awake now. */
    boolean isAnyBusy() {
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            if (all[i].state() == LoopTask.State.BUSY) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a task was busy in the last call of {@link #deactivateIdle}. */
    boolean wasAnyBusy() {
        return wasBusy;
    }

    /** Ends a run. Returns when the loop must run again for any task. */
    long deactivateIdle(long nowNanos) {
        long next = LoopTask.NEVER;
        wasBusy = false;
        for (int i = nextActive(0); i < all.length; i = nextActive(i + 1)) {
            LoopTask task = all[i];
            LoopTask.State state = task.state();
            long at = task.wakeAt(nowNanos);
            next = Math.min(next, at);
            wasBusy |= state == LoopTask.State.BUSY;
            if (state == LoopTask.State.IDLE && (fresh & task.bit) == 0) {
                active &= ~task.bit;
                wakeAt[i] = at;
                dueAt[i] = Math.min(at, task.dueAt(nowNanos));
                areDeadlinesStale = true;
            }
        }
        if (areDeadlinesStale) {
            findFirstDeadlines();
        }
        return Math.min(next, firstWakeAt);
    }

    private void findFirstDeadlines() {
        areDeadlinesStale = false;
        firstWakeAt = LoopTask.NEVER;
        firstDueAt = LoopTask.NEVER;
        for (int i = 0; i < all.length; i++) {
            if ((active & (1L << i)) == 0) {
                firstWakeAt = Math.min(firstWakeAt, wakeAt[i]);
                firstDueAt = Math.min(firstDueAt, dueAt[i]);
            }
        }
    }

    /** Throws if an idle task has work or an earlier deadline, and no run will find out. */
    void audit(long nowNanos) {
        long known = active | announced;
        for (int i = 0; i < all.length; i++) {
            LoopTask task = all[i];
            if ((known & task.bit) == 0 && (task.state() != LoopTask.State.IDLE || task.wakeAt(nowNanos) < wakeAt[i])) {
                throw new InvariantViolation(task.getClass().getSimpleName() + " has work that it has not announced");
            }
        }
    }
}
