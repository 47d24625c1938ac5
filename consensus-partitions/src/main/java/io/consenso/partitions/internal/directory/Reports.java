// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.directory;

import io.consenso.partitions.internal.base.Settings;
import io.consenso.partitions.proto.Holdings;
import io.consenso.partitions.proto.NodeState;
import io.consenso.partitions.proto.Reply;
import io.consenso.partitions.proto.Report;
import io.consenso.spi.Host;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The last report of each node to this leader. Nothing of it is stored. */
final class Reports {
    private static final int NODES_MAX = 2_000;

    private final Settings settings;
    private final RandomGenerator random;
    private final long beganNanos;
    private final SortedMap<String, Session> sessions = new TreeMap<>();
    private long revision;

    /** The nodes that have reported since the last new disk has started. */
    private final Set<String> survivors = new HashSet<>();

    /** What a node has said. */
    record NodeReport(NodeState state, Holdings holdings) {
        boolean isFull() {
            return state.hasFreeBytes() && state.getFreeBytes() == 0;
        }
    }

    private static final class Session {
        private long ticket;
        private long holdingsVersion;
        private long heardAtNanos;
        private long hadSpaceAtNanos;
        private @Nullable NodeReport reported;
    }

    Reports(Settings settings, Host host) {
        this.settings = settings;
        random = host.random();
        beganNanos = host.nanoTime();
    }

    /** Records a report, unless it is late or incomplete. Returns the beginning of the reply. */
    Reply.Builder add(String node, Report report, long nowNanos) {
        if (sessions.size() >= NODES_MAX && !sessions.containsKey(node)) {
            sessions.values().removeIf(old -> !isFresh(old, nowNanos));
        }
        Session session = sessions.computeIfAbsent(node, _ -> new Session());
        boolean isInOrder = session.ticket != 0 && report.getTicket() == session.ticket;
        NodeReport before = session.reported;
        Holdings holdings = report.hasHoldings()
                ? report.getHoldings()
                : before != null && session.holdingsVersion == report.getHoldingsVersion() ? before.holdings() : null;
        if (isInOrder && holdings != null) {
            NodeReport now = new NodeReport(report.getState(), holdings);
            revision += now.equals(before) ? 0 : 1;
            if (!now.state().getFilled() && (before == null || before.holdings().getRun() != holdings.getRun())) {
                survivors.clear();
            }
            survivors.add(node);
            session.reported = now;
            session.holdingsVersion = report.getHoldingsVersion();
            session.heardAtNanos = nowNanos;
            if (before == null || !now.isFull()) {
                session.hadSpaceAtNanos = nowNanos;
            }
        }
        if (isInOrder || session.ticket == 0) {
            session.ticket = random.nextLong() | 1;
        }
        return Reply.newBuilder().setTicket(session.ticket).setHoldingsVersion(session.holdingsVersion);
    }

    /** Returns a number that changes with the content of any report. */
    long revision() {
        return revision;
    }

    Set<String> survivors() {
        return Set.copyOf(survivors);
    }

    private boolean isFresh(Session session, long nowNanos) {
        return session.reported != null && nowNanos - session.heardAtNanos <= settings.freshNanos();
    }

    SortedMap<String, NodeReport> fresh(long nowNanos) {
        SortedMap<String, NodeReport> fresh = new TreeMap<>();
        sessions.forEach((node, session) -> {
            if (session.reported != null && isFresh(session, nowNanos)) {
                fresh.put(node, session.reported);
            }
        });
        return fresh;
    }

    /** Returns whether the node has been silent or full for longer than a restart or a compaction usually takes. */
    boolean isUnavailable(String node, long nowNanos) {
        Session session = sessions.get(node);
        long sinceNanos = session == null || session.reported == null ? beganNanos : session.hadSpaceAtNanos;
        return nowNanos - sinceNanos > settings.graceNanos();
    }

    /** Returns for how long this leader has not heard the node. The time before its election does not count. */
    long silentNanos(String node, long nowNanos) {
        Session session = sessions.get(node);
        return nowNanos - (session == null || session.reported == null ? beganNanos : session.heardAtNanos);
    }
}
