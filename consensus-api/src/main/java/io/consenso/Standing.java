// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

import java.util.Optional;

/**
 * How a replica and its storage relate to the group.
 *
 * @param phase how far the replica is on its way into the group
 * @param founders the members that form or have formed the group, if this replica knows them
 * @param storageId identifies the storage, as {@link Membership.Member#storageId} does
 */
public record Standing(Phase phase, Optional<Membership> founders, long storageId) {
    /** How far a replica is on its way into the group. */
    public enum Phase {
        /** The storage has no data, and has promised nothing. */
        EMPTY,
        /** The storage contains a backup, from which no group was formed yet. */
        RESTORED,
        /** The replica waits for the other founders. They may have formed the group already. */
        FOUNDING,
        /** The replica belongs to a group, but as far as it knows, it was not added yet or was removed. */
        OUTSIDE,
        /** The replica is a member, as far as it knows. */
        MEMBER
    }
}
