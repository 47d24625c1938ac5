// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says what a replica may do with its state, given how its outcomes compare with the seals and with its peers. {@link
 * Seals} reports a mismatch, which holds the replica at once. A {@link DivergenceHandler} then decides. Any thread.
 */
public final class DivergenceGuard {
    private final Tolerance tolerance;

    /** Whether a command was rejected only here or only in a seal. It ends with the mismatch. */
    private volatile boolean hasOtherRejection;

    private volatile @Nullable Mismatch mismatch;
    private volatile Ruling ruling = Ruling.NONE;
    private volatile boolean isStalled;

    /** The entries at which the digest has begun anew since the start. Only a new version adds one. */
    private volatile List<Long> beginnings = List.of();

    /** The differences that a replica only reports. */
    enum Tolerance {
        NONE,

        /** Those in the content of replies, which need not follow from the state. */
        REPLIES,

        ALL
    }

    /**
     * What a dispute has decided.
     *
     * @param excused a mismatch that does not hold the replica
     * @param isHeld whether the replica must not serve
     * @param isWrong whether a majority has outvoted it, and it is not the old build of an upgrade
     * @param isNewBuild whether it differs from older builds, so that it may have to go back
     * @param isDisputed whether it differs from a peer, and no majority has confirmed it
     * @param problem why it is not ready
     */
    record Ruling(
            @Nullable Mismatch excused,
            boolean isHeld,
            boolean isWrong,
            boolean isNewBuild,
            boolean isDisputed,
            Optional<String> problem) {
        static final Ruling NONE = new Ruling(null, false, false, false, false, Optional.empty());
    }

    DivergenceGuard(Tolerance tolerance) {
        this.tolerance = tolerance;
    }

    /** Returns whether replies, answers and events may come from the state. */
    public boolean mayServe() {
        return acceptsDifferences() || (openMismatch() == null && !ruling.isHeld);
    }

    /** Returns whether a snapshot may replace the last one, from which another build can still reach the right state. */
    public boolean mayTakeSnapshot() {
        return acceptsDifferences() || (mayServe() && !ruling.isNewBuild);
    }

    /** Returns whether a peer may copy the state. */
    public boolean isUndisputed() {
        return acceptsDifferences() || (mayTakeSnapshot() && !ruling.isDisputed);
    }

    /** Returns whether the digest may begin anew. No later seal could correct one that this replica has overruled. */
    public boolean mayRaiseVersion() {
        return isUndisputed() && mismatch == null;
    }

    /** Returns whether the digest at this index contains the entry of the mismatch. */
    boolean covers(long index, Mismatch found) {
        return index >= found.index()
                && beginnings.stream().noneMatch(begun -> begun > found.index() && begun <= index);
    }

    /** Apply lane. */
    void digestBegan(long index) {
        beginnings = Stream.concat(beginnings.stream(), Stream.of(index)).toList();
    }

    boolean maySeal() {
        return acceptsDifferences() || (mayServe() && !ruling.isWrong);
    }

    /** Returns why the replica is not ready, if that is because it differs. */
    public Optional<String> problem() {
        return acceptsDifferences()
                ? Optional.empty()
                : ruling.problem.or(() -> Optional.ofNullable(openMismatch()).map(Mismatch::text));
    }

    Tolerance tolerance() {
        return tolerance;
    }

    /** Returns whether the replica goes on in spite of the differences that are known now. */
    boolean acceptsDifferences() {
        return tolerance == Tolerance.ALL || (tolerance == Tolerance.REPLIES && !hasOtherRejection);
    }

    /** Records a mismatch in which only one side has rejected a command. */
    void setOtherRejection(Mismatch found) {
        mismatch = found;
        hasOtherRejection = true;
    }

    @Nullable
    Mismatch mismatch() {
        return mismatch;
    }

    /** Returns the mismatch, unless it is excused. */
    @Nullable
    Mismatch openMismatch() {
        Mismatch found = mismatch;
        return found == null || acceptsDifferences() || found.equals(ruling.excused) ? null : found;
    }

    void setMismatch(@Nullable Mismatch found) {
        mismatch = found;
        if (found == null) {
            hasOtherRejection = false;
        }
    }

    Ruling ruling() {
        return ruling;
    }

    void setRuling(Ruling decided) {
        ruling = decided;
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
