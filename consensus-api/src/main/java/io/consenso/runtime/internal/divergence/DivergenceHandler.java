// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Divergence;
import io.consenso.ForeignText;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Decides what follows for this replica if it differs from a seal or from its peers: whether it is ready, serves, or
 * halts. A verdict against it stands until a majority agrees with it again. Loop lane only.
 */
final class DivergenceHandler {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Dispute");
    private static final long ROUND_NANOS = Duration.ofMillis(500).toNanos();

    /** A replica that has caught up gives its peers this many rounds to clear it. */
    private static final int ROUNDS_MAX = 3;

    private static final String GO_BACK = "go back to the former build and keep the data";
    private static final String GO_BACK_OR_REBUILD = "if this is a new build, " + GO_BACK
            + "; otherwise start it with an empty directory, and replace its storage to rebuild it";
    private static final String DECIDE = "if one is a new build, " + GO_BACK
            + "; otherwise compare them with local queries, keep the right one, and rebuild the others";
    private static final String NO_ROW = "; a check names no row, so keep the directory to find the cause";
    private static final String REPLAY_ADVICE = "; start the build that has acknowledged it, with the same data."
            + " If this is that build, its state machine is not deterministic, or its snapshot is wrong";

    private final ReplicaContext context;
    private final DivergenceGuard trust;
    private final DivergenceSearch.Events events;
    private final Runnable asking;

    /** The verdict from before the start, while it stands. */
    private Optional<Divergence> inherited;

    private @Nullable Mismatch mismatch;
    private int roundsSinceMismatch;
    private int settledRounds;
    private boolean isTimerArmed;
    private boolean isHalting;

    /** @param asking exchanges digests with the peers, and then calls {@link #decide} */
    DivergenceHandler(
            ReplicaContext context,
            DivergenceGuard trust,
            Optional<Divergence> inherited,
            DivergenceSearch.Events events,
            Runnable asking) {
        this.context = context;
        this.trust = trust;
        this.events = events;
        this.asking = asking;
        this.inherited = inherited;
    }

    /**
     * Applies the newest findings.
     *
     * @param verdicts those that are certain
     * @param confirmedAt the last entry at which a majority has the results of this replica, or 0
     */
    void decide(VoteResult sides, List<Divergence> verdicts, DigestReports opinions, long confirmedAt) {
        Optional<Divergence> lost = sides.lost();
        inherited = inherited.filter(verdict -> lost.isPresent() && lost.get().isOfState() == verdict.isOfState());
        Mismatch excused = excuse(sides, confirmedAt);
        boolean stops = context.options().haltOnDivergence().orElse(events.hasFeatures());
        boolean isHeld = stops && (lost.isPresent() || (sides.isNewBuild() && sides.isDisputed()));
        Optional<Mismatch> binding =
                Optional.ofNullable(mismatch).filter(found -> found.isBinding() && excused == null);
        Optional<String> problem =
                binding.map(found -> found.text() + REPLAY_ADVICE).or(() -> problem(sides, verdicts, opinions));
        publish(new DivergenceGuard.Ruling(
                excused, isHeld, lost.isPresent(), sides.isNewBuild(), sides.isDisputed(), problem));
        Mismatch open = trust.openMismatch();
        boolean isSettled = settledRounds >= (events.isAlone() ? 1 : ROUNDS_MAX);
        if (open != null && open.isBinding() && isSettled) {
            halt(open.text() + REPLAY_ADVICE);
        } else if (stops && lost.isPresent() && (inherited.isEmpty() || isSettled)) {
            halt(problem.orElseThrow());
        } else if (open == null && !trust.maySeal()) {
            // Its clients would get no replies, and only another leader can correct its seals.
            events.handOver(sides.opponents().stream()
                    .filter(peer -> !opinions.reportOf(peer).getReplays())
                    .toList());
        }
        if (open != null || isHeld || (problem.isPresent() && !trust.acceptsDifferences())) {
            armTimer();
        } else {
            settledRounds = 0;
        }
    }

    /**
     * Returns the mismatch if it does not hold this replica. It is excused if a majority agrees with the replica. One that
     * is not binding also is after a round without a decision; the verdicts then say what follows.
     */
    private @Nullable Mismatch excuse(VoteResult sides, long confirmedAt) {
        Mismatch found = trust.mismatch();
        if (found != null && !found.equals(mismatch)) {
            roundsSinceMismatch = 0;
        }
        mismatch = found;
        boolean isExcused = found != null
                && (found.equals(trust.ruling().excused())
                        || trust.covers(confirmedAt, found)
                        || (!found.isBinding()
                                && (roundsSinceMismatch > 1 || sides.outvoted().isPresent())));
        return isExcused ? found : null;
    }

    private Optional<String> problem(VoteResult sides, List<Divergence> verdicts, DigestReports opinions) {
        if (sides.isOldBuild() || !(sides.isDisputed() || sides.isNewBuild())) {
            return Optional.empty();
        }
        Divergence shown = sides.outvoted()
                .or(() -> sides.undecided().stream().findFirst())
                .orElseGet(() -> verdicts.get(0));
        String difference = Stream.concat(Stream.of(context.self()), opinions.members().stream())
                .map(member -> opinions.reportOf(member).getDifference())
                .filter(text -> !text.isEmpty() && !shown.isOfState())
                .findFirst()
                .map(text -> ": " + text)
                .orElse(shown.isOfState() ? NO_ROW : "");
        String advice = sides.isNewBuild()
                ? "; this build differs from the older one, so " + GO_BACK
                : "; " + (sides.outvoted().isPresent() ? GO_BACK_OR_REBUILD : DECIDE);
        return Optional.of(shown + difference + advice);
    }

    private void publish(DivergenceGuard.Ruling ruling) {
        DivergenceGuard.Ruling before = trust.ruling();
        if (!ruling.equals(before)) {
            trust.setRuling(ruling);
            Mismatch excused = ruling.excused();
            if (excused != null && !excused.equals(before.excused()) && !trust.acceptsDifferences()) {
                LOG.warn("{}: differs from a seal in the log: {}", context.name(), excused.text());
            }
            if (!ruling.problem().equals(before.problem())) {
                ruling.problem().ifPresent(text -> LOG.error("{}: {}", context.name(), text));
            }
            events.trustChanged();
        }
    }

    /** Halts after this run of the loop, which stores the verdict. */
    private void halt(String reason) {
        if (!isHalting) {
            isHalting = true;
            events.after(0, () -> {
                // The others get no answer from now on.
                asking.run();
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
        boolean isSettled = trust.isStalled() || (events.hasCaughtUp() && !isChecking);
        settledRounds = isSettled && !trust.mayServe() ? settledRounds + 1 : 0;
        asking.run();
    }
}
