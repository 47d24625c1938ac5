// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.raft;

import io.consenso.Membership;
import io.consenso.Membership.Change;
import io.consenso.PeerId;
import io.consenso.engine.MembershipChange;
import io.consenso.engine.MembershipCodec;
import io.consenso.spi.Entry;
import java.util.Set;

/**
 * Takes the leader's steps of a change of the members (4.3); see {@link MembershipChange}. Each step waits until the
 * previous one is committed. A new leader continues where the previous one stopped.
 */
final class Reconfiguration {
    private final Node node;
    private final Replication replication;
    private long roundEndsAt = Long.MIN_VALUE;
    private long roundTarget;

    Reconfiguration(Node node, Replication replication) {
        this.node = node;
        this.replication = replication;
    }

    /** Begins a change, unless it must be refused. */
    void begin(Membership requested) {
        if (MembershipChange.refusal(node.membership(), requested).isEmpty()) {
            append(MembershipChange.begin(node.membership(), requested, nextIndex()));
        }
    }

    /** Appends the next step of the change in progress, if it is due. */
    void advance() {
        Membership current = node.membership();
        if (current.change().isEmpty() || current.index() > node.commitIndex()) {
            return;
        }
        Change change = current.change().get();
        if (change.isDecided()) {
            append(MembershipChange.complete(current, nextIndex()));
        } else if (canDecide(current.voters(), change.voters())) {
            append(MembershipChange.decide(current, nextIndex()));
        }
    }

    private long nextIndex() {
        return node.log().lastIndex() + 1;
    }

    private void append(Membership next) {
        node.append(new Entry(
                next.index(), node.term(), Entry.Kind.MEMBERSHIP, MembershipCodec.encode(node.membership(), next)));
        replication.membershipChanged();
    }

    /**
     * Returns whether all added voters have caught up, and a majority of the new voters could commit entries now. A
     * peer has caught up when it receives the entries of a round within an election timeout. A round consists of the
     * entries that the log contains when the round starts (4.2.1).
     */
    private boolean canDecide(Set<PeerId> before, Set<PeerId> after) {
        if (node.now() >= roundEndsAt) {
            roundEndsAt = node.now() + node.electionTimeoutNanos();
            roundTarget = node.log().lastIndex();
        }
        return after.stream().allMatch(voter -> before.contains(voter) || hasCaughtUp(voter))
                && Quorum.isMajority(after, this::hasCaughtUp);
    }

    private boolean hasCaughtUp(PeerId voter) {
        return voter.equals(node.self()) || (replication.isActive(voter) && replication.matchOf(voter) >= roundTarget);
    }

    /** Returns whether the removal of this leader from the voters is committed. */
    boolean isRemoved() {
        return !node.isVoter() && node.membership().index() <= node.commitIndex();
    }
}
