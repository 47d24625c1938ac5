// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.request;

import io.consenso.PeerId;
import io.consenso.internal.calls.SlowLog;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out where requests have waited, for the log of slow requests and the maximum latency. Of the commands that travel
 * together, it times only the oldest.
 */
public final class RequestTimes {
    private static final List<String> COMMAND_STAGES =
            List.of("in the queue", "for the commit", "behind earlier work", "in apply");
    private static final List<String> QUERY_STAGES = List.of("for the leader", "behind earlier work", "in the query");

    private final ReplicaContext context;
    private final RequestCounts counts;
    private final SlowLog commands;
    private final SlowLog queries;
    private final Timeline committed = new Timeline();

    /** When the first entry was committed. The wait for the start of the group does not count. */
    private volatile long startedNanos = Long.MIN_VALUE;

    // Of the entry that is being applied.
    private long index;
    private long committedNanos;
    private long beganNanos;

    /** When the commands of a session have entered and left the queue, by sequence number. */
    record OfSession(Timeline arrived, Timeline sent) {
        OfSession() {
            this(new Timeline(), new Timeline());
        }
    }

    RequestTimes(ReplicaContext context, RequestCounts counts) {
        this.context = context;
        this.counts = counts;
        commands = context.node().slowCommands();
        queries = context.node().slowQueries();
    }

    /** Loop lane. */
    public void committed(long lastIndex, long nowNanos) {
        if (startedNanos == Long.MIN_VALUE) {
            startedNanos = nowNanos;
        }
        committed.reach(lastIndex + 1, nowNanos);
    }

    /** Apply lane. */
    public void entryBegins(long entryIndex, long nowNanos) {
        index = entryIndex;
        committedNanos = committed.take(entryIndex, nowNanos);
        beganNanos = nowNanos;
    }

    /** Times a command of the current entry, even if its caller has given up. Apply lane. */
    void applied(OfSession session, long sequence, @Nullable PeerId client) {
        long now = context.host().nanoTime();
        long sent = Math.max(startedNanos, session.sent().take(sequence, committedNanos));
        long arrived = Math.max(startedNanos, session.arrived().take(sequence, sent));
        counts.commands().raiseMax(now - arrived, now);
        if (commands.admits(arrived, now)) {
            String origin = client == null ? "" : " of the client " + client;
            commands.log(
                    context.name() + ": a command" + origin + " at entry " + index,
                    COMMAND_STAGES,
                    arrived,
                    sent,
                    committedNanos,
                    beganNanos,
                    now);
        }
    }

    /** Times a query that has returned or thrown just now. Any thread. */
    public void ran(Read read, long sinceNanos) {
        if (read.isUrgent() || read.refusal != null) {
            return;
        }
        long now = context.host().nanoTime();
        long arrived = Math.min(sinceNanos, Math.max(startedNanos, read.beganNanos));
        counts.queries().raiseMax(now - arrived, now);
        if (queries.admits(arrived, now)) {
            String origin = read.isRemote() ? " of a client" : "";
            queries.log(
                    context.name() + ": a query" + origin,
                    QUERY_STAGES,
                    arrived,
                    Math.max(arrived, read.grantedNanos),
                    sinceNanos,
                    now);
        }
    }
}
