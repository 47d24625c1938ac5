// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission;
import io.consenso.runtime.internal.outcome.divergence.DivergenceState.Reaction;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Answers what a replica may do in its current {@link DivergenceState}. {@link Seals} reports a mismatch, which holds
 * the replica at once. A {@link DivergenceHandler} then reports the result of the vote.
 *
 * <p>Any thread. Each question reads one volatile field, and takes no lock.
 */
public final class DivergenceGuard {
    private final Tolerance tolerance;

    private volatile Answers answers;
    private Runnable listener = () -> {};
    private volatile boolean isStalled;

    /** The entries at which the digest has begun anew since the start. Only a new version adds one. */
    private volatile List<Long> beginnings = List.of();

    /** The differences that a replica only reports. */
    enum Tolerance {
        NONE,

        /** Differences in the content of replies, which need not follow from the state, unless a majority agrees on them
         * and the start of another build may have caused them. */
        REPLIES,

        ALL
    }

    /**
     * What the {@link DivergenceHandler} has decided.
     *
     * @param state the result of the vote
     * @param reaction the reaction of that state, or {@code CONTINUE} if the replica does not halt on divergence
     * @param excused a mismatch that does not hold the replica
     * @param problem why the replica is not ready
     */
    record Decision(
            DivergenceState state,
            Reaction reaction,
            @Nullable Mismatch excused,
            Optional<String> problem) {
        static final Decision NONE =
                new Decision(DivergenceState.UNDISPUTED, Reaction.CONTINUE, null, Optional.empty());

        /** Returns whether the two decisions differ at most in the name of the state. */
        boolean hasEffectOf(Decision other) {
            return state.permissions().equals(other.state.permissions())
                    && state.reaction() == other.state.reaction()
                    && reaction == other.reaction
                    && Objects.equals(excused, other.excused)
                    && problem.equals(other.problem);
        }
    }

    /** The state and the permissions that result from the tolerance in force, a mismatch and a decision. */
    private record Answers(
            Tolerance tolerance,
            @Nullable Mismatch mismatch,
            Decision decision,
            DivergenceState state,
            Set<Permission> permissions) {
        // All replicas begin with one of these objects, which therefore stay in the cache of the processor.
        static final List<Answers> INITIAL = Stream.of(Tolerance.values())
                .map(each -> of(each, null, Decision.NONE))
                .toList();

        static Answers of(Tolerance tolerance, @Nullable Mismatch mismatch, Decision decision) {
            DivergenceState state = decision.state();
            boolean isTolerant = tolerance != Tolerance.NONE;
            if (isTolerant) {
                boolean isOutvoted = tolerance == Tolerance.REPLIES && state.reaction() == Reaction.HALT;
                state = isOutvoted ? DivergenceState.OUTVOTED : DivergenceState.TOLERANT;
            } else if (mismatch != null && !mismatch.equals(decision.excused())) {
                state = DivergenceState.DIFFERS_FROM_SEAL;
            }
            Set<Permission> permissions = EnumSet.noneOf(Permission.class);
            if (isTolerant || decision.reaction() == Reaction.CONTINUE) {
                permissions.addAll(state.permissions());
            }
            if (mismatch != null) {
                // A new version begins the digest anew. No later seal could then correct the seal that differs.
                permissions.remove(Permission.RAISE_VERSION);
            }
            return new Answers(tolerance, mismatch, decision, state, permissions);
        }

        @Nullable
        Mismatch openMismatch() {
            return state == DivergenceState.DIFFERS_FROM_SEAL ? mismatch : null;
        }

        boolean awaitsVote() {
            return tolerance == Tolerance.REPLIES
                    && mismatch != null
                    && mismatch.isBinding()
                    && !mismatch.equals(decision.excused());
        }
    }

    DivergenceGuard(Tolerance tolerance) {
        this.tolerance = tolerance;
        answers = Answers.INITIAL.stream()
                .filter(each -> each.tolerance() == tolerance)
                .findAny()
                .orElseThrow();
    }

    /**
     * Sets the one listener. It runs after each change that can alter a permission or the {@link #problem}, on
     * the changing thread, under the lock of this guard and possibly that of the {@link Seals}. It may ask questions,
     * but must not block or call the seals.
     */
    public synchronized void onChange(Runnable listener) {
        this.listener = listener;
    }

    /** Returns whether replies, answers and events may come from the state. */
    public boolean mayServe() {
        return answers.permissions().contains(Permission.SERVE);
    }

    /** Returns whether a snapshot may replace the last one, from which another build can still reach the right state. */
    public boolean mayTakeSnapshot() {
        return answers.permissions().contains(Permission.SNAPSHOT);
    }

    /** Returns whether a peer may copy the state. */
    public boolean isUndisputed() {
        return answers.permissions().contains(Permission.SHARE);
    }

    /** Returns whether this replica, as the leader, may raise the version of the group. */
    public boolean mayRaiseVersion() {
        return answers.permissions().contains(Permission.RAISE_VERSION);
    }

    /** Returns whether the digest at this index contains the entry of the mismatch. */
    boolean covers(long index, Mismatch found) {
        return index >= found.index()
                && beginnings.stream().noneMatch(begun -> begun > found.index() && begun <= index);
    }

    /** Records that the digest has begun anew at this entry. Apply lane. */
    void digestBegan(long index) {
        beginnings = Stream.concat(beginnings.stream(), Stream.of(index)).toList();
    }

    /** Returns whether this replica, as the leader, may write its outcomes into the log. */
    boolean maySeal() {
        return answers.permissions().contains(Permission.SEAL);
    }

    /** Returns why the replica is not ready, if that is because it differs. */
    public Optional<String> problem() {
        Answers now = answers;
        return now.state() == DivergenceState.TOLERANT && !now.awaitsVote()
                ? Optional.empty()
                : now.decision()
                        .problem()
                        .or(() -> Optional.ofNullable(now.awaitsVote() ? now.mismatch() : now.openMismatch())
                                .map(Mismatch::text));
    }

    /** Returns whether the options accept no difference at all. */
    public boolean isStrict() {
        return tolerance == Tolerance.NONE;
    }

    /** Returns whether a majority or an older build contradicts this replica, in more than the replies that may differ. */
    public boolean isOverruled() {
        return switch (decision().state()) {
            case OUTVOTED, NEW_BUILD_OUTVOTED, NEW_BUILD_UNDECIDED, NEW_BUILD_UNOPPOSED, MIDDLE_BUILD ->
                !acceptsOtherReplies();
            default -> false;
        };
    }

    /** Returns whether only replies may differ, and the known differences are accepted as such. */
    boolean acceptsOtherReplies() {
        return tolerance == Tolerance.REPLIES && acceptsDifferences();
    }

    Tolerance tolerance() {
        return tolerance;
    }

    /** Returns whether the replica goes on in spite of the differences that are known now. */
    public boolean acceptsDifferences() {
        return answers.tolerance() != Tolerance.NONE;
    }

    /**
     * Returns whether the log now gives other replies, and the peers must show whether these may differ. The replica is not
     * ready meanwhile, because a rollout would go on to stop those peers.
     */
    boolean awaitsVote() {
        return answers.awaitsVote();
    }

    @Nullable
    Mismatch mismatch() {
        return answers.mismatch();
    }

    /** Returns the mismatch, unless it is excused or tolerated. */
    @Nullable
    Mismatch openMismatch() {
        return answers.openMismatch();
    }

    Decision decision() {
        return answers.decision();
    }

    /** Records a mismatch in which only one side has rejected a command. It suspends {@link Tolerance#REPLIES}. */
    synchronized void setOtherRejection(Mismatch found) {
        publish(Answers.of(tolerance == Tolerance.ALL ? tolerance : Tolerance.NONE, found, decision()));
    }

    /** Records a mismatch. Null ends the mismatch, and restores a suspended tolerance. */
    synchronized void setMismatch(@Nullable Mismatch found) {
        publish(Answers.of(found == null ? tolerance : answers.tolerance(), found, decision()));
    }

    synchronized void setDecision(Decision decision) {
        publish(Answers.of(answers.tolerance(), mismatch(), decision));
    }

    private void publish(Answers next) {
        if (!next.equals(answers)) {
            answers = next;
            listener.run();
        }
    }

    /** Returns whether a held replica has stopped before an entry whose replies a caller awaits here. */
    public boolean isStalled() {
        return isStalled;
    }

    void setStalled(boolean stalled) {
        if (isStalled != stalled) {
            isStalled = stalled;
        }
    }
}
