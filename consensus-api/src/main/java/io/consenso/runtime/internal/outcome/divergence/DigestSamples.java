// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.DigestSample;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Compares the running digest with those of the peers, on frames of the engine that are sent anyway. Loop lane only.
 */
public final class DigestSamples {
    private static final long INTERVAL_NANOS = Duration.ofMillis(500).toNanos();

    private final RunningDigest digest;
    private final Listener listener;
    private final List<PeerId> served = new ArrayList<>(2);
    private long nextRoundAt = Long.MIN_VALUE;

    /** A sample of each peer at an entry that this replica has not applied yet. */
    private final Map<PeerId, DigestSample> early = new HashMap<>(2);

    /** Receives the result of each comparison. */
    public interface Listener {
        void compared(PeerId peer, DigestSample sample, boolean isEqual);
    }

    public DigestSamples(RunningDigest digest, Listener listener) {
        this.digest = digest;
        this.listener = listener;
    }

    /** Makes a sample due for each peer, if the interval is over. */
    void beginRoundIfDue(Membership members, long nowNanos) {
        if (nowNanos >= nextRoundAt) {
            served.clear();
            nextRoundAt = nowNanos + INTERVAL_NANOS;
            if (!early.isEmpty()) {
                early.keySet().retainAll(members.members().keySet());
            }
        }
    }

    long nextRoundAt() {
        return nextRoundAt;
    }

    /** Returns whether this many peers have got the sample of this round. */
    boolean isComplete(int peers) {
        return served.size() >= peers;
    }

    /** Returns the sample for the next frame to this peer, if one is due. */
    @Nullable
    DigestSample takeFor(PeerId peer, Membership members) {
        if (served.contains(peer)) {
            return null;
        }
        served.add(peer);
        // A digest exists only at a version that all members support. A removed peer may not.
        return members.contains(peer) && !members.isWitness(peer) ? digest.last() : null;
    }

    public void received(PeerId peer, DigestSample sample) {
        DigestSample before = early.get(peer);
        long applied = digest.lastIndex();
        if (before != null && before.index() <= applied) {
            early.remove(peer);
            compare(peer, before);
        }
        if (sample.index() <= applied) {
            compare(peer, sample);
        } else {
            early.putIfAbsent(peer, sample);
        }
    }

    private void compare(PeerId peer, DigestSample sample) {
        OptionalInt own = digest.at(sample.index());
        if (own.isPresent()) {
            listener.compared(peer, sample, own.getAsInt() == sample.digest());
        }
    }
}
