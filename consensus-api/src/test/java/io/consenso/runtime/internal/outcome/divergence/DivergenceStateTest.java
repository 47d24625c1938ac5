// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.DIFFERS_FROM_SEAL;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.OLD_BUILD;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.OUTVOTED;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.TOLERANT;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.UNDISPUTED;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.Version;
import io.consenso.runtime.internal.outcome.divergence.DigestReports.MemberReport;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard.Decision;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard.Tolerance;
import io.consenso.runtime.internal.outcome.divergence.DivergenceState.Reaction;
import io.consenso.runtime.proto.DigestReport;
import io.consenso.runtime.proto.Verdict;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the decision of voter A, from the digests of three voters to the answers of its guard. */
class DivergenceStateTest {
    private static final PeerId A = PeerId.of("a");
    private static final PeerId B = PeerId.of("b");
    private static final PeerId C = PeerId.of("c");
    private static final long INDEX = 7;
    private static final Mismatch MISMATCH = new Mismatch(INDEX, true, false, "another reply");
    private static final Set<DivergenceState> VOTED = EnumSet.complementOf(EnumSet.of(DIFFERS_FROM_SEAL, TOLERANT));
    private static final Allowed NOTHING = new Allowed(false, false, false, false, false);

    private enum Source {
        COMPUTED,
        REPLAYED,
        COPIED,
        SILENT
    }

    private record Voter(PeerId id, int digest, int build, Source source) {}

    private record Allowed(boolean serve, boolean seal, boolean snapshot, boolean share, boolean raise) {
        static Allowed by(DivergenceGuard guard) {
            return new Allowed(
                    guard.mayServe(),
                    guard.maySeal(),
                    guard.mayTakeSnapshot(),
                    guard.isUndisputed(),
                    guard.mayRaiseVersion());
        }
    }

    @Test
    void allCasesOfThreeVotersKeepTheRules() {
        Set<DivergenceState> reached = EnumSet.noneOf(DivergenceState.class);
        for (Source source : List.of(Source.COMPUTED, Source.REPLAYED, Source.COPIED)) {
            // Only the relation to the digest and the build of A matters, so these two are fixed.
            Voter self = new Voter(A, 1, 2, source);
            for (Voter b : variantsOf(B)) {
                for (Voter c : variantsOf(C)) {
                    List<Voter> heard = Stream.of(self, b, c)
                            .filter(voter -> voter.source() != Source.SILENT)
                            .toList();
                    VoteResult result = vote(heard, Set.of());
                    checkRules(self, heard, result);
                    reached.add(result.state());
                }
            }
        }
        assertThat(reached).isEqualTo(VOTED);
    }

    private static void checkRules(Voter self, List<Voter> heard, VoteResult result) {
        List<Voter> differing =
                heard.stream().filter(peer -> peer.digest() != self.digest()).toList();
        // A peer that differs may be right, unless it replays or a majority confirms A.
        List<Voter> opponents = differing.stream()
                .filter(peer -> peer.source() != Source.REPLAYED && !hasMajority(self, heard))
                .toList();
        // A loses against a majority, unless that consists of newer builds.
        boolean isOld = !opponents.isEmpty() && opponents.stream().allMatch(peer -> peer.build() > self.build());
        boolean hasLost = !isOld && differing.stream().anyMatch(peer -> hasMajority(peer, heard));
        // A may have to go back if there are older builds, and it differs from all of them.
        List<Voter> older =
                heard.stream().filter(peer -> peer.build() < self.build()).toList();
        boolean mayGoBack = !older.isEmpty() && differing.containsAll(older);
        // Only a state beyond doubt may spread. A loser does not seal. A build that may go back keeps its snapshot.
        boolean isBeyondDoubt = opponents.isEmpty() && !mayGoBack;
        Allowed allowed = new Allowed(true, !hasLost, !mayGoBack, isBeyondDoubt, isBeyondDoubt);
        // With haltOnDivergence, a loser does nothing, and neither does a new build that has an opponent.
        boolean isHeld = hasLost || (mayGoBack && !opponents.isEmpty());

        DivergenceState state = result.state();
        String name = state + " for " + heard;
        assertThat(result.opponents())
                .as(name)
                .isEqualTo(opponents.stream().map(Voter::id).toList());
        assertThat(result.lost().isPresent()).as(name).isEqualTo(hasLost);
        assertThat(state.reaction() == Reaction.HALT).as(name).isEqualTo(hasLost);
        assertThat(state.isReady()).as(name).isEqualTo(isBeyondDoubt || isOld);
        assertThat(Allowed.by(guard(Tolerance.NONE, state, Reaction.CONTINUE)))
                .as(name)
                .isEqualTo(allowed);
        assertThat(Allowed.by(guard(Tolerance.NONE, state, state.reaction())))
                .as(name)
                .isEqualTo(isHeld ? NOTHING : allowed);
    }

    /** Replays and copies have no vote. */
    private static boolean hasMajority(Voter voter, List<Voter> heard) {
        long votes = heard.stream()
                .filter(other -> other.digest() == voter.digest() && other.source() == Source.COMPUTED)
                .count();
        return votes >= 2;
    }

    @Test
    void anAcceptedVerdictSurvivesAnUpgradeOfTheMajority() {
        List<Voter> oddA = List.of(computed(A, 2, 1), computed(B, 1, 2), computed(C, 1, 2));
        assertThat(vote(oddA, Set.of()).state()).isEqualTo(OLD_BUILD);
        assertThat(vote(oddA, Set.of(A)).state()).isEqualTo(OUTVOTED);
        List<Voter> oddC = List.of(computed(A, 1, 2), computed(B, 1, 2), computed(C, 2, 1));
        assertThat(vote(oddC, Set.of(C)).state()).isEqualTo(UNDISPUTED);
    }

    @Test
    void aMismatchHoldsEveryStateUnlessItIsTolerated() {
        for (DivergenceState state : VOTED) {
            for (Tolerance tolerance : Tolerance.values()) {
                DivergenceGuard guard = guard(tolerance, state, Reaction.CONTINUE);
                Allowed before = Allowed.by(guard);
                boolean isOutvoted = tolerance == Tolerance.REPLIES && state.reaction() == Reaction.HALT;
                Allowed tolerated = new Allowed(true, !isOutvoted, true, !isOutvoted, false);
                guard.setMismatch(MISMATCH);
                assertThat(Allowed.by(guard)).isEqualTo(tolerance == Tolerance.NONE ? NOTHING : tolerated);
                guard.setOtherRejection(MISMATCH);
                assertThat(Allowed.by(guard)).isEqualTo(tolerance == Tolerance.ALL ? tolerated : NOTHING);
                guard.setMismatch(null);
                assertThat(Allowed.by(guard)).isEqualTo(before);
            }
        }
    }

    @Test
    void theListenerSeesEachChangeOnceAndUnderTheLock() {
        DivergenceGuard guard = new DivergenceGuard(Tolerance.REPLIES);
        List<Allowed> seen = new ArrayList<>();
        guard.onChange(() -> {
            assertThat(Thread.holdsLock(guard)).isTrue();
            seen.add(Allowed.by(guard));
        });
        guard.setMismatch(null);
        guard.setOtherRejection(MISMATCH);
        guard.setMismatch(MISMATCH);
        guard.setDecision(new Decision(UNDISPUTED, Reaction.CONTINUE, MISMATCH, Optional.empty()));
        guard.setMismatch(null);
        assertThat(seen)
                .containsExactly(
                        NOTHING, new Allowed(true, true, true, true, false), new Allowed(true, true, true, true, true));
    }

    private static Voter computed(PeerId id, int digest, int build) {
        return new Voter(id, digest, build, Source.COMPUTED);
    }

    private static List<Voter> variantsOf(PeerId id) {
        List<Voter> all = new ArrayList<>();
        for (int digest = 1; digest <= 3; digest++) {
            for (int build = 1; build <= 3; build++) {
                for (Source source : Source.values()) {
                    all.add(new Voter(id, digest, build, source));
                }
            }
        }
        return all;
    }

    private static VoteResult vote(List<Voter> heard, Set<PeerId> withAcceptedVerdict) {
        DigestReports reports = new DigestReports();
        DigestVote vote = new DigestVote(A, false, reports::votesOnResults);
        for (Voter voter : heard) {
            DigestReport.Builder report = DigestReport.newBuilder()
                    .setOrigin(INDEX)
                    .setReplays(voter.source() == Source.REPLAYED)
                    .setCopiedAt(voter.source() == Source.COPIED ? INDEX : 0);
            if (withAcceptedVerdict.contains(voter.id())) {
                report.setVerdict(Verdict.newBuilder().setIndex(INDEX));
            }
            reports.put(voter.id(), new MemberReport(1, new Version(1, voter.build()), report.build()));
            vote.report(voter.id(), new Digests(INDEX - 1, 0, voter.digest()));
        }
        vote.judge(Set.of(A, B, C), Set.of(A, B, C), true);
        return VoteResult.of(A, List.copyOf(vote.verdicts()), reports, vote::isBorneOutBy);
    }

    private static DivergenceGuard guard(Tolerance tolerance, DivergenceState state, Reaction reaction) {
        DivergenceGuard guard = new DivergenceGuard(tolerance);
        guard.setDecision(new Decision(state, reaction, null, Optional.empty()));
        return guard;
    }
}
