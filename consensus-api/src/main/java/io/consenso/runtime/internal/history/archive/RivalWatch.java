// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.history.archive;

import io.consenso.ForeignText;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.core.loop.LoopTask;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.LiveHistories;
import io.consenso.runtime.internal.node.SharedArchives;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;

/**
 * Gives advice while another history of the group writes to the same archive. Each request costs money, so only the
 * leader looks, and rarely while its group is idle. Loop lane only, unless a method says otherwise.
 */
final class RivalWatch {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.archive.Archiver");
    private static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration IDLE_INTERVAL = Duration.ofMinutes(10);

    private final TaskContext loop;
    private final LiveHistories histories;
    private final Job job;
    private final Map<String, String> adviceByGroup;
    private boolean hasLooked;
    private long lookedAtNanos;
    private long lookedAtIndex;

    RivalWatch(LoopTask task, TaskContext loop, SharedArchives.Shared shared) {
        this.loop = loop;
        adviceByGroup = loop.context().node().archives().rivalAdvice;
        histories = new LiveHistories(new Archive(shared.store));
        // The other jobs report an archive that fails.
        job = new Job(task, loop.context().node().host(), shared.logs, INTERVAL, () -> {});
    }

    long dueAt(long nowNanos) {
        if (!loop.isLeader()) {
            return LoopTask.NEVER;
        }
        boolean isIdle = loop.progress().commitIndex() == lookedAtIndex && advice().isEmpty();
        return job.beginsAt(hasLooked ? lookedAtNanos + (isIdle ? IDLE_INTERVAL : INTERVAL).toNanos() : nowNanos);
    }

    void proceed(long nowNanos) {
        if (!loop.isLeader()) {
            reset();
        } else if (nowNanos >= dueAt(nowNanos)) {
            hasLooked = true;
            lookedAtNanos = nowNanos;
            lookedAtIndex = loop.progress().commitIndex();
            GroupIdentity own = loop.context().identity().get().orElseThrow();
            long nowMillis = loop.context().host().wallMillis();
            job.run(() -> histories.beside(loop.context().group(), own, nowMillis), live -> onLooked(own, live));
        }
    }

    /** Ends the advice, because this replica no longer leads. */
    void reset() {
        if (hasLooked) {
            hasLooked = false;
            adviceByGroup.remove(loop.context().group());
        }
    }

    private void onLooked(GroupIdentity own, List<GroupIdentity> live) {
        if (live.isEmpty() || !hasLooked) {
            adviceByGroup.remove(loop.context().group());
            return;
        }
        String text = "two histories of this group are live: " + live.getFirst()
                + " writes to the same archive as this one, "
                + own + ". If both serve clients, stop one of them now. If one is a test, give it another name or"
                + " another archive";
        if (adviceByGroup.put(loop.context().group(), text) == null) {
            LOG.warn("{}: {}", loop.context().name(), text);
        }
    }

    /** Returns what an operator should know. Any thread. */
    Optional<String> advice() {
        return Optional.ofNullable(adviceByGroup.get(loop.context().group()));
    }
}
