// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.outcome.divergence;

import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission.RAISE_VERSION;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission.SEAL;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission.SERVE;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission.SHARE;
import static io.consenso.runtime.internal.outcome.divergence.DivergenceState.Permission.SNAPSHOT;

import java.util.Set;

/**
 * Names how a replica compares with its peers and with the seals, and lists what it may do in each case. {@link
 * VoteResult#of} chooses the state. The last two states need no vote, and take precedence over its result.
 *
 * <p>An <em>opponent</em> is a peer that differs from the replica and may be right. The replica is a <em>new build</em>
 * if it differs from an older build and agrees with none. It then keeps its last snapshot, so that it can go back.
 */
enum DivergenceState {
    /** The replica has no opponent. A peer that differs is outvoted, or has begun to differ in a replay. */
    UNDISPUTED(Health.READY, Reaction.CONTINUE, SERVE, SEAL, SNAPSHOT, SHARE, RAISE_VERSION),

    /** All opponents run newer builds. Even a majority of them does not outvote the build that they replace. */
    OLD_BUILD(Health.READY, Reaction.CONTINUE, SERVE, SEAL, SNAPSHOT),

    /** The replica has an opponent, and neither has a majority. */
    UNDECIDED(Health.UNREADY, Reaction.CONTINUE, SERVE, SEAL, SNAPSHOT),

    /** A majority agrees against the replica. */
    OUTVOTED(Health.UNREADY, Reaction.HALT, SERVE, SNAPSHOT),

    /** A new build has no opponent, usually because it has the majority. It is not ready, so that the rollout stops. */
    NEW_BUILD_UNOPPOSED(Health.UNREADY, Reaction.CONTINUE, SERVE, SEAL),

    /** A new build has an opponent, and neither has a majority. */
    NEW_BUILD_UNDECIDED(Health.UNREADY, Reaction.HOLD, SERVE, SEAL),

    /** A majority agrees against a new build. */
    NEW_BUILD_OUTVOTED(Health.UNREADY, Reaction.HALT, SERVE),

    /** Three builds differ: the replica is a new build, but all its opponents run still newer ones. */
    MIDDLE_BUILD(Health.READY, Reaction.HOLD, SERVE, SEAL),

    /** The replica has a {@link Mismatch} that is not excused. It halts if a binding mismatch stays so. */
    DIFFERS_FROM_SEAL(Health.UNREADY, Reaction.HOLD),

    /** The options of the replica accept all differences that are known. */
    TOLERANT(Health.READY, Reaction.CONTINUE, SERVE, SEAL, SNAPSHOT, SHARE, RAISE_VERSION);

    /** What a replica may do. Each constant answers one question of the {@link DivergenceGuard}. */
    enum Permission {
        SERVE,
        SEAL,
        SNAPSHOT,
        SHARE,
        RAISE_VERSION
    }

    /** What a replica does if {@code haltOnDivergence} applies to it. Any other replica keeps its permissions. */
    enum Reaction {
        CONTINUE,

        /** The replica has no permission while the state lasts. */
        HOLD,

        /** The replica has no permission, and halts. */
        HALT
    }

    private enum Health {
        READY,
        UNREADY
    }

    private final Health health;
    private final Reaction reaction;

    @SuppressWarnings("ImmutableEnumChecker") // Set.of is immutable
    private final Set<Permission> permissions;

    DivergenceState(Health health, Reaction reaction, Permission... permissions) {
        this.health = health;
        this.reaction = reaction;
        this.permissions = Set.of(permissions);
    }

    boolean isReady() {
        return health == Health.READY;
    }

    Reaction reaction() {
        return reaction;
    }

    Set<Permission> permissions() {
        return permissions;
    }
}
