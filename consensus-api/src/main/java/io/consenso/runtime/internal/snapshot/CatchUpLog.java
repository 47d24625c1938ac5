// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

import io.consenso.Membership;
import io.consenso.runtime.internal.core.loop.CurrentEngine;
import io.consenso.runtime.internal.core.loop.TaskContext;

/**
 * Tells which entries of a state on disk stay for a member that lags, even if space is short. Volumes of one size fill
 * at about the same time, so that member would have no room to fetch the state beside its own. Loop lane only.
 */
final class CatchUpLog {
    private final TaskContext loop;
    private final CurrentEngine<?> engine;
    private final boolean isKept;

    /** The entries up to this one exceed the limit. The log that a start finds is within it. */
    private long limitIndex;

    private long epoch;
    private long epochAtNanos;

    CatchUpLog(TaskContext loop, CurrentEngine<?> engine, boolean isStateOnDisk) {
        this.loop = loop;
        this.engine = engine;
        isKept = isStateOnDisk && loop.context().implied().hasDefaultTrailing();
    }

    boolean isKept() {
        return isKept;
    }

    void setLimitIndex(long index) {
        limitIndex = index;
    }

    /** Returns the last entry that may go, if a member lacks the entries after this one. A damaged log never stays. */
    long compactTo(long neededIndex) {
        return isKept && loop.context().storage().damage(loop.context().group()).isEmpty()
                ? Math.max(limitIndex, neededIndex)
                : Long.MAX_VALUE;
    }

    /** Returns the index after which this leader wants entries to stay, or the maximum if a member is silent. */
    long neededIndex() {
        long now = loop.context().host().nanoTime();
        if (epoch != loop.progress().epoch()) {
            epoch = loop.progress().epoch();
            epochAtNanos = now;
        }
        // Followers do not hear each other, so a new leader cannot know yet who is silent.
        boolean isNew = now - epochAtNanos < loop.setup().timeoutNanos();
        Membership members = loop.progress().membership();
        boolean allAnswer = members.members().keySet().stream()
                .filter(id -> !id.equals(loop.context().self()) && !members.isWitness(id))
                .allMatch(id -> loop.peers().of(id).hasFlags());
        return isNew || allAnswer ? engine.get().replicatedIndex() : Long.MAX_VALUE;
    }
}
