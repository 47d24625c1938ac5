// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Divergence;
import io.consenso.PeerId;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * Where a replica stands among members that differ.
 *
 * @param outvoted the verdict against it
 * @param undecided its differences from peers that no majority has decided
 * @param opponents the peers that differ from it and may be right
 * @param isOldBuild whether all of them run newer builds. A new build never outvotes the one that it replaces
 * @param isNewBuild whether it differs from older builds, and agrees with none
 */
record VoteResult(
        Optional<Divergence> outvoted,
        List<Divergence> undecided,
        List<PeerId> opponents,
        boolean isOldBuild,
        boolean isNewBuild) {
    /** @param bearsOut whether the digests of a peer bear out a verdict. Otherwise it takes no side */
    static VoteResult of(
            PeerId self, List<Divergence> verdicts, DigestReports opinions, BiPredicate<PeerId, Divergence> bearsOut) {
        Optional<Divergence> outvoted = verdicts.stream()
                .filter(verdict -> verdict.isOutvoted() && verdict.replica().equals(self))
                .findFirst();
        List<Divergence> undecided = verdicts.stream().filter(opinions::isOpen).toList();
        List<PeerId> named = verdicts.stream().map(Divergence::replica).toList();
        // A member that admits a verdict has lost against its own build, whichever builds run now.
        boolean admits = outvoted.isPresent() && opinions.reportOf(self).hasVerdict();
        List<Divergence> atIssue = outvoted.map(List::of).orElse(verdicts);
        List<PeerId> peers = opinions.members().stream()
                .filter(peer -> !peer.equals(self) && !opinions.reportOf(peer).hasVerdict())
                .filter(peer -> admits
                        || named.contains(peer)
                        || atIssue.stream().anyMatch(verdict -> bearsOut.test(peer, verdict)))
                .toList();
        List<PeerId> differing = peers.stream()
                .filter(peer -> named.contains(peer) != outvoted.isPresent())
                .toList();
        List<PeerId> opponents = outvoted.isPresent()
                ? differing
                : undecided.stream().map(Divergence::replica).toList();
        List<PeerId> older =
                peers.stream().filter(peer -> opinions.isNewer(self, peer)).toList();
        return new VoteResult(
                outvoted,
                undecided,
                opponents,
                !admits
                        && (outvoted.isPresent() || !opponents.isEmpty())
                        && opponents.stream().allMatch(peer -> opinions.isNewer(peer, self)),
                !older.isEmpty() && differing.containsAll(older));
    }

    boolean isDisputed() {
        return outvoted.isPresent() || !undecided.isEmpty();
    }

    /** Returns the verdict that this replica must accept. */
    Optional<Divergence> lost() {
        return outvoted.filter(verdict -> !isOldBuild);
    }
}
