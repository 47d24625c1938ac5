// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.repair;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.engine.Progress;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.snapshot.Snapshots;
import io.consenso.runtime.proto.SnapshotChunk;
import io.consenso.spi.MalformedFrameException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Replaces a state that differs from the leader's by a snapshot of the leader. Unlike in a {@link Repair}, the log is
 * intact, so the engine keeps voting and acknowledging. Only entries and queries wait. Loop lane only.
 */
final class StateReplacement {
    private static final Logger LOG = ForeignText.logger(StateReplacement.class);
    private static final long ASK_NANOS = Duration.ofMillis(100).toNanos();
    private static final long OFFER_TIMEOUT_NANOS = Duration.ofMinutes(10).toNanos();

    private final StoredState stored;
    private final TaskContext loop;
    private final Snapshots snapshots;
    private final StoredDamage damage;
    private final Holds.Hold hold;
    private @Nullable SnapshotSearch search;

    /** The first entry that this replica will not apply. Only a snapshot with this entry replaces its state. */
    private long neededIndex;

    private long fetchedIndex;
    private long copiedAt;
    private long askAtNanos = Long.MIN_VALUE;
    private long giveUpAtNanos = Long.MIN_VALUE;
    private volatile Optional<String> description = Optional.empty();

    StateReplacement(TaskContext loop, StoredState stored, Snapshots snapshots, StoredDamage damage) {
        this.loop = loop;
        this.stored = stored;
        this.snapshots = snapshots;
        this.damage = damage;
        hold = loop.holds().create("a copy of the leader's state", Holds.Scope.APPLYING);
    }

    void begin(PeerId leader, long nowNanos) {
        hold.set(true);
        neededIndex = loop.handedToApply() + 1;
        fetchedIndex = 0;
        giveUpAtNanos = nowNanos + OFFER_TIMEOUT_NANOS;
        search = new SnapshotSearch(
                loop.context(), loop.frames(), new EntrySearch(loop, stored, damage), List.of(leader));
        String text = "replaces its state with that of the leader " + leader + " before the version rises, because"
                + " their outcomes differ and haltOnDivergence is false";
        description = Optional.of(text);
        LOG.warn("{}: {}", loop.context().name(), text);
    }

    boolean isRunning() {
        return search != null;
    }

    /** Returns why the replica is not ready, while the replacement runs. Any thread. */
    Optional<String> describe() {
        return description;
    }

    /** Returns the index at which the state was copied from the current leader, or 0. */
    long copiedAt() {
        return copiedAt;
    }

    void onAnswer(PeerId from, SnapshotChunk answer) throws MalformedFrameException {
        if (search != null && loop.progress().leader().equals(Optional.of(from))) {
            search.onAnswer(from, answer);
        }
    }

    void advance(long nowNanos) {
        SnapshotSearch running = search;
        if (running == null || snapshots.transfer().isRestoring()) {
            return;
        }
        if (fetchedIndex > 0 && stored.copiedAt() == fetchedIndex) {
            copiedAt = fetchedIndex;
            end("has replaced its state with that of the leader at entry " + copiedAt
                    + "; its earlier replies, answers and events may contradict this state");
        } else if (loop.appliedState().appliedIndex() >= neededIndex) {
            end("has caught up by other means, and compares its state with the leader's again");
        } else if (nowNanos >= giveUpAtNanos) {
            end("keeps its state for now, because the leader has offered no snapshot");
        } else {
            fetch(running, nowNanos);
        }
    }

    private void fetch(SnapshotSearch running, long nowNanos) {
        Optional<Progress.Fetch> offer = running.found(neededIndex);
        if (offer.isPresent()) {
            fetchedIndex = offer.get().meta().index();
            giveUpAtNanos = nowNanos + OFFER_TIMEOUT_NANOS;
        } else if (nowNanos >= askAtNanos) {
            askAtNanos = nowNanos + ASK_NANOS;
            running.askNext(neededIndex, List.of());
        }
        // The engine has not asked for this snapshot, so it must already have committed all entries in it.
        snapshots.fetch(offer.filter(_ -> fetchedIndex <= loop.handedToApply()), running::failed);
    }

    void leaderChanged() {
        copiedAt = 0;
        if (isRunning()) {
            end("stops replacing its state, because the leader has changed");
        }
    }

    private void end(String result) {
        LOG.warn("{}: {}", loop.context().name(), result);
        search = null;
        description = Optional.empty();
        snapshots.fetch(Optional.empty(), _ -> {});
        hold.set(false);
        loop.appliedState().proceed();
    }
}
