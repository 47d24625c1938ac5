// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.loop;

import io.consenso.engine.Progress;
import io.consenso.runtime.internal.apply.StateFeatures;
import io.consenso.runtime.internal.core.log.LogTail;
import io.consenso.runtime.internal.core.log.MemberKind;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.node.Duty;
import java.util.List;

/**
 * Derives sleep, the timer and the {@link ShortPath} from the list of duties. A steady replica asks only for its routine:
 * the log, the requests, the timers of the state machine and the routine duties. It knows that the others are idle. Loop
 * lane only.
 *
 * <p>A <em>routine</em> duty, such as {@code IdleSeal}, has work under any load. It never forces a full run, and
 * {@code ReplicaLoop} calls its steps in every run. A steady replica also obeys the timers of the engine,
 * {@code DiskLag} and {@code CommitNotices}.
 *
 * <p>While a request is unanswered, the loop runs at its deadline, and otherwise every 100 ms of the engine's clock.
 * That takes up to 64 times longer if many groups are awake. An idle replica runs only when its engine requests it.
 */
final class Duties {
    private final MemberKind kind;
    private final LogTail tail;
    private final LocalRequests requests;
    private final StateFeatures features;
    private final Duty[] all;
    private final Duty[] routine;

    Duties(MemberKind kind, LogTail tail, LocalRequests requests, StateFeatures features, List<Duty> all) {
        this.kind = kind;
        this.tail = tail;
        this.requests = requests;
        this.features = features;
        this.all = all.toArray(Duty[]::new);
        routine = all.stream().filter(Duty::isRoutine).toArray(Duty[]::new);
    }

    /** Returns whether this replica has no work and its whole log is committed. */
    boolean allowSleep(Progress progress, boolean isSteady) {
        return kind.isSettled(progress.commitIndex(), tail.lastIndex())
                && requests.isIdle()
                && !isAnyBusy(isSteady ? routine : all, progress)
                // A follower must find out if the leader, which would fire the timer, is gone.
                && !features.isTimerDue();
    }

    /** Returns whether only new inputs can give a duty work that needs a full run. Call it at the end of a full run. */
    boolean allowShortPath(Progress progress) {
        for (Duty duty : all) {
            if (!duty.isRoutine() && duty.state(progress) != Duty.State.IDLE) {
                return false;
            }
        }
        return true;
    }

    private static boolean isAnyBusy(Duty[] duties, Progress progress) {
        for (Duty duty : duties) {
            if (duty.state(progress) == Duty.State.BUSY) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns when the loop must run again, or {@link Duty#NEVER}.
     *
     * @param slowdown how often the speed of the replica's timers is halved
     */
    long wakeAt(boolean isSteady, int slowdown, long nowNanos) {
        long wakeAt = requests.wakeAt(nowNanos, slowdown);
        for (Duty duty : isSteady ? routine : all) {
            wakeAt = Math.min(wakeAt, duty.wakeAt(nowNanos));
        }
        return wakeAt;
    }
}
