// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.finality;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.core.loop.TaskContext;
import io.consenso.runtime.internal.core.request.LocalRequests;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard;
import io.consenso.runtime.proto.OverruledReply;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;

/**
 * Logs and lists the entries for which this replica has replied from a state that a majority or an older build
 * contradicts. The list is in the hard state, so it outlasts a halt and a rollback. It is short and expires, because
 * Multi-Paxos writes the hard state with each append. Loop lane only.
 */
final class OverruledReplies {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Dispute");
    private static final int LISTED_MAX = 10;
    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    private final ReplicaContext context;
    private final StoredState stored;
    private final DivergenceGuard guard;
    private final AtomicLong repliedTo;

    /** The entry from which on the replies of the current difference are reported. */
    private long reportedFrom = Long.MAX_VALUE;

    OverruledReplies(TaskContext loop, StoredState stored, LocalRequests requests, DivergenceGuard guard) {
        this.guard = guard;
        context = loop.context();
        this.stored = stored;
        repliedTo = requests.counts().repliedTo();
    }

    /** Reports the replies that these verdicts overrule, and ends a list that has expired. */
    void update(List<Divergence> verdicts) {
        List<OverruledReply> listed = stored.overruled();
        if (!listed.isEmpty() && context.host().wallMillis() - listed.getLast().getTimeMillis() > KEPT_MILLIS) {
            stored.setOverruled(List.of());
        }
        if (!guard.isOverruled()) {
            reportedFrom = Long.MAX_VALUE;
            return;
        }
        boolean isOutvoted =
                verdicts.stream().anyMatch(verdict -> verdict.replica().equals(context.self()));
        verdicts.stream()
                .filter(verdict -> !verdict.isOfState() && verdict.replica().equals(context.self()) == isOutvoted)
                .min(Comparator.comparingLong(OverruledReplies::firstSuspect))
                .ifPresent(this::report);
    }

    /** If the beginning of the difference is unknown, any reply may be wrong. */
    private static long firstSuspect(Divergence verdict) {
        return verdict.isFirst() ? verdict.index() : 1;
    }

    private void report(Divergence verdict) {
        long first = firstSuspect(verdict);
        long last = repliedTo.get();
        if (last < first || first >= reportedFrom) {
            return;
        }
        reportedFrom = first;
        long now = context.host().wallMillis();
        String range = verdict.isFirst()
                ? "the replies for " + (first == last ? "entry " : "the entries " + first + " to ")
                : "possibly the replies up to entry ";
        String line =
                range + last + ", and any later ones from the same state (found at " + Instant.ofEpochMilli(now) + ")";
        LOG.error("{}: overruled: {}", context.name(), line);
        List<OverruledReply> listed = new ArrayList<>(stored.overruled());
        listed.add(OverruledReply.newBuilder().setText(line).setTimeMillis(now).build());
        stored.setOverruled(listed.subList(Math.max(0, listed.size() - LISTED_MAX), listed.size()));
    }
}
