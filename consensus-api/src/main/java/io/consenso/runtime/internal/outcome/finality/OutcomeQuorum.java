// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.finality;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.wire.DigestSample;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides up to which entry the outcomes of this replica are final. Loop lane only.
 *
 * <p>An outcome is final when a majority of the voters with a state has the same digest. If some of them run an older
 * build, one of those must have it too, because newer builds do not outvote them; see {@code DivergenceState.OLD_BUILD}.
 *
 * <p>A group that can commit must also be able to reply. So an absent older build is not awaited, and a witness stands
 * in for an absent voter. Neither applies to a voter that is known to differ.
 */
final class OutcomeQuorum {
    private static final long ABSENT_AFTER_NANOS = Duration.ofSeconds(1).toNanos();

    private final PeerId self;
    private final int ownBuild;
    private final Map<PeerId, Voter> others = new TreeMap<>();
    private int ownVotes;
    private int witnesses;
    private long askedTo;

    private static final class Voter {
        long storageId;

        /** The version of the application that it supports, or 0 if that is unknown. */
        int build;

        long agreesTo;
        long differsAt;

        /** The entry whose confirmation is being timed. */
        long owedIndex;

        long owedSinceNanos;
        boolean isDisconnected;

        boolean differs() {
            return differsAt > agreesTo;
        }

        boolean isAbsent(long nowNanos) {
            return isDisconnected || (agreesTo < owedIndex && nowNanos - owedSinceNanos >= ABSENT_AFTER_NANOS);
        }
    }

    OutcomeQuorum(PeerId self, int ownBuild) {
        this.self = self;
        this.ownBuild = ownBuild;
    }

    /** Begins or continues the wait for the outcomes up to this entry. */
    void await(long index, Membership members, long nowNanos) {
        askedTo = Math.max(askedTo, index);
        ownVotes = members.isVoter(self) ? 1 : 0;
        witnesses = 0;
        others.keySet().removeIf(peer -> !members.isVoter(peer) || members.isWitness(peer));
        for (PeerId peer : members.voters()) {
            if (members.isWitness(peer)) {
                witnesses++;
            } else if (!peer.equals(self)) {
                Voter voter = others.computeIfAbsent(peer, _ -> new Voter());
                if (voter.agreesTo >= voter.owedIndex) {
                    voter.owedIndex = askedTo;
                    voter.owedSinceNanos = nowNanos;
                }
            }
        }
    }

    /** Returns the voters that have not confirmed all awaited outcomes. */
    List<PeerId> missing() {
        return others.entrySet().stream()
                .filter(voter -> voter.getValue().agreesTo < askedTo)
                .map(Map.Entry::getKey)
                .toList();
    }

    void heard(PeerId peer, long storageId, int build, long nowNanos) {
        Voter voter = others.get(peer);
        if (voter == null) {
            return;
        }
        if (voter.storageId != storageId || voter.build != build) {
            voter.storageId = storageId;
            voter.build = build;
            voter.agreesTo = 0;
            voter.differsAt = 0;
        }
        if (voter.isDisconnected) {
            voter.isDisconnected = false;
            voter.owedSinceNanos = nowNanos;
        }
    }

    void disconnected(PeerId peer) {
        Voter voter = others.get(peer);
        if (voter != null) {
            voter.isDisconnected = true;
            // It may return with another build, so it is asked again until it answers.
            voter.agreesTo = 0;
        }
    }

    void compared(PeerId peer, DigestSample sample, boolean isEqual) {
        Voter voter = others.get(peer);
        if (voter != null && isEqual) {
            voter.agreesTo = Math.max(voter.agreesTo, sample.index());
            voter.differsAt = voter.differs() ? voter.differsAt : 0;
        } else if (voter != null && sample.index() > voter.agreesTo) {
            voter.differsAt = sample.index();
        }
    }

    /**
     * Returns the last entry whose outcome is final, or 0.
     *
     * @param groupVersion the version of the application in the group; no voter has an older build
     */
    long finalTo(int groupVersion, long nowNanos) {
        long last = isFinal(askedTo, groupVersion, nowNanos) ? askedTo : 0;
        for (Voter voter : others.values()) {
            if (voter.agreesTo > last && isFinal(voter.agreesTo, groupVersion, nowNanos)) {
                last = voter.agreesTo;
            }
        }
        return last;
    }

    private boolean isFinal(long index, int groupVersion, long nowNanos) {
        int agreeing = ownVotes;
        int excused = 0;
        boolean hasOlder = false;
        boolean awaitsOlder = false;
        for (Voter voter : others.values()) {
            boolean isOlder = Math.max(voter.build, groupVersion) < ownBuild;
            if (voter.agreesTo >= index) {
                agreeing++;
                hasOlder |= isOlder;
            } else if (!voter.differs() && voter.isAbsent(nowNanos)) {
                excused++;
            } else {
                awaitsOlder |= isOlder;
            }
        }
        int counted = ownVotes + others.size() - Math.min(witnesses, excused);
        return 2 * agreeing > counted && (hasOlder || !awaitsOlder);
    }
}
