// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import static io.consenso.runtime.internal.core.Holds.Scope.COMMANDS;
import static io.consenso.runtime.internal.core.Holds.Scope.PROPOSALS;

import io.consenso.runtime.internal.core.Holds;
import java.util.Set;

/**
 * The entries that features append, the holds that stop them, and the fields that the core adds. An entry that can wait does so
 * together with the commands, because it would outdate the part of a migration that is being planned.
 */
@SuppressWarnings("ImmutableEnumChecker") // the sets are immutable
public enum EntryKind {
    /** Lets timers fire, and may ask for a check of the state. */
    TICK(Set.of(PROPOSALS, COMMANDS), Field.TIME, Field.SEED_AND_LEASE),
    /** Has no time, so that it ends no session. */
    SEAL(Set.of(PROPOSALS, COMMANDS), Field.SEED_AND_LEASE),
    /** May use the reserve of the disks, because commands in progress need it to complete. */
    AWAITED_SEAL(Set.of(COMMANDS), Field.SEED_AND_LEASE),
    /** Has a seal, because a series of such entries would keep delaying the idle seal. */
    CONSUMER_CHANGE(Set.of(PROPOSALS, COMMANDS), Field.SEED_AND_LEASE, Field.SEAL),
    /** May use the reserve of the disks, because it frees the events that its consumer holds. */
    CONSUMER_REMOVAL(Set.of(COMMANDS), Field.SEED_AND_LEASE, Field.SEAL),
    /** Advances the log time while disks are full, so that keys and events expire. It fires no timers, which would take space. */
    EXPIRY(Set.of(Holds.Scope.EXPIRY, COMMANDS), Field.TIME, Field.SAME_VERSION),

    VERSION(Set.of(PROPOSALS)),
    /** Sets the identity of the group, and may also raise its version. */
    IDENTITY(Set.of(PROPOSALS), Field.TIME),
    /**
     * One part of a migration. It writes rows, so it has an outcome that the replicas compare with a later seal. Many parts
     * can follow each other without a command in between, so each part carries the seal for the entries before it.
     */
    MIGRATION(Set.of(PROPOSALS), Field.SAME_VERSION, Field.SEAL),
    /** Only lengthens the log. */
    EMPTY(Set.of(PROPOSALS), Field.SAME_VERSION);

    enum Field {
        TIME,
        SEED_AND_LEASE,
        SEAL,
        /** An entry that repeats the version of the group fires no timers. */
        SAME_VERSION
    }

    final int stoppedBy;
    final Set<Field> fields;

    EntryKind(Set<Holds.Scope> scopes, Field... fields) {
        stoppedBy = scopes.stream().mapToInt(Holds.Scope::bit).sum();
        this.fields = Set.of(fields);
    }
}
