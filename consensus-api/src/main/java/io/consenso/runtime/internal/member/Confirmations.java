// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.member;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.runtime.internal.log.GroupSetup;
import io.consenso.runtime.internal.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.proto.Introduction;
import java.util.HashSet;
import java.util.Set;

/** The peers that have confirmed the storage of this replica. Decides when they are enough. Loop lane only. */
final class Confirmations {
    private final ReplicaContext context;
    private final GroupSetup<?> setup;
    private final StoredState stored;

    /** Peers that have stored the id of this storage. */
    private final Set<PeerId> confirmed = new HashSet<>();

    /** The peers in {@code confirmed} that were members of the group when they sent the confirmation. */
    private final Set<PeerId> confirmedByMembers = new HashSet<>();

    /** The peers in {@code confirmedByMembers} whose log had a change of the members. */
    private final Set<PeerId> confirmedAfterChange = new HashSet<>();

    /** Whether a peer has known an earlier storage of this replica, and confirms this one only because its log names it. */
    private boolean supersedes;

    Confirmations(ReplicaContext context, GroupSetup<?> setup, StoredState stored) {
        this.context = context;
        this.setup = setup;
        this.stored = stored;
    }

    void add(PeerId peer, boolean isOfMember, Introduction confirmation) {
        confirmed.add(peer);
        supersedes |= confirmation.getSuperseded();
        if (isOfMember) {
            confirmedByMembers.add(peer);
            if (confirmation.getMembershipIndex() > 0) {
                confirmedAfterChange.add(peer);
            }
        }
    }

    /** Forgets the confirmation of a peer that has lost its storage. */
    void remove(PeerId peer) {
        confirmed.remove(peer);
        confirmedByMembers.remove(peer);
        confirmedAfterChange.remove(peer);
    }

    /** Returns whether the peer need not be asked again. */
    boolean contains(PeerId peer) {
        if (supersedes) {
            return confirmedAfterChange.contains(peer);
        }
        return (context.replaceLostStorage() ? confirmedByMembers : confirmed).contains(peer);
    }

    /** Returns whether this replica may become a member as one of these founders. */
    boolean areEnough(Membership founders) {
        boolean byAll = founders.voters().stream()
                .allMatch(peer -> peer.equals(context.self())
                        || confirmed.contains(peer)
                        || context.formWithout().contains(peer));
        // A storage of format 1 has voted in this group, and has kept its promises. The other founders may be gone.
        if (stored.engine().isPresent() && !confirmedByMembers.isEmpty()) {
            return true;
        }
        // If the operator has confirmed the loss, fewer confirmations are sufficient. They must come from members,
        // because a new replica does not have the committed entries.
        return (byAll && needsNoEarlierVotes(founders))
                || (context.replaceLostStorage() && confirmedByMembers.size() >= confirmationsToReturn(founders));
    }

    /**
     * Returns whether the group can do without the votes of an earlier storage. It can when a write quorum of the others has
     * the log up to the change that named this storage. A vote for the change is not enough, because a log can have gaps.
     */
    private boolean needsNoEarlierVotes(Membership founders) {
        return !supersedes || confirmedAfterChange.size() >= setup.engine().writeQuorum(founders);
    }

    /**
     * Returns how many members must confirm a new storage. At least one of them has each committed entry, even if the
     * lost storage was part of the write quorum.
     */
    private int confirmationsToReturn(Membership founders) {
        int writeQuorum = setup.engine().writeQuorum(founders);
        return Math.max(founders.majority(), founders.voters().size() - writeQuorum + 1);
    }
}
