// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.engine.Ready;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.node.Backoff;
import java.util.Optional;

/**
 * Finds the entry that a replica must reach before it counts as caught up: after its start, its addition, a fetched
 * snapshot and a repair. The commit index of a follower does not show that entry, because it covers only received
 * entries. So the replica requests one linearizable read. Loop lane only, except where noted.
 */
public final class CatchUp extends LoopTask {
    private static final long UNKNOWN = Long.MAX_VALUE;

    private final CurrentEngine<?> current;
    private final boolean hasState;
    private final Backoff backoff = Backoff.ofRequest();
    private volatile long goal = UNKNOWN;

    /** Counts down, because queries have the positive ids. */
    private long nextId = -1;

    /** The first request whose answer counts. */
    private long firstId = nextId;

    /** The leader that is asked for the goal; empty once the goal is known. */
    private Optional<PeerId> asked = Optional.empty();

    public CatchUp(TaskContext loop, CurrentEngine<?> current) {
        super(loop);
        this.current = current;
        hasState = loop.setup().kind().hasState();
    }

    /** Returns whether a replica at this index has caught up. A witness has nothing to apply. Any thread. */
    public boolean isReachedBy(long index) {
        return !hasState || index >= goal;
    }

    /** Returns how many entries a replica at this index must still apply, or 0 if that is not known yet. Any thread. */
    public long entriesAfter(long index) {
        long known = goal;
        return known == UNKNOWN ? 0 : Math.max(0, known - index);
    }

    private boolean isAsking() {
        return asked.isPresent();
    }

    @Override
    protected State state() {
        return isAsking() ? State.BUSY : State.IDLE;
    }

    @Override
    protected long wakeAt(long nowNanos) {
        return isAsking() ? Math.max(nowNanos, backoff.dueAtNanos()) : NEVER;
    }

    @Override
    protected void afterProposals(long nowNanos) {
        if (isAsking() && backoff.tryNow(nowNanos)) {
            current.get().read(nextId--);
        }
    }

    @Override
    protected void beforeMessages(Ready<?> ready, long nowNanos) {
        Progress progress = ready.progress();
        boolean takesPart = hasState
                && current.isMember()
                && !current.isSuspended()
                && progress.fetch().isEmpty();
        if (!takesPart) {
            goal = UNKNOWN;
            firstId = nextId;
        } else if (goal == UNKNOWN) {
            progress.reads().stream()
                    .filter(grant -> grant.readId() <= firstId)
                    .findFirst()
                    .ifPresent(grant -> goal = grant.atIndex());
        }
        Optional<PeerId> leader = takesPart && goal == UNKNOWN ? progress.leader() : Optional.empty();
        if (!leader.equals(asked)) {
            asked = leader;
            backoff.reset();
        }
    }
}
