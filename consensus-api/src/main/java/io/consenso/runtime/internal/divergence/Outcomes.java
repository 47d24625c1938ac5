// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.divergence;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ForeignText;
import io.consenso.Version;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.divergence.DivergenceGuard.Tolerance;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.wire.Format;
import io.consenso.spi.LogView;
import io.consenso.spi.MalformedFrameException;
import java.util.OptionalLong;
import org.slf4j.Logger;

/**
 * Takes the outcomes of the applied entries to the running digest and the seals, as the version of the group demands. Apply
 * lane only, except the methods that return its parts.
 */
public final class Outcomes {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Outcomes");

    private final ReplicaContext context;
    private final RunningDigest digest = new RunningDigest();
    private final OutcomeRecorder recorder = new OutcomeRecorder(digest);
    private final DivergenceGuard trust;
    private final Replay replay;
    private final Seals seals;
    private final SealPreview preview;
    private CallDigest calls = new CallsInOrder(digest);
    private boolean hasSeals;
    private boolean hasBegun;
    private boolean isFirstEntry;
    private boolean hasWarned;

    /**
     * @param isPlain whether the state machine has none of the features that need deterministic replies
     * @param mismatchChanged called when a seal begins or ends a mismatch
     */
    public Outcomes(ReplicaContext context, boolean isPlain, Replay replay, Runnable mismatchChanged) {
        this.context = context;
        this.replay = replay;
        trust = new DivergenceGuard(tolerance(context.options(), isPlain && !context.countsOnSeals()));
        seals = new Seals(context, trust, replay, mismatchChanged);
        preview = new SealPreview(context.name(), digest, replay, seals);
    }

    private static Tolerance tolerance(ReplicaOptions options, boolean mayRepliesDiffer) {
        return options.haltOnDivergence()
                .map(halts -> halts ? Tolerance.NONE : Tolerance.ALL)
                .orElse(mayRepliesDiffer ? Tolerance.REPLIES : Tolerance.NONE);
    }

    public RunningDigest digest() {
        return digest;
    }

    public Seals seals() {
        return seals;
    }

    public DivergenceGuard trust() {
        return trust;
    }

    public Replay replay() {
        return replay;
    }

    /** Returns where the next call of the state machine reports. */
    public CallDigest calls() {
        return calls;
    }

    /** Checks the seal of an entry, if it has one. Returns whether the replica may serve. */
    public boolean beginEntry(Bytes seal) throws MalformedFrameException {
        if (!seal.isEmpty()) {
            seals.check(seal);
        }
        recorder.beginEntry(seals.roomBytes());
        trust.setStalled(false);
        return trust.mayServe();
    }

    /** Reports a command that this build cannot decode, although it lets no such command enter the log. */
    public void undecodable(Command command) {
        if (!replay.covers(command.index(), command.timeMillis())) {
            return;
        }
        String text = "the command " + DifferenceText.show(command.payload()) + " in entry " + command.index()
                + " has entered the log, but " + context.self() + " cannot decode it";
        if (hasSeals) {
            seals.suspect(new Mismatch(command.index(), true, true, text));
        } else if (!hasWarned) {
            hasWarned = true;
            LOG.error("{}: {}. If the former build could, stop now and go back to it", context.name(), text);
        }
    }

    /** Holds the replica until a seal confirms the failure of a call. Returns false unless the entry may have a seal. */
    public boolean tryLeaveToSeal(long index, long timeMillis, Throwable failure) {
        if (!hasSeals || trust.acceptsDifferences() || !replay.covers(index, timeMillis)) {
            return false;
        }
        String text = "entry " + index + " fails on " + context.self() + " with " + failure.getMessage();
        seals.suspect(new Mismatch(index, true, true, ForeignText.line(text)));
        return true;
    }

    /** Records that the entry which has begun is not applied now. */
    public void stall() {
        trust.setStalled(true);
    }

    /** Follows an entry with a version, before it calls the state machine. */
    public void raise(Version before, Version raised) {
        // Builds of the application may have given different replies while they were mixed.
        boolean isNewBuild = raised.application() > before.application();
        isFirstEntry = !Format.DIGESTS.isPartOf(before);
        // A seal must not cover the digest of version 3, in which the order of writes counts.
        hasBegun = Format.SEALS.isPartOf(raised) && (isNewBuild || !hasSeals);
        if (hasBegun || (Format.DIGESTS.isPartOf(raised) && (isNewBuild || isFirstEntry))) {
            digest.begin();
        }
        follow(raised);
    }

    /** Ends a call for a version. The comparison begins after the call in the entry that begins the first digest. */
    public void endUpgrade(String method) {
        if (isFirstEntry) {
            calls.discard();
        }
        calls.end(method);
    }

    private void follow(Version group) {
        hasSeals = Format.SEALS.isPartOf(group);
        calls = hasSeals ? recorder : calls;
    }

    public void endEntry(long index, long timeMillis) {
        EntryOutcome outcome = recorder.endEntry(index, timeMillis);
        if (hasBegun) {
            hasBegun = false;
            seals.begin(index, timeMillis, (int) digest.mark(), outcome);
        } else if (outcome != null) {
            seals.add(outcome);
        }
    }

    /** Compares the state with the seals in the rest of the stored log. Call it before {@link #mayShow}. */
    public void lookAhead(long appliedIndex, LogView log) {
        if (hasSeals && trust.tolerance() != Tolerance.ALL) {
            preview.follow(appliedIndex, log);
        }
    }

    /** Returns whether queries and subscribers may see the state at this index. */
    public boolean mayShow(long appliedIndex) {
        return trust.mayServe() && !preview.refutes(appliedIndex);
    }

    /**
     * Returns whether the state at this index may be captured. Not during a replay, which ends with the seal of its last
     * outcome, and not in a dispute, because this may be the build that must go back. A requested snapshot waits only
     * for committed entries, because a repair may need it before anything can commit.
     */
    public boolean allowSnapshot(long index, long commitIndex, boolean isRequested) {
        boolean isReplaying = hasSeals && index < Math.min(commitIndex, replay.lastIndex());
        return !isReplaying
                && mayShow(index)
                && (isRequested ? trust.mayTakeSnapshot() : trust.isUndisputed() && !seals.hasUnsealedReplay());
    }

    /** Returns whether a seal may still refute the state that the replica had at this index. */
    public boolean awaitsSeal(long index) {
        return trust.tolerance() != Tolerance.ALL && seals.hasUnsealedUpTo(index);
    }

    /** Continues with the digest of a snapshot. */
    public void restore(long index, OptionalLong stored, Version group) {
        digest.restore(stored);
        follow(group);
        trust.setStalled(false);
        if (hasSeals) {
            seals.restore(index, (int) digest.mark());
        }
    }
}
