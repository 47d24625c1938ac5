// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Divergence;
import io.consenso.PeerId;
import io.consenso.runtime.internal.outcome.divergence.DivergenceState.Reaction;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * The state that the reports of the members give a replica, with the evidence for it.
 *
 * @param outvoted the verdict of a majority against the replica
 * @param undecided the verdicts on peers that differ from the replica, where no majority has decided
 * @param opponents the peers that differ from the replica and may be right
 */
record VoteResult(
        DivergenceState state, Optional<Divergence> outvoted, List<Divergence> undecided, List<PeerId> opponents) {
    /**
     * Decides the state of a replica. This is a pure function.
     *
     * @param verdicts the members that differ, as {@link DigestVote} has found them
     * @param bearsOut whether the digests of a peer confirm a verdict. A peer that confirms none takes no side
     */
    static VoteResult of(
            PeerId self, List<Divergence> verdicts, DigestReports reports, BiPredicate<PeerId, Divergence> bearsOut) {
        Optional<Divergence> outvoted = verdicts.stream()
                .filter(verdict -> verdict.isOutvoted() && verdict.replica().equals(self))
                .findFirst();
        List<Divergence> undecided = verdicts.stream().filter(reports::isOpen).toList();
        List<PeerId> named = verdicts.stream().map(Divergence::replica).toList();
        // A member that reports a verdict against itself has already lost, whichever builds run now.
        boolean hasAccepted = outvoted.isPresent() && reports.reportOf(self).hasVerdict();
        List<Divergence> atIssue = outvoted.map(List::of).orElse(verdicts);
        List<PeerId> takingSides = reports.members().stream()
                .filter(peer -> !peer.equals(self) && !reports.reportOf(peer).hasVerdict())
                .filter(peer -> hasAccepted
                        || named.contains(peer)
                        || atIssue.stream().anyMatch(verdict -> bearsOut.test(peer, verdict)))
                .toList();
        // An outvoted replica differs from the majority, which no verdict names. Any other differs from the named
        // peers.
        List<PeerId> differing = takingSides.stream()
                .filter(peer -> named.contains(peer) != outvoted.isPresent())
                .toList();
        List<PeerId> opponents = outvoted.isPresent()
                ? differing
                : undecided.stream().map(Divergence::replica).toList();
        List<PeerId> older =
                takingSides.stream().filter(peer -> reports.isNewer(self, peer)).toList();
        boolean isNewBuild = !older.isEmpty() && differing.containsAll(older);

        DivergenceState state;
        if (outvoted.isEmpty() && undecided.isEmpty()) {
            state = isNewBuild ? DivergenceState.NEW_BUILD_UNOPPOSED : DivergenceState.UNDISPUTED;
        } else if (!hasAccepted && opponents.stream().allMatch(peer -> reports.isNewer(peer, self))) {
            state = isNewBuild ? DivergenceState.MIDDLE_BUILD : DivergenceState.OLD_BUILD;
        } else if (outvoted.isPresent()) {
            state = isNewBuild ? DivergenceState.NEW_BUILD_OUTVOTED : DivergenceState.OUTVOTED;
        } else {
            state = isNewBuild ? DivergenceState.NEW_BUILD_UNDECIDED : DivergenceState.UNDECIDED;
        }
        return new VoteResult(state, outvoted, undecided, opponents);
    }

    /** Returns the verdict that this replica must accept. */
    Optional<Divergence> lost() {
        return outvoted.filter(_ -> state.reaction() == Reaction.HALT);
    }
}
