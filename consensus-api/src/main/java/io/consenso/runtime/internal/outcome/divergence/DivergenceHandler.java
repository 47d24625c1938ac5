// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.core.log.JdkChange;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DivergenceGuard.Decision;
import io.consenso.runtime.internal.outcome.divergence.DivergenceState.Reaction;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Acts on the result of a vote: it informs the {@link DivergenceGuard}, hands over the leadership, or halts the
 * replica. While the replica is held or not ready, it repeats the exchange of digests in rounds. Loop lane only.
 */
final class DivergenceHandler {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Dispute");
    private static final long ROUND_NANOS = Duration.ofMillis(500).toNanos();

    /** A replica that has caught up gives its peers this many rounds to clear it. */
    private static final int ROUNDS_MAX = 3;

    private static final String GO_BACK = "go back to the former build and keep the data";
    private static final String GO_BACK_OR_REBUILD = "if this is a new build, " + GO_BACK
            + "; if the others run a new build, take them back, because this may be the only correct copy; otherwise"
            + " move its data aside and keep it, start it with an empty directory,"
            + " and replace its storage to rebuild it";
    private static final String DECIDE = "if one is a new build, " + GO_BACK
            + "; otherwise compare them with local queries, keep the right one, and rebuild the others,"
            + " but keep their directories";
    private static final String ACCEPTED = "haltOnDivergence(false) accepts that, so keep the data;"
            + " to give all members one state, complete a rollout with a higher version";
    private static final String REPLIES_MAY_DIFFER = ". If the replies may differ, set haltOnDivergence(false)";
    private static final String NO_ROW = "; a check names no row, so keep the directory to find the cause";
    private static final String REPLAY_ADVICE = "; start the build that has acknowledged it, with the same data."
            + " If this is that build, its state machine is not deterministic, or its snapshot is wrong";

    private final ReplicaContext context;
    private final StoredState stored;
    private final DivergenceGuard guard;
    private final DivergenceSearch.Events events;
    private final Runnable exchange;

    /**
     * The verdict against this replica from before its start, while that verdict stands. It does not halt the replica
     * at once, because the restart may have corrected the state.
     */
    private Optional<Divergence> inherited;

    private @Nullable Mismatch mismatch;
    private int roundsSinceMismatch;

    /** The consecutive rounds in which the replica was held or awaited a vote, and had applied and checked all it could. */
    private int settledRounds;

    private boolean isTimerArmed;
    private boolean isHalting;

    /** @param exchange exchanges digests with the peers, and then calls {@link #decide} */
    DivergenceHandler(
            ReplicaContext context,
            StoredState stored,
            DivergenceGuard guard,
            Optional<Divergence> inherited,
            DivergenceSearch.Events events,
            Runnable exchange) {
        this.context = context;
        this.stored = stored;
        this.guard = guard;
        this.events = events;
        this.exchange = exchange;
        this.inherited = inherited;
    }

    /**
     * Applies the newest findings.
     *
     * @param verdicts the verdicts that are certain
     * @param confirmedAt the last entry at which a majority has the results of this replica, or 0
     */
    void decide(VoteResult vote, List<Divergence> verdicts, DigestReports reports, long confirmedAt) {
        Optional<Divergence> lost = vote.lost();
        inherited = inherited.filter(verdict -> lost.isPresent() && lost.get().isOfState() == verdict.isOfState());
        Mismatch excused = excuse(vote, confirmedAt);
        boolean haltsOnDivergence = context.options().haltOnDivergence().orElse(events.hasFeatures());
        Reaction reaction = haltsOnDivergence ? vote.state().reaction() : Reaction.CONTINUE;
        Optional<Mismatch> binding =
                Optional.ofNullable(mismatch).filter(found -> found.isBinding() && excused == null);
        Optional<String> problem = binding.map(found -> found.text() + REPLAY_ADVICE)
                .or(() -> problem(vote, verdicts, reports))
                .map(this::withJdk);
        if (guard.acceptsOtherReplies()) {
            problem = problem.map(text -> text + REPLIES_MAY_DIFFER);
        }
        publish(new Decision(vote.state(), reaction, excused, problem));
        Mismatch open = guard.openMismatch();
        boolean isSettled = settledRounds >= (events.isAlone() ? 1 : ROUNDS_MAX);
        if (open != null && open.isBinding() && isSettled) {
            halt(withJdk(open.text() + REPLAY_ADVICE));
        } else if (reaction == Reaction.HALT && (inherited.isEmpty() || isSettled)) {
            halt(problem.orElseThrow());
        } else if (open == null && !guard.maySeal()) {
            // The clients of this leader would get no replies, and only another leader can correct its seals.
            events.handOver(vote.opponents().stream()
                    .filter(peer -> !reports.reportOf(peer).getReplays())
                    .toList());
        }
        if (open != null || reaction != Reaction.CONTINUE || guard.problem().isPresent()) {
            armTimer();
        } else {
            settledRounds = 0;
        }
    }

    /**
     * Returns the current mismatch if it is excused, which means that it no longer holds this replica.
     *
     * <p>Any mismatch is excused once a majority agrees with this replica, because the seal is then wrong. A mismatch
     * that is not binding is also excused when the replica is outvoted, or after a whole round without a majority. The
     * result of the vote then says what the replica may do. Replies that may differ are excused if the replica has caught
     * up, and a whole round has not outvoted it. An excused mismatch stays excused.
     */
    private @Nullable Mismatch excuse(VoteResult vote, long confirmedAt) {
        Mismatch found = guard.mismatch();
        if (found != null && !found.equals(mismatch)) {
            roundsSinceMismatch = 0;
        }
        mismatch = found;
        boolean isExcused = found != null
                && (found.equals(guard.decision().excused())
                        || guard.covers(confirmedAt, found)
                        || (guard.awaitsVote() && vote.lost().isEmpty() && (events.isAlone() || settledRounds > 1))
                        || (!found.isBinding()
                                && (roundsSinceMismatch > 1 || vote.outvoted().isPresent())));
        return isExcused ? found : null;
    }

    private Optional<String> problem(VoteResult vote, List<Divergence> verdicts, DigestReports reports) {
        if (vote.state().isReady()) {
            return Optional.empty();
        }
        Divergence shown =
                vote.outvoted().or(() -> vote.undecided().stream().findFirst()).orElseGet(() -> verdicts.getFirst());
        String difference = Stream.concat(Stream.of(context.self()), reports.members().stream())
                .map(member -> reports.reportOf(member).getDifference())
                .filter(text -> !text.isEmpty() && !shown.isOfState())
                .findFirst()
                .map(text -> ": " + text)
                .orElse(shown.isOfState() ? NO_ROW : "");
        boolean isAccepted = guard.tolerance() == DivergenceGuard.Tolerance.ALL && !shown.isOfState();
        String advice = switch (vote.state()) {
            case OUTVOTED -> GO_BACK_OR_REBUILD;
            case UNDECIDED -> DECIDE;
            default -> "this build differs from the older one, so " + GO_BACK;
        };
        return Optional.of(shown + difference + "; " + (isAccepted ? ACCEPTED : advice));
    }

    private String withJdk(String problem) {
        return problem + JdkChange.asCause(stored, context).map(". "::concat).orElse("");
    }

    private void publish(Decision decision) {
        Decision before = guard.decision();
        guard.setDecision(decision);
        if (!decision.hasEffectOf(before)) {
            Mismatch excused = decision.excused();
            if (excused != null && !excused.equals(before.excused()) && !guard.acceptsDifferences()) {
                LOG.warn("{}: differs from a seal in the log: {}", context.name(), excused.text());
            }
            if (!decision.problem().equals(before.problem())) {
                decision.problem().ifPresent(text -> LOG.error("{}: {}", context.name(), text));
            }
            events.decisionChanged();
        }
    }

    /** Halts after this run of the loop, which stores the verdict. */
    private void halt(String reason) {
        if (!isHalting) {
            isHalting = true;
            events.after(0, () -> {
                // Send a last report, because a halted replica does not answer its peers.
                exchange.run();
                events.halt(new IllegalStateException(reason));
            });
        }
    }

    private void armTimer() {
        if (!isTimerArmed) {
            isTimerArmed = true;
            events.after(ROUND_NANOS, this::nextRound);
        }
    }

    private void nextRound() {
        isTimerArmed = false;
        roundsSinceMismatch++;
        boolean isChecking = inherited
                .filter(verdict -> verdict.isOfState() && events.isChecking(verdict.index()))
                .isPresent();
        boolean isSettled = guard.isStalled() || (events.hasCaughtUp() && !isChecking);
        settledRounds = isSettled && (!guard.mayServe() || guard.awaitsVote()) ? settledRounds + 1 : 0;
        exchange.run();
    }
}
