// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.log;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Style;
import java.util.Optional;

/**
 * The configuration that all members of a group must share.
 *
 * @param founders the members that form the group; empty if this replica joins an existing one
 * @param <M> the engine's message type
 */
public record GroupSetup<M>(Optional<Membership> founders, EngineFactory<M> engine, Style style) {
    /** Returns the configuration that is stored with the log and compared at each start. */
    public Optional<GroupConfig> config() {
        return founders.map(this::config);
    }

    private GroupConfig config(Membership voters) {
        return GroupConfig.newBuilder()
                .addAllVoters(voters.voters().stream().map(PeerId::value).toList())
                .setSettings(engine.settings(voters))
                .addAllWitnesses(voters.witnesses().stream().map(PeerId::value).toList())
                .build();
    }

    /** Returns whether this replica was started with the settings of this group, and with its founders if it has any. */
    public boolean fits(GroupConfig group) {
        return configFor(group).equals(asFormed(group));
    }

    /** Throws {@link IllegalArgumentException} if this replica was started with other voters or settings. */
    public void requireFits(GroupConfig group) {
        if (!fits(group)) {
            throw new IllegalArgumentException("this replica belongs to a group of " + StoredState.describe(group)
                    + " and cannot be started for one of " + StoredState.describe(configFor(group)));
        }
    }

    private GroupConfig configFor(GroupConfig group) {
        return config(founders.orElseGet(() -> foundersOf(group)));
    }

    /** Returns the configuration that the group had when it was formed. */
    public static GroupConfig asFormed(GroupConfig group) {
        return group.toBuilder().clearContinuations().build();
    }

    /** Returns whether this replica votes but stores no commands. */
    public boolean isWitness() {
        return style == Style.WITNESS;
    }

    /** Returns the members that formed the group. */
    public static Membership foundersOf(GroupConfig group) {
        return Membership.of(
                group.getVotersList().stream().map(PeerId::of).toList(),
                group.getWitnessesList().stream().map(PeerId::of).toList());
    }
}
