// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.partitions.internal.node;

import io.consenso.GroupIdentity;
import io.consenso.Standing;
import io.consenso.Status;
import io.consenso.partitions.internal.base.Identities;
import io.consenso.partitions.proto.Duty;
import io.consenso.partitions.proto.Holding;
import io.consenso.partitions.proto.Located;
import io.consenso.partitions.proto.Members;
import io.consenso.runtime.Replica;
import io.consenso.runtime.StoredGroup;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Rule 3: a node deletes a replica only if it is empty, or if a member of the partition has committed members without it. */
final class DeletionGuard {
    private DeletionGuard() {}

    /**
     * Returns whether the replica may be deleted. Ask again after closing it, because it may have been added meanwhile.
     *
     * @param answer what another node has said about its own replica
     */
    static boolean mayDelete(HeldReplica held, Duty duty, @Nullable Located answer) {
        Standing.Phase phase = held.phase();
        if (phase == Standing.Phase.EMPTY) {
            return true;
        }
        return phase != Standing.Phase.RESTORED && answer != null && isProof(answer, held.replica(), duty);
    }

    /**
     * Returns whether a copy that does not run may be deleted. Its storage tells what its replica would.
     *
     * @param stored absent if the storage has no such group, because the copy has failed before it stored anything
     */
    static boolean mayDelete(Optional<StoredGroup> stored, String self, Duty duty, Located answer) throws IOException {
        Holding reported = answer.getHolding();
        return showsRemoval(answer, self, duty)
                && (stored.isEmpty()
                        || stored.get()
                                .precedes(
                                        Identities.decode(reported.getIdentity()),
                                        reported.getMembers().getIndex()));
    }

    private static boolean showsRemoval(Located answer, String self, Duty duty) {
        return duty.hasIdentity()
                && Identities.confirms(answer.getHolding().getIdentity(), duty.getIdentity())
                && answer.getHolding().getMembers().getIndex() >= duty.getMembersIndex()
                && excludes(answer, self);
    }

    /** Returns whether the answer has committed members without this node. */
    static boolean excludes(Located answer, String self) {
        Members members = answer.getHolding().getMembers();
        return answer.getHolding().hasMembers()
                && !members.getVotersList().contains(self)
                && !members.getOthersList().contains(self);
    }

    private static boolean isProof(Located answer, Replica replica, Duty duty) {
        Holding reported = answer.getHolding();
        GroupIdentity group = Identities.decode(reported.getIdentity());
        boolean isSameGroup = replica.identity().map(group::confirms).orElse(true);
        Status own = replica.status();
        long index = reported.getMembers().getIndex();
        // The log of a former leader may end with a change that was never committed.
        boolean isNewer = index >= own.membership().index()
                || (reported.getLeads()
                        && reported.getEpoch() > own.epoch()
                        && answer.getCommitIndex() >= own.commitIndex());
        return isSameGroup
                && isNewer
                && showsRemoval(answer, replica.node().self().value(), duty);
    }
}
