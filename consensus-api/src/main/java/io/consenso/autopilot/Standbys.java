// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.autopilot;

import io.consenso.Membership;
import io.consenso.PeerId;
import java.util.List;

/**
 * Finds the steps that make the wanted stand-bys learners. Each is one entry, and waits for no learner to catch up. The
 * {@link MembershipReconciler} demotes voters, and removes the members that have lost their storage.
 */
record Standbys(GroupView now, PeerHealth peerHealth) {
    /**
     * Adds only a process that has the same list. One with another list may have been emptied to join the history of a
     * take-over.
     */
    List<Step> additions() {
        Membership members = now.members();
        return now.wanted().standbys().stream()
                .filter(peer -> members.contains(peer) ? hasMoved(peer) : isAvailable(peer))
                .<Step>map(peer -> new Step.Change(
                        (members.contains(peer) ? "stores the address of the stand-by " : "adds the stand-by ") + peer,
                        members.withLearner(peer, now.wanted().address(peer))))
                .toList();
    }

    private boolean hasMoved(PeerId peer) {
        return now.members().learners().contains(peer)
                && !now.members().member(peer).address().equals(now.wanted().address(peer));
    }

    private boolean isAvailable(PeerId peer) {
        return peerHealth.isUsable(peer)
                && !now.says(peer, Report::isWitness)
                && now.disagreement(List.of(peer)).isEmpty();
    }

    /** Returns what the group still waits for, once its voters are as wanted. */
    Step restOrWait() {
        List<PeerId> all = now.wanted().standbys();
        List<PeerId> witnesses = now.saying(all, Report::isWitness);
        List<PeerId> foreign = all.stream().filter(peerHealth::isForeign).toList();
        List<PeerId> lacking =
                all.stream().filter(peer -> !peerHealth.isHealthy(peer)).toList();
        if (!witnesses.isEmpty()) {
            return Step.Wait.fault(witnesses + " store no commands, so they cannot be stand-bys; start them with data");
        } else if (!foreign.isEmpty()) {
            return Step.Wait.fault("the stand-by " + peerHealth.describe(foreign));
        }
        return now.disagreement(all)
                .orElseGet(() -> lacking.isEmpty()
                        ? new Step.Rest()
                        : Step.Wait.expected("the stand-by " + peerHealth.describe(lacking)));
    }
}
