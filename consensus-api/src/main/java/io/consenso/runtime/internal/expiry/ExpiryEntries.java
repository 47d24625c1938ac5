// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.expiry;

import io.consenso.runtime.internal.clock.GroupClock;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.core.loop.EntryKind;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.Callbacks;
import io.consenso.runtime.internal.space.DiskSpace;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Lets a leader log an entry when keys or events have expired, because only an entry advances the log time. With a backlog, it
 * logs one entry after the other. A group with nothing to expire logs nothing, and may sleep. Loop lane only, unless a method
 * says otherwise.
 */
public final class ExpiryEntries extends LoopTask {
    /** Data waits this long for a command. Otherwise the keys of a busy day would cause an entry in each millisecond. */
    private static final long DELAY_MILLIS = 1_000;

    /** The wall clock may jump, so the loop looks at it again after this time. */
    private static final long WAIT_MILLIS_MAX = 60_000;

    private final AppliedState apply;
    private final GroupClock clock;
    private final DiskSpace space;
    private final Callbacks callbacks;
    private final List<Request> requests = new ArrayList<>(0);

    /** The time of the group at which an entry is due: {@link Long#MIN_VALUE} with a backlog, and {@link #NEVER} if none is. */
    private volatile long dueMillis = NEVER;

    private record Request(long logMillis, CompletableFuture<Boolean> reached) {}

    public ExpiryEntries(TaskContext loop, GroupClock clock, DiskSpace space) {
        super(loop);
        this.clock = clock;
        this.space = space;
        apply = loop.appliedState();
        callbacks = loop.context().callbacks();
    }

    /** Sets the log time at which the next data expires, or {@link Long#MAX_VALUE}. Apply lane. */
    void setDue(long expiryMillis) {
        long before = dueMillis;
        long due = expiryMillis <= apply.logMillis()
                ? Long.MIN_VALUE
                : Math.min(expiryMillis, NEVER - DELAY_MILLIS) + DELAY_MILLIS;
        if (due != before) {
            dueMillis = due;
        }
        if (due < before || due == Long.MIN_VALUE) {
            announceApart();
        }
    }

    /**
     * Lets the log time pass the present time by so many milliseconds. The result is false if this replica does not lead, or
     * stops leading before that. Any thread.
     */
    public CompletableFuture<Boolean> advanceTime(long furtherMillis) {
        var reached = new CompletableFuture<Boolean>();
        callbacks.failAfter(loop.context().options().requestTimeout(), reached);
        submit(() -> requests.add(new Request(clock.millisAtMost() + furtherMillis, reached)));
        return reached;
    }

    /** Returns in how many milliseconds this replica must log an entry, or {@link #NEVER}. */
    private long waitMillis() {
        long due = loop.isLeader() ? dueMillis : NEVER;
        for (int i = 0; i < requests.size(); i++) {
            due = Math.min(due, requests.get(i).logMillis());
        }
        if (due == NEVER) {
            return NEVER;
        }
        long now = clock.millisAtMost();
        return due <= now ? 0 : Math.min(due - now, WAIT_MILLIS_MAX);
    }

    @Override
    protected State state() {
        long wait = waitMillis();
        return wait == NEVER ? State.IDLE : wait == 0 ? State.BUSY : State.WATCHING;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        long wait = waitMillis();
        return wait == NEVER ? NEVER : nowNanos + (wait == 0 ? POLL_NANOS : TimeUnit.MILLISECONDS.toNanos(wait));
    }

    @Override
    protected void afterProposals(long nowNanos) {
        if (!requests.isEmpty()) {
            answerRequests();
        }
        // An entry that is not applied yet may do the work.
        if (waitMillis() == 0
                && !loop.entries().hasProposed()
                && apply.hasFinished(loop.tail().lastIndex())) {
            // A member with a full disk would refuse a tick, even if the others have space.
            loop.entries().tryAppend(space.isEnoughEverywhere() ? EntryKind.TICK : EntryKind.EXPIRY);
        }
    }

    private void answerRequests() {
        for (Request request : List.copyOf(requests)) {
            boolean isReached = apply.logMillis() >= request.logMillis();
            if (isReached || !loop.isLeader() || request.reached().isDone()) {
                requests.remove(request);
                callbacks.complete(() -> request.reached().complete(isReached));
            }
        }
    }
}
