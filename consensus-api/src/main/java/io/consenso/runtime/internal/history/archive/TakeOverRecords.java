// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.bootstrap.HistoryFence;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.node.SharedArchives;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Writes and reads the records of take-overs in the archive. A take-over begins a new history of the group and ends the
 * former ones, whose members may still be running. If this replica's history began with a take-over, this class marks the
 * former histories as ended. It does so at each check, because an operator may have removed them from the archive. It
 * also checks whether another take-over has ended this replica's history, and passes the result to the {@link
 * HistoryFence}. Loop lane only, unless a method says otherwise.
 *
 * <p>A store such as S3 bills each request, so a member checks only as often as necessary. It checks at its start, and
 * then once per {@link HistoryFence#INTERVAL} while it commits entries. Without new entries, a leader or a member that
 * knows no leader checks once a minute, and a follower does not check at all.
 */
final class TakeOverRecords {
    private static final long IDLE_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final TaskContext loop;
    private final StoredState stored;
    private final HistoryFence fence;
    private final Archive archive;
    private final Job job;
    private boolean hasAsked;
    private long askedAtNanos;
    private long askedAtIndex;

    TakeOverRecords(
            LoopTask task, TaskContext loop, StoredState stored, HistoryFence fence, SharedArchives.Shared shared) {
        this.loop = loop;
        this.stored = stored;
        this.fence = fence;
        archive = new Archive(shared.store);
        job = new Job(
                task,
                loop.context().node().host(),
                shared.logs,
                HistoryFence.INTERVAL,
                () -> fence.onArchiveAsked(Optional.empty()));
        if (identity().isPresent()) {
            fence.expectArchive();
        }
    }

    private Optional<GroupIdentity> identity() {
        return loop.context().identity().get().filter(known -> known.groupId() != 0);
    }

    long dueAt(long nowNanos) {
        if (!hasAsked) {
            return identity().isPresent() ? job.beginsAt(nowNanos) : LoopTask.NEVER;
        } else if (loop.progress().commitIndex() > askedAtIndex) {
            return job.beginsAt(askedAtNanos + HistoryFence.INTERVAL.toNanos());
        }
        boolean follows = !loop.isLeader() && loop.progress().leader().isPresent();
        return job.beginsAt(follows ? LoopTask.NEVER : askedAtNanos + IDLE_INTERVAL_NANOS);
    }

    void proceed(long nowNanos) {
        if (nowNanos < dueAt(nowNanos)) {
            return;
        }
        // A replica that joins has the id from its invitation. A founder has it from its log, and need not wait.
        if (!hasAsked && loop.appliedState().identity().groupId() == 0) {
            fence.expectArchive();
            fence.announce();
        }
        hasAsked = true;
        askedAtNanos = nowNanos;
        askedAtIndex = loop.progress().commitIndex();
        GroupIdentity own = identity().orElseThrow();
        List<Continuation> made =
                stored.group().map(GroupConfig::getContinuationsList).orElse(List.of());
        job.run(() -> recordAndAsk(own, made), fence::onArchiveAsked);
    }

    /** Runs on a worker of the archive. */
    private Optional<Continuation> recordAndAsk(GroupIdentity own, List<Continuation> made) throws IOException {
        Optional<Continuation> takeOver = history(own).endedBy();
        for (Continuation each : takeOver.isEmpty() ? made : List.<Continuation>of()) {
            for (long historyId : each.getEndedHistoriesList()) {
                history(new GroupIdentity(own.groupId(), historyId)).endBy(each);
            }
        }
        return takeOver;
    }

    private ArchivedHistory history(GroupIdentity identity) {
        return archive.history(loop.context().group(), identity);
    }

    /** Returns why the requests keep failing. Any thread. */
    Optional<String> failure() {
        return job.failure();
    }
}
