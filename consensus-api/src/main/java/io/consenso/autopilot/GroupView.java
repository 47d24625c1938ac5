// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Standing.Phase;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Predicate;

/**
 * All that a process knows when it decides on its next step.
 *
 * @param members those in the log of this replica
 * @param membersSinceNanos when this process first saw these members, or itself as one of them
 * @param answers the recent answers, with the report of this process
 * @param heardLately the peers that have answered, though perhaps not recently
 * @param metGroupAt the first peer that has shown this process that a group exists
 */
record GroupView(
        PeerId self,
        Wanted wanted,
        Membership members,
        long membersSinceNanos,
        SortedMap<PeerId, Answer> answers,
        Set<PeerId> heardLately,
        Optional<PeerId> metGroupAt) {

    Report own() {
        return report(self).orElseThrow();
    }

    Optional<Report> report(PeerId peer) {
        return Optional.ofNullable(answers.get(peer)).map(Answer::report);
    }

    /** Returns whether the peer has answered, and its report meets the condition. */
    boolean says(PeerId peer, Predicate<Report> condition) {
        return report(peer).filter(condition).isPresent();
    }

    /** Returns whether the peer says that it is no member, or has been silent for long. */
    boolean isGone(PeerId peer) {
        Optional<Report> report = report(peer);
        return report.isPresent() ? report.get().phase() != Phase.MEMBER : !heardLately.contains(peer);
    }

    /** Returns those of the peers that have answered with a report that meets the condition. */
    List<PeerId> saying(Collection<PeerId> peers, Predicate<Report> condition) {
        return peers.stream().filter(peer -> says(peer, condition)).toList();
    }

    /** Returns why the list of this process cannot be followed: it is unknown, or one of these peers has another one. */
    Optional<Step> disagreement(Collection<PeerId> peers) {
        if (wanted.failure().isPresent()) {
            return Optional.of(Step.Wait.fault(
                    "cannot read the wanted members: " + wanted.failure().get()));
        }
        return saying(peers, report -> !report.wanted().equals(wanted.members())).stream()
                .findFirst()
                .map(peer -> Step.Wait.expected(
                        difference(peer, report(peer).orElseThrow().wanted())));
    }

    private String difference(PeerId peer, SortedMap<PeerId, String> other) {
        if (other.isEmpty()) {
            return "waits until " + peer + " can read the wanted members; see its log";
        }
        boolean isInIds = !other.keySet().equals(wanted.members().keySet());
        return "waits until all agree on the members: " + self + " wants "
                + (isInIds ? wanted.members().keySet() : wanted.members()) + ", " + peer + " wants "
                + (isInIds ? other.keySet() : other) + "; give them the same list";
    }

    /** Returns the step, unless it changes something and the list of this process is new. */
    Step ifSettled(Step step) {
        return wanted.isSettled() || step instanceof Step.Wait || step instanceof Step.Rest
                ? step
                : Step.Wait.expected("waits a moment, in case the wanted members change again");
    }
}
