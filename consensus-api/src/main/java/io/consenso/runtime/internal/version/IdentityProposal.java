// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.version;

import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.node.ReplicaContext;
import java.util.Optional;

/**
 * Decides on the leader when the log needs an entry with the identity of the group: once to give the group its id, and
 * once at the beginning of each history. Loop lane only.
 */
final class IdentityProposal {
    private final ReplicaContext context;
    private boolean isProposed;

    IdentityProposal(ReplicaContext context) {
        this.context = context;
    }

    /**
     * Returns whether a new history still lacks its entry, which must precede its commands.
     *
     * @param logged the identity at the applied position
     */
    boolean isUrgent(GroupIdentity logged) {
        return !isProposed
                && logged.historyId() != context.identity().get().orElse(logged).historyId();
    }

    /** Returns the identity that the leader must propose now, once. */
    Optional<GroupIdentity> next(GroupIdentity logged) {
        if (isProposed || (logged.groupId() != 0 && !isUrgent(logged))) {
            return Optional.empty();
        }
        isProposed = true;
        GroupIdentity known = context.identity().get().orElseThrow();
        long groupId =
                known.groupId() != 0 ? known.groupId() : context.host().random().nextLong() | 1;
        return Optional.of(new GroupIdentity(groupId, known.historyId()));
    }

    /** Allows the proposal to be repeated, because it may be lost. A second entry has no effect. */
    void mayBeLost() {
        isProposed = false;
    }
}
