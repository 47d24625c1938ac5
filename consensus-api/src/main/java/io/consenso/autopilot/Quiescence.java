// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import java.util.List;
import java.util.Set;

/**
 * Decides whether an autopilot may rest. That is so if further rounds would change nothing, and the {@link NodeWatch} would
 * report each change that a round could find. One thread at a time.
 *
 * <p>A poll never counts as an answer. After a rest, the autopilot decides only when each peer has answered again, or has
 * been silent for as long as without the rest.
 */
final class Quiescence {
    private final NodeWatch watch;
    private final NodeWatch.Watched watched;
    private final ReportExchange exchange;
    private final AutopilotOptions options;

    private Set<PeerId> contacts = Set.of();
    private Set<PeerId> polled = Set.of();
    private Set<PeerId> answering = Set.of();

    private long polledSinceNanos;
    private long answeringSinceNanos;

    Quiescence(NodeWatch watch, NodeWatch.Watched watched, ReportExchange exchange, AutopilotOptions options) {
        this.watch = watch;
        this.watched = watched;
        this.exchange = exchange;
        this.options = options;
    }

    /** Call it before each question to these peers. */
    void beforeAsk(Set<PeerId> peers, long nowNanos) {
        Set<PeerId> pollable = watch.channel().isSubscribed() ? exchange.answeringPolls(peers) : Set.of();
        if (!peers.equals(contacts) || !pollable.equals(polled)) {
            watch.subscribe(watched, pollable);
            contacts = peers;
            polled = pollable;
            polledSinceNanos = nowNanos;
        }
    }

    /**
     * Returns whether the autopilot rests from now on.
     *
     * @param steps what it has decided in this situation
     */
    boolean tryBegin(GroupView now, List<Step> steps, long newsAtNanos, long nowNanos) {
        if (!now.answers().keySet().equals(answering)) {
            answering = Set.copyOf(now.answers().keySet());
            answeringSinceNanos = nowNanos;
        }
        long unchangedNanos = Math.min(nowNanos - newsAtNanos, nowNanos - polledSinceNanos);
        boolean isWatched = polled.equals(contacts)
                && now.answers().values().stream().allMatch(answer -> nowNanos - answer.askedAtNanos() < unchangedNanos)
                && contacts.stream().allMatch(peer -> watch.isAnswering(peer) == answering.contains(peer));
        boolean mayRest = isWatched
                && now.own().phase() == Phase.MEMBER
                && isFinal(steps, Math.min(unchangedNanos, nowNanos - answeringSinceNanos));
        if (mayRest) {
            exchange.forgetAllBut(answering);
        }
        return mayRest;
    }

    /**
     * Returns whether only news can change these steps. A timeout can end a {@link Step.Wait} without any news, so a
     * wait is final only after the grace period.
     */
    private boolean isFinal(List<Step> steps, long unchangedNanos) {
        return steps.equals(List.of(new Step.Rest()))
                || (unchangedNanos >= options.graceNanos() && steps.stream().allMatch(Step.Wait.class::isInstance));
    }

    /**
     * Subtracts a wait for a permit from the silence of the peers, because they were not asked in that time. A peer
     * that has also stopped answering the polls really is silent, so its time keeps counting.
     */
    void discountSilence(long waitedNanos) {
        for (PeerId peer : contacts) {
            if (!polled.contains(peer) || watch.isAnswering(peer)) {
                exchange.discountSilence(peer, waitedNanos);
            }
        }
    }

    void end() {
        for (PeerId peer : polled) {
            if (answering.contains(peer)) {
                watch.answeredAtNanos(peer).ifPresent(nanos -> exchange.expect(peer, nanos));
            }
        }
    }
}
