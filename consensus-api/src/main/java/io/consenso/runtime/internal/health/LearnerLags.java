// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.health;

import io.consenso.LearnerLag;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.loop.EnvelopeFields;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.wire.DigestSample;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/**
 * Measures on the leader how far each learner is behind. It needs no frames and no timer of its own: a learner names its
 * position with each sample of its digest, and when it agrees to sleep.
 */
public final class LearnerLags extends LoopTask implements EnvelopeFields {
    private final BooleanSupplier hasDigests;

    /** Empty unless this replica leads. Guarded by this, but the loop lane reads the keys without the lock. */
    private final Map<PeerId, Backlog> backlogs = new TreeMap<>();

    public LearnerLags(TaskContext loop, BooleanSupplier hasDigests) {
        super(loop);
        this.hasDigests = hasDigests;
    }

    /** Returns the lags, or none if the version of the group has no digests yet. Any thread. */
    public synchronized List<LearnerLag> read() {
        long now = loop.context().host().nanoTime();
        return !hasDigests.getAsBoolean()
                ? List.of()
                : backlogs.entrySet().stream()
                        .map(each -> new LearnerLag(
                                each.getKey(),
                                each.getValue().entries(),
                                each.getValue().age(now)))
                        .toList();
    }

    /** Records that the peer has the log up to this index. */
    public synchronized void onPosition(PeerId peer, long index) {
        Backlog backlog = backlogs.get(peer);
        if (backlog != null) {
            backlog.onApplied(index, loop.context().host().nanoTime());
        }
    }

    @Override
    public void onDigest(PeerId from, DigestSample sample) {
        onPosition(from, sample.index());
    }

    @Override
    protected State state() {
        return backlogs.isEmpty() ? State.IDLE : State.WATCHING;
    }

    @Override
    protected synchronized void afterPoll(Progress progress, long nowNanos) {
        Set<PeerId> learners =
                progress.role() == Role.LEADER ? progress.membership().learners() : Set.of();
        backlogs.keySet().retainAll(learners);
        for (PeerId learner : learners) {
            backlogs.computeIfAbsent(learner, _ -> new Backlog()).onCommit(progress.commitIndex(), nowNanos);
        }
    }
}
