// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.engine.parts;

import io.consenso.Internal;
import io.consenso.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * Slows the witnesses down while a late voter with data catches up. Otherwise the leader and the witnesses would commit
 * at their own speed, and a slower voter would stay behind for as long as the load lasts.
 *
 * <p>A voter catches up from the moment when it stores entries that are {@linkplain OldEntries old}. The witnesses then
 * receive one entry for every two that it stores, and at least four entries per election timeout. This ends when the
 * voter stores an entry in time, does not answer, or stores nothing for one to ten election timeouts.
 *
 * @hidden
 */
@Internal
@SuppressWarnings("InvalidBlockTag")
public final class WitnessPace {
    private static final int WAIT_TIMEOUTS_MAX = 10;
    private static final int ENTRIES_PER_TIMEOUT_MIN = 4;

    private final OldEntries old;
    private final long timeoutNanos;
    private final long startedAt;
    private final Map<PeerId, Voter> voters = new HashMap<>();
    private long released;
    private long releasedAt;

    private static final class Voter {
        long stored;
        long storedAt;

        /**
         * How long the next write may take; 0 if the voter is in time. A voter that is far behind writes large batches,
         * so this is twice the time of its slowest write.
         */
        long waitNanos;

        /** Twice the last index that the witnesses may receive, so that half an entry can be counted. */
        long allowedHalves;

        Voter(long storedAt) {
            this.storedAt = storedAt;
        }

        boolean isCatchingUp(long nowNanos) {
            return nowNanos - storedAt < waitNanos;
        }
    }

    /** Creates the state of one leadership. */
    public WitnessPace(OldEntries old, long electionTimeoutNanos, long nowNanos) {
        this.old = old;
        timeoutNanos = electionTimeoutNanos;
        startedAt = nowNanos;
        releasedAt = nowNanos;
    }

    /** Records that a voter has stored the log up to this index. */
    public void stored(PeerId id, long index, long nowNanos) {
        Voter voter = voters.get(id);
        if (voter == null) {
            voter = new Voter(startedAt);
            voters.put(id, voter);
        }
        if (index <= voter.stored) {
            return;
        }
        // What the witnesses have not used is not saved. The first step earns nothing, because it may be a snapshot.
        long earned = voter.isCatchingUp(nowNanos) ? voter.allowedHalves % 2 + index - voter.stored : 0;
        voter.allowedHalves = 2 * released + earned;
        long wait = Math.min(Math.max(2 * (nowNanos - voter.storedAt), timeoutNanos), WAIT_TIMEOUTS_MAX * timeoutNanos);
        voter.waitNanos = voter.stored < old.last() ? Math.max(voter.waitNanos, wait) : 0;
        voter.stored = index;
        voter.storedAt = nowNanos;
    }

    /** Records that the witnesses may now have the log up to this index. */
    public void released(long index, long nowNanos) {
        if (index > released) {
            released = index;
            releasedAt = nowNanos;
        }
    }

    /**
     * Returns the last index that the witnesses may receive while this voter is late, or {@link Long#MAX_VALUE} if the
     * voter does not catch up.
     *
     * @param heardAtNanos when the voter has last answered
     */
    public long limit(PeerId id, long heardAtNanos, long nowNanos) {
        Voter voter = voters.get(id);
        if (voter == null || !voter.isCatchingUp(nowNanos) || nowNanos - heardAtNanos >= timeoutNanos / 2) {
            return Long.MAX_VALUE;
        }
        boolean isDue = nowNanos - releasedAt >= timeoutNanos / ENTRIES_PER_TIMEOUT_MIN;
        return Math.max(Math.max(voter.stored, voter.allowedHalves / 2), isDue ? released + 1 : released);
    }

    /** Forgets a peer that is removed or has lost its storage. */
    public void forget(PeerId id) {
        voters.remove(id);
    }
}
