// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.ForeignText;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import io.consenso.runtime.Replica;
import io.consenso.spi.Host;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;

/**
 * Keeps a process that is stopped and not wanted alive until the group can do without it. Its times count from its
 * creation, so leaving several groups takes no longer than leaving one. Thread-safe.
 */
final class GracefulLeave {
    private static final Logger LOG = ForeignText.logger(Autopilot.class);

    private final Replica replica;
    private final PeerId self;
    private final Host host;
    private final WantedReader reader;
    private final ReportExchange exchange;
    private final AutopilotOptions options;
    private final long beganNanos;
    private final CompletableFuture<Boolean> read;
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();
    private volatile boolean isLeaving;

    /** Begins to read the list, which may have changed a moment ago. */
    GracefulLeave(Replica replica, WantedReader reader, ReportExchange exchange, AutopilotOptions options) {
        this.replica = replica;
        this.reader = reader;
        this.exchange = exchange;
        this.options = options;
        self = replica.node().self();
        host = replica.node().host();
        beganNanos = host.nanoTime();
        read = reader.readNow();
    }

    /** Waits for the list. If the source fails or hangs, the last list counts. */
    void awaitList() {
        if (isNeeded()) {
            await(CompletableFuture.anyOf(read, left), Math.min(options.settleNanos(), timeoutNanos()));
        }
        isLeaving = true;
        check();
        if (!left.isDone()) {
            LOG.info("{}/{}: is not wanted any more, and stops when the group has removed it", replica.group(), self);
        }
    }

    /** Call it after {@link #awaitList}. */
    void awaitRemoval() {
        await(left, timeoutNanos());
        if (!left.isDone()) {
            LOG.warn(
                    "{}/{}: stops before its removal: {}",
                    replica.group(),
                    self,
                    replica.advice().orElse("the leader does not answer"));
        }
    }

    private void await(CompletableFuture<?> future, long nanosMax) {
        host.await(future, Math.max(0, nanosMax - passedNanos()));
    }

    /** Ends the wait if it has no more purpose. */
    void check() {
        Wanted wanted = reader.get(beganNanos);
        if (isLeaving && (wanted.members().isEmpty() || wanted.contains(self) || !isNeeded())) {
            end();
        }
    }

    void end() {
        left.complete(true);
    }

    /** Returns whether half of the time has passed without a removal. */
    boolean stopsSoon() {
        return isLeaving && 2 * passedNanos() >= timeoutNanos();
    }

    private boolean isNeeded() {
        List<Report> reports = exchange.answersSince(host.nanoTime() - options.freshNanos()).values().stream()
                .map(Answer::report)
                .toList();
        boolean takesPart = replica.standing().founders().isPresent() || isAwaitedByFounder(reports);
        return takesPart && replica.health().isLive() && !isRemoved(reports);
    }

    private boolean isAwaitedByFounder(Collection<Report> reports) {
        return reports.stream()
                .anyMatch(report -> report.phase() == Phase.FOUNDING
                        && report.standing().founders().orElseThrow().isVoter(self));
    }

    /** The log of this replica is not enough: the group needs a member until its removal is committed. */
    private boolean isRemoved(Collection<Report> reports) {
        long index = replica.status().membership().index();
        return reports.stream()
                .anyMatch(report -> !report.ledMembers().isEmpty()
                        && !report.ledMembers().contains(self)
                        && report.membersIndex() >= index);
    }

    private long passedNanos() {
        return host.nanoTime() - beganNanos;
    }

    private long timeoutNanos() {
        return options.leaveTimeout().toNanos();
    }
}
