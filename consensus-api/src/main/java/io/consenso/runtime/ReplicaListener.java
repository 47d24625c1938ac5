// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Divergence;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.SnapshotMeta;
import java.util.Optional;

/**
 * Receives the events of a replica, one at a time, on a separate thread. A listener that blocks delays only later
 * events. Exceptions are logged.
 */
public interface ReplicaListener {
    /**
     * The role or the epoch of this replica has changed. A leader or a candidate that halts or closes becomes a follower
     * first.
     */
    default void onRole(Role role, long epoch) {}

    /** The leader has changed, or is not known any more. A replica that halts or closes knows none. */
    default void onLeader(Optional<PeerId> leader, long epoch) {}

    /** The membership of the group has changed. */
    default void onMembership(Membership membership) {}

    /**
     * A snapshot is durable on this replica.
     *
     * @param installed whether the snapshot was fetched from a peer, not taken by this replica
     */
    default void onSnapshot(SnapshotMeta snapshot, boolean installed) {}

    /** A member, which may be this replica, has other results or another state than the group. */
    default void onDivergence(Divergence divergence) {}

    /** The replica has stopped permanently because of a fault. */
    default void onHalted(Throwable cause) {}

    /** The replica is closed, whether it has halted before or not. This is the last event. */
    default void onClosed() {}
}
