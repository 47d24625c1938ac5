// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli.internal.log;

import io.consenso.ConsensusException;
import io.consenso.runtime.internal.history.commandlog.LoggedCommand;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;

/** Merges the logs of partitions by time. It holds only the next command of each. */
public final class MergedLogs {
    private final List<GroupLog> logs;
    private final BiConsumer<String, ConsensusException> onUnavailable;
    private final Set<String> unavailable = new HashSet<>();
    private final Queue<LogLine> heads = new PriorityQueue<>(
            Comparator.<LogLine>comparingLong(line -> line.command().timeMillis())
                    .thenComparing(line -> line.log().group()));

    /** The listener learns once of each outage of a group. The other groups are still read. */
    public MergedLogs(List<GroupLog> logs, BiConsumer<String, ConsensusException> onUnavailable) {
        this.logs = logs;
        this.onUnavailable = onUnavailable;
    }

    /** Passes on the new commands up to the present ends of the logs. Returns false as soon as the action does. */
    public boolean forEachNew(Predicate<LogLine> action) throws IOException {
        for (GroupLog log : logs) {
            advance(log, true);
        }
        for (LogLine line = heads.poll(); line != null; line = heads.poll()) {
            if (!action.test(line)) {
                return false;
            }
            advance(line.log(), false);
        }
        return true;
    }

    private void advance(GroupLog log, boolean isFirst) throws IOException {
        try {
            if (isFirst) {
                log.reader().findEnd();
            }
            LoggedCommand next = log.reader().next();
            if (next != null) {
                heads.add(new LogLine(log, next));
            }
            unavailable.remove(log.group());
        } catch (ConsensusException.NotLeader | ConsensusException.Overloaded e) {
            if (unavailable.add(log.group())) {
                onUnavailable.accept(log.group(), e);
            }
        }
    }
}
