// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import io.consenso.ForeignText;
import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.proto.Continuation;
import io.consenso.runtime.proto.GroupConfig;
import io.consenso.runtime.proto.Style;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration that all members of a group must share.
 *
 * @param founders the members that form the group; empty if this replica joins an existing one
 * @param foundersIfEmpty the voters with which the same settings would found a group on an empty storage. They differ
 *     from the founders if the application names no voters and has given other peers to the transport since
 * @param mayFound whether a replica without founders can be given some later
 * @param <M> the engine's message type
 */
public record GroupSetup<M>(
        Optional<Membership> founders,
        Set<PeerId> foundersIfEmpty,
        boolean mayFound,
        EngineFactory<M> engine,
        Style style) {
    private static final int DESCRIPTION_LENGTH_MAX = 4_000;

    /** Only the autopilot leaves open whether a replica founds its group. */
    public boolean hasAutopilot() {
        return mayFound;
    }

    /** Returns the configuration that is stored with the log and compared at each start. */
    public Optional<GroupConfig> config() {
        return founders.map(this::config);
    }

    /** Returns the configuration of a group with these founders. */
    public GroupConfig config(Membership voters) {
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
            throw new IllegalArgumentException("this replica belongs to a group of " + describe(group)
                    + " and cannot be started for one of " + describe(configFor(group)));
        }
    }

    private GroupConfig configFor(GroupConfig group) {
        return config(founders.orElseGet(() -> foundersOf(group)));
    }

    /** Returns the configuration that the group had when it was formed. */
    public static GroupConfig asFormed(GroupConfig group) {
        return group.toBuilder().clearContinuations().build();
    }

    public MemberKind kind() {
        return style == Style.WITNESS ? MemberKind.WITNESS : MemberKind.FULL;
    }

    /** Returns the members that formed the group. */
    public static Membership foundersOf(GroupConfig group) {
        return Membership.of(
                group.getVotersList().stream().map(PeerId::of).toList(),
                group.getWitnessesList().stream().map(PeerId::of).toList());
    }

    /** Returns text that is safe to show, because the configuration may come from a peer or a backup. */
    public static String describe(GroupConfig config) {
        String witnesses = config.getWitnessesCount() == 0 ? "" : " with the witnesses " + config.getWitnessesList();
        String formed = config.getVotersList() + witnesses + " (" + config.getSettings() + ")";
        String whole = Stream.concat(
                        Stream.of(formed),
                        config.getContinuationsList().stream().map(GroupSetup::describe))
                .collect(Collectors.joining(", "));
        return ForeignText.line(whole, DESCRIPTION_LENGTH_MAX);
    }

    public static String describe(Continuation continuation) {
        if (continuation.getOfBackup()) {
            return "restored on " + continuation.getReplica() + " from a backup of entry " + continuation.getLastIndex()
                    + " and started at " + Instant.ofEpochMilli(continuation.getTimeMillis());
        }
        return "continued by " + continuation.getReplica() + " alone after entry " + continuation.getLastIndex()
                + ", without " + continuation.getLostList() + ", by order of " + continuation.getAuthor() + " at "
                + Instant.ofEpochMilli(continuation.getTimeMillis());
    }

    /** Returns the election timeout of the engine. */
    public long timeoutNanos() {
        return engine.electionTimeout().toNanos();
    }
}
