// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Bytes;
import io.consenso.ForeignText;
import io.consenso.UserData;
import io.consenso.runtime.internal.core.apply.AppliedState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.outcome.divergence.DifferenceText.Difference;
import io.consenso.runtime.internal.outcome.divergence.SealReader.SealedCall;
import io.consenso.spi.MalformedFrameException;
import java.util.ArrayDeque;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps the outcomes of this replica until the log confirms them. A leader writes the outcomes that it has computed
 * into later entries, as a <em>seal</em>. Each replica that applies a seal compares it with its own outcomes, also
 * after a restart. Thread-safe.
 *
 * <p>A seal has the running digest, so it covers all earlier entries. The last seal therefore decides. If it matches,
 * it ends a mismatch with an earlier seal, which a leader with a wrong state has written.
 */
public final class Seals {
    private static final Logger LOG = ForeignText.logger("io.consenso.runtime.internal.digest.Seals");

    // A follower can be far ahead of the state machine of its leader.
    private static final int UNSEALED_MAX = 8_192;
    private static final long UNSEALED_BYTES_MAX = 2 << 20;

    private static final String REPLIES_MAY_DIFFER =
            " (if the replies may differ, for example because they name their node, set haltOnDivergence(false))";

    private final ReplicaContext context;
    private final AppliedState apply;
    private final DivergenceGuard guard;
    private final Replay replay;
    private final Runnable mismatchChanged;
    private final SealWriter writer = new SealWriter();
    private final ArrayDeque<EntryOutcome> unsealed = new ArrayDeque<>(4);
    private volatile long unsealedBytes;
    private @Nullable OutcomeObserver observer;

    /** The digest before the unsealed outcomes. It holds from its index on. */
    private EntryOutcome base = EntryOutcome.withoutCalls(Long.MAX_VALUE, 0, 0);

    /** The last mismatch that came from {@link #suspect}, and not from a seal. Apply lane only. */
    private @Nullable Mismatch suspicion;

    /** The last entry up to which a seal or a snapshot confirms the outcomes. */
    private long confirmedTo;

    /** Whether the base comes from a snapshot, and no seal has followed. Peers may still wait for one. */
    private boolean isBaseRestored;

    /** The last entry that this leader has put into a seal. */
    private long takenTo;

    private long hiddenTo;

    /** The last entry in which the digest has begun anew. */
    private long begunAt;

    /** The last entry that a warning has named as replayed without a seal. */
    private long warnedTo;

    private volatile long differences;

    /** The last entry of the log that a restore has stored, if this replica applies one. */
    private long restoredTo;

    /** @param mismatchChanged called on the apply lane, without a lock */
    Seals(ReplicaContext context, AppliedState apply, DivergenceGuard guard, Replay replay, Runnable mismatchChanged) {
        this.context = context;
        this.apply = apply;
        this.guard = guard;
        this.replay = replay;
        this.mismatchChanged = mismatchChanged;
    }

    synchronized void observe(OutcomeObserver added) {
        observer = added;
    }

    /** Accepts no other replies in a restored log by default, because no peer can show that they are harmless. */
    public synchronized void beginRestoredLog(long lastIndex) {
        restoredTo = lastIndex;
    }

    /** Returns the memory for the calls of the next entry. */
    long roomBytes() {
        return UNSEALED_BYTES_MAX - unsealedBytes;
    }

    /** Returns whether an outcome up to this entry has no seal yet. */
    public synchronized boolean hasUnsealedUpTo(long index) {
        return !unsealed.isEmpty() && unsealed.element().index() <= index;
    }

    /** Makes later seals contain only the hashes of the replies up to this entry, even of short ones. */
    public synchronized void hideRepliesUpTo(long index) {
        hiddenTo = Math.max(hiddenTo, index);
    }

    /** Returns whether this leader has proposed a seal for an outcome up to this entry, and has not applied that seal yet. */
    public synchronized boolean hasProposedSealUpTo(long index) {
        return hasUnsealedUpTo(Math.min(index, takenTo));
    }

    synchronized void add(EntryOutcome outcome) {
        unsealed.add(outcome);
        count(outcome.heapBytes());
        if (unsealed.size() > UNSEALED_MAX) {
            dropFirst();
        }
    }

    /** Records that the digest has begun anew in an entry. That entry needs no seal, unless it has an outcome. */
    synchronized void begin(long index, long timeMillis, int digest, @Nullable EntryOutcome outcome) {
        guard.digestBegan(index);
        begunAt = index;
        EntryOutcome begun = EntryOutcome.withoutCalls(index, timeMillis, digest);
        if (outcome != null) {
            add(outcome);
        } else if (unsealed.isEmpty()) {
            base = begun;
            confirmUnlessMismatched(index);
        } else {
            add(begun);
        }
    }

    /** Continues from a snapshot, which replaces the state that may have differed. */
    synchronized void restore(long index, int digest) {
        unsealed.clear();
        unsealedBytes = 0;
        base = EntryOutcome.withoutCalls(index, 0, digest);
        guard.setMismatch(null);
        confirmedTo = index;
        isBaseRestored = true;
    }

    /**
     * Returns the last entry whose outcomes, and all earlier ones, a committed seal or a restored snapshot confirms.
     *
     * @param endedIndex the last entry that is applied to its end
     */
    public synchronized long sealedTo(long endedIndex) {
        return unsealed.isEmpty() && confirmedTo >= base.index() ? endedIndex : confirmedTo;
    }

    /** Returns whether an outcome from before the start has no seal yet. The leader may still send one. */
    synchronized boolean hasUnsealedReplay() {
        EntryOutcome first = unsealed.peek();
        return first != null && replay.covers(first.index(), first.timeMillis());
    }

    private void confirmUnlessMismatched(long index) {
        isBaseRestored = false;
        if (guard.mismatch() == null || guard.acceptsDifferences()) {
            confirmedTo = Math.max(confirmedTo, index);
        }
    }

    /**
     * Begins a mismatch for an entry that fails in a replay. It does not wait for the seal of the entry, because a
     * crash may have prevented that seal. If a seal arrives, it replaces or ends the mismatch. Apply lane.
     */
    void suspect(Mismatch found) {
        if (guard.mismatch() == null) {
            suspicion = found;
            guard.setMismatch(found);
            mismatchChanged.run();
        }
    }

    /** Compares a seal with the own outcomes. Repeating it changes nothing. Apply lane. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // only the apply lane writes
    void check(Bytes seal) throws MalformedFrameException {
        Mismatch before = guard.mismatch();
        compare(new SealReader(seal), Long.MAX_VALUE);
        if (before != null && guard.mismatch() == null) {
            differences++;
        }
        if (!Objects.equals(before, guard.mismatch())) {
            mismatchChanged.run();
        }
    }

    boolean hasMismatch() {
        return guard.mismatch() != null;
    }

    /** Returns how many seals since the start have ended a mismatch. A leader that goes on writes such a seal. */
    public long differences() {
        return differences;
    }

    /** Compares the applied entries with a seal that an offline replay will never apply. Apply lane. */
    public void checkAhead(Bytes seal) throws MalformedFrameException {
        compare(new SealReader(seal), apply.appliedIndex());
    }

    private synchronized void compare(SealReader seal, long lastIndex) throws MalformedFrameException {
        long build = seal.build();
        while (seal.hasMore()) {
            SealReader.SealedEntry sealed = seal.entry();
            long index = sealed.index();
            if (index > lastIndex) {
                break;
            }
            int digest = sealed.digest();
            while (!unsealed.isEmpty() && unsealed.element().index() <= index) {
                dropFirst();
            }
            Mismatch known = guard.mismatch();
            if (index < base.index()) {
                continue;
            }
            showToObserver(sealed, build);
            if (digest != base.digest() && endsTolerance(sealed)) {
                guard.setOtherRejection(describe(index, digest, sealed.calls(), build));
            } else if (digest != base.digest() && guard.acceptsOtherReplies() && apply.appliedIndex() < restoredTo) {
                Mismatch found = describe(index, digest, sealed.calls(), build);
                guard.setOtherRejection(
                        new Mismatch(index, found.isFirst(), found.isBinding(), found.text() + REPLIES_MAY_DIFFER));
            } else if (digest != base.digest() && (known == null || isReplacedBy(known, index, build))) {
                Mismatch found = describe(index, digest, sealed.calls(), build);
                guard.setMismatch(found);
                if (guard.acceptsDifferences()) {
                    LOG.error("{}: {}; it goes on, because haltOnDivergence is not true", context.name(), found.text());
                }
            } else if (digest == base.digest() && known != null && isEndedBy(known, index)) {
                guard.setMismatch(null);
            }
            confirmUnlessMismatched(index);
        }
        if (unsealed.isEmpty() && base.heapBytes() > 0) {
            base = EntryOutcome.withoutCalls(base.index(), base.timeMillis(), base.digest());
        }
    }

    private void showToObserver(SealReader.SealedEntry sealed, long build) throws MalformedFrameException {
        if (observer != null && sealed.digest() == base.digest()) {
            observer.onMatch(sealed.index());
        } else if (observer != null) {
            Optional<Difference> found = firstDifference(sealed.index(), sealed.calls());
            observer.onMismatch(
                    mismatch(sealed.index(), sealed.digest(), found.map(Difference::withValues), build),
                    found.map(Difference::command).orElse(null));
            observer = null;
        }
    }

    /** Returns whether other replies were accepted so far, but only one side has rejected a command of this entry. */
    private boolean endsTolerance(SealReader.SealedEntry sealed) throws MalformedFrameException {
        return guard.acceptsOtherReplies() && sealed.index() == base.index() && hasOtherRejection(base, sealed.calls());
    }

    /** Returns whether a seal with another digest, which is not applied yet, would hold this replica. */
    synchronized boolean wouldHold(long index, Bytes sealedCalls) {
        if (!guard.acceptsDifferences()) {
            return true;
        }
        try {
            for (EntryOutcome own : unsealed) {
                if (own.index() == index) {
                    return hasOtherRejection(own, sealedCalls);
                }
            }
            return false;
        } catch (MalformedFrameException _) {
            // If the entry is committed, applying it reports the damage.
            return true;
        }
    }

    /**
     * Returns whether only one side has rejected a command of an entry whose digest differs. A seal may have only the first
     * calls. An own rejection beyond them counts if nothing else explains the difference.
     */
    private boolean hasOtherRejection(EntryOutcome own, Bytes sealedCalls) throws MalformedFrameException {
        SealReader reader = new SealReader(sealedCalls);
        boolean isExplained = guard.mismatch() != null;
        int i = 0;
        for (; i < own.callCount() && reader.hasMore(); i++) {
            SealedCall call = SealedCall.read(reader);
            if (own.isRejected(i) != (call.kind() == SealWriter.REJECTED)) {
                return true;
            }
            isExplained |=
                    i < own.calls().size() && !call.hasReplyOf(own.calls().get(i));
        }
        return !isExplained && own.hasRejectionFrom(i);
    }

    /**
     * Returns whether a seal that differs replaces the known mismatch. The first mismatch describes a difference best.
     * It stays, unless it was only a suspicion, or the new mismatch is the first that is binding.
     */
    private boolean isReplacedBy(Mismatch known, long index, long build) {
        return known.equals(suspicion) || (!known.isBinding() && isBinding(index, build));
    }

    private boolean isBinding(long index, long build) {
        return build <= context.version().application() && replay.covers(index, base.timeMillis());
    }

    private boolean isEndedBy(Mismatch known, long matchingIndex) {
        return guard.covers(matchingIndex, known) || (matchingIndex >= known.index() && guard.openMismatch() == null);
    }

    private Mismatch describe(long index, int digest, Bytes calls, long build) throws MalformedFrameException {
        Optional<Difference> found = firstDifference(index, calls);
        found.ifPresent(difference -> UserData.log("{}: {}", context.name(), difference.withValues()));
        return mismatch(
                index,
                digest,
                found.map(context.host().showsUserData() ? Difference::withValues : Difference::withoutValues),
                build);
    }

    private Optional<Difference> firstDifference(long index, Bytes calls) throws MalformedFrameException {
        return base.index() == index ? DifferenceText.find(base, calls, context.self()) : Optional.empty();
    }

    private Mismatch mismatch(long index, int digest, Optional<String> found, long build) {
        String text = found.orElseGet(() -> "the entries up to " + index + " were acknowledged with the digest "
                + Integer.toHexString(digest) + ", but " + context.self() + " computes "
                + Integer.toHexString(base.digest()));
        return new Mismatch(index, found.isPresent(), isBinding(index, build), text);
    }

    private void dropFirst() {
        base = unsealed.remove();
        count(-base.heapBytes());
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // the caller holds the lock
    private void count(long bytes) {
        unsealedBytes += bytes;
    }

    /** Returns whether this leader may seal. It must first have applied the seals of earlier leaders. Loop lane. */
    public boolean maySeal(long appliedIndex) {
        return appliedIndex >= apply.inheritedTo() && replay.hasCaughtUp().test(appliedIndex) && guard.maySeal();
    }

    /** Returns a seal with the outcomes that this leader has not taken yet, or nothing. Loop lane. */
    public synchronized Bytes take(long appliedIndex) {
        if (unsealed.isEmpty() || unsealed.getLast().index() <= takenTo || !maySeal(appliedIndex)) {
            return Bytes.EMPTY;
        }
        if (unsealed.element().index() < begunAt) {
            // Seal the outcomes from before the new digest again: their seal may be lost, and no later seal covers
            // them.
            takenTo = 0;
        }
        if (takenTo < apply.inheritedTo()) {
            warnIfReplayed();
        }
        writer.begin(context.version().application());
        for (EntryOutcome outcome : unsealed) {
            if (outcome.index() > takenTo) {
                if (!writer.add(outcome, outcome.index() > hiddenTo)) {
                    break;
                }
                takenTo = outcome.index();
            }
        }
        return writer.end();
    }

    /** Warns of replayed outcomes that no seal covers. All seals of earlier leaders are applied by now. */
    private void warnIfReplayed() {
        long first = unsealed.element().index();
        long last = 0;
        for (EntryOutcome outcome : unsealed) {
            if (outcome.index() > apply.inheritedTo() || !replay.covers(outcome.index(), outcome.timeMillis())) {
                break;
            }
            last = outcome.index();
        }
        if (last > warnedTo) {
            warnedTo = last;
            LOG.warn(
                    "{}: the outcomes of {} were computed anew and could not be compared, because the log has no seal"
                            + " for them. If the build has changed since they were logged, callers may have got other"
                            + " replies, and the new outcomes hold; replyAfterSeal prevents that",
                    context.name(),
                    first == last ? "entry " + first : "the entries " + first + " to " + last);
        }
    }

    /**
     * Returns what a leader that has applied its whole log must still log, or nothing. That includes outcomes whose seal
     * was lost, and its digest if it has overruled the last seal. Loop lane.
     *
     * @param sealsSnapshot whether it also includes the digest of a restored snapshot, which may end before its seal
     */
    public synchronized Bytes takeRest(long appliedIndex, boolean sealsSnapshot) {
        takenTo = 0;
        Bytes seal = take(appliedIndex);
        Mismatch overruled = guard.mismatch();
        boolean owesDigest = overruled != null || (sealsSnapshot && isBaseRestored);
        if (seal.isEmpty() && owesDigest && maySeal(appliedIndex)) {
            writer.begin(context.version().application());
            // The entry of the mismatch may have had no outcome here.
            long index = overruled == null ? base.index() : Math.max(base.index(), overruled.index());
            writer.add(EntryOutcome.withoutCalls(index, 0, base.digest()), true);
            seal = writer.end();
        }
        writer.release();
        return seal;
    }

    /** Forgets what was taken, because those entries may be lost. Loop lane. */
    public synchronized void leaderChanged() {
        takenTo = 0;
        writer.release();
    }
}
