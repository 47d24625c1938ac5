// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.finality;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.divergence.DivergenceGuard;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.OverruledReply;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;

/**
 * Logs and lists the replies that this replica gave from a state that a majority or an older build contradicts. The list
 * is in the hard state, so it outlasts a halt and a rollback. It is short and expires, because Multi-Paxos writes the hard
 * state with each append. Loop lane only.
 */
final class OverruledReplies {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Dispute");
    private static final int LISTED_MAX = 10;
    private static final long KEPT_MILLIS = Duration.ofDays(7).toMillis();

    private final ReplicaContext context;
    private final StoredState stored;
    private final DivergenceGuard guard;
    private final GivenReplies given;

    /** The number of lines for the current difference. */
    private long reported;

    OverruledReplies(ReplicaContext context, StoredState stored, DivergenceGuard guard, GivenReplies given) {
        this.context = context;
        this.stored = stored;
        this.guard = guard;
        this.given = given;
    }

    /** Reports the replies that these verdicts overrule, and ends a list that has expired. */
    void update(List<Divergence> verdicts) {
        List<OverruledReply> listed = stored.overruled();
        if (!listed.isEmpty()
                && context.host().wallMillis() - listed.get(listed.size() - 1).getTimeMillis() > KEPT_MILLIS) {
            stored.setOverruled(List.of());
        }
        if (!guard.isOverruled()) {
            reported = 0;
            return;
        }
        boolean isOutvoted =
                verdicts.stream().anyMatch(verdict -> verdict.replica().equals(context.self()));
        verdicts.stream()
                .filter(verdict -> !verdict.isOfState() && verdict.replica().equals(context.self()) == isOutvoted)
                // If the beginning of the difference is unknown, any reply may be wrong.
                .mapToLong(verdict -> verdict.isFirst() ? verdict.index() : 1)
                .min()
                .ifPresent(index -> given.takeFrom(index).forEach(this::report));
    }

    private void report(String line) {
        reported++;
        if (reported <= GivenReplies.KEPT_MAX) {
            LOG.error("{}: overruled: {}", context.name(), markIfLast(line, GivenReplies.KEPT_MAX));
        }
        if (reported <= LISTED_MAX) {
            List<OverruledReply> listed = new ArrayList<>(stored.overruled());
            listed.add(OverruledReply.newBuilder()
                    .setText(markIfLast(line, LISTED_MAX))
                    .setTimeMillis(context.host().wallMillis())
                    .build());
            stored.setOverruled(listed.subList(Math.max(0, listed.size() - LISTED_MAX), listed.size()));
        }
    }

    private String markIfLast(String line, int linesMax) {
        return reported == linesMax ? line + "; later replies are overruled too, but not shown" : line;
    }
}
