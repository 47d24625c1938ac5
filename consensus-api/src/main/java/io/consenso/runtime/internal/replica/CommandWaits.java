// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.replica;

import io.consenso.Role;
import io.consenso.engine.Progress;
import io.consenso.internal.disk.SpaceState;
import io.consenso.runtime.internal.core.Holds;
import io.consenso.runtime.internal.core.apply.ApplyLane;
import io.consenso.runtime.internal.core.loop.ReplicaLoop;
import io.consenso.runtime.internal.node.LogLane;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Names what the commands of a replica wait for at one moment: the {@link Holds} of the features, and the waits of the
 * core. It derives the latter from what the core knows anyway, so they cost a command nothing.
 *
 * <p>Any thread may create one. It reads fields of the lanes without a lock, so they may be outdated or not fit
 * together. The result is for operators, and no decision may depend on it.
 */
final class CommandWaits {
    /** Every command waits for a disk, a quorum and the state machine. Such a wait is named only after this time. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(1);

    /** Even a state machine that keeps up has this many entries before it, because they are committed together. */
    private static final int USUAL_BACKLOG_ENTRIES = 2;

    private final ReplicaLoop<?> loop;
    private final Progress progress;
    private final long longAgoNanos;
    private final boolean leads;
    private final boolean isCommandLate;
    private final Set<String> names = new LinkedHashSet<>();

    CommandWaits(ReplicaLoop<?> loop) {
        this.loop = loop;
        progress = loop.progress();
        longAgoNanos = loop.context().host().nanoTime() - LONG_WAIT.toNanos();
        leads = progress.role() == Role.LEADER;
        // The commands of other processes have no time of arrival. They are late if the log does not move.
        isCommandLate =
                loop.requests().proposals().firstDeadline() < loop.context().deadline(longAgoNanos)
                        || (leads && loop.batcher().hasForwarded() && loop.lag().isStillSince(longAgoNanos));
        if (!loop.lane().isStopped()) {
            collect();
        }
    }

    private void collect() {
        LogLane disk = loop.context().node().log();
        addIf(progress.leader().isEmpty(), "a leader");
        addIf(progress.successor().isPresent(), "a leadership transfer");
        addIf(loop.end().isStopping(), "the stop of this replica");
        addIf(progress.fetch().isPresent(), "the fetch of a snapshot");
        // A sleeping leader may keep a hold on proposals until it has something to propose.
        Holds holds = loop.holds();
        names.addAll(isCommandLate ? holds.names(0) : holds.names(LONG_WAIT.toNanos(), Holds.Scope.PROPOSALS));
        addIf(loop.context().space().state() == SpaceState.FULL, "free disk space");
        addIf(
                disk.isWritingSince(longAgoNanos)
                        || (isCommandLate && loop.log().tail().isFullWith(0)),
                "a write to the disk");
        addIf(isCommandLate && loop.memory().isExhausted(), "room in the memory budget");
        addIf(
                leads && loop.lag().hasUncommitted() && loop.lag().isStillSince(longAgoNanos),
                "the acknowledgement of a quorum");
        addIf(isApplyingBehind(), "the state machine or a callback");
        loop.apply().replyGate().holdSince(longAgoNanos).ifPresent(names::add);
        addIf(isCommandLate && names.isEmpty(), leads ? "earlier commands" : "an answer of the leader");
    }

    private void addIf(boolean waits, String name) {
        if (waits) {
            names.add(name);
        }
    }

    /** Returns whether one call of the application takes long, or many short ones have caused a long backlog. */
    private boolean isApplyingBehind() {
        ApplyLane apply = loop.apply();
        if (apply.isBusySince(longAgoNanos)
                || loop.context().callbacks().problem().isPresent()) {
            return true;
        }
        boolean isWorking = apply.isBusySince(Long.MAX_VALUE);
        boolean hasLongBacklog = progress.commitIndex() - apply.appliedIndex() > USUAL_BACKLOG_ENTRIES
                && loop.batcher().fields().lastStamp() - apply.logMillis() > LONG_WAIT.toMillis();
        return isWorking && (isCommandLate || hasLongBacklog);
    }

    /** Returns whether a command has waited for long on this replica. */
    boolean isCommandLate() {
        return isCommandLate;
    }

    List<String> names() {
        return List.copyOf(names);
    }

    Optional<String> text() {
        return names.isEmpty() ? Optional.empty() : Optional.of("commands wait for " + String.join(", ", names));
    }
}
