// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.Version;
import io.consenso.engine.EngineFactory;
import io.consenso.runtime.internal.core.apply.ReplicationStyle;
import io.consenso.runtime.internal.core.log.GroupSetup;
import io.consenso.runtime.internal.core.log.StoredState;
import io.consenso.runtime.internal.node.ReplicaContext;
import io.consenso.runtime.internal.replica.RunningReplica;
import io.consenso.spi.Log;
import io.consenso.spi.Storage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a {@link Replica.Builder} has collected. Checks it, and starts a replica with it. */
final class ReplicaSettings {
    final List<ReplicaListener> listeners = new ArrayList<>();
    private final String group;
    Collection<PeerId> voters = List.of();
    boolean hasDefaultVoters;
    Collection<PeerId> witnesses = List.of();
    Set<PeerId> formWithout = Set.of();
    boolean joins;
    boolean mayFound;
    ReplicaOptions options = ReplicaOptions.defaults();

    @Nullable
    EngineFactory<?> engine;

    @Nullable
    ReplicatedState state;

    ReplicaSettings(String group) {
        this.group = group;
    }

    Replica startOn(Node node) throws IOException {
        EngineFactory<?> protocol = required(engine, "engine");
        ReplicationStyle replication = witnesses.contains(node.self())
                ? new ReplicationStyle.Witness()
                : ReplicationStyle.of(required(state, "stateMachine"));
        node.acquire(group);
        Replica replica;
        try {
            AutopilotChannel.yieldTo(group, node.transport());
            node.resources()
                    .storage()
                    .reuseGroup(
                            group,
                            () -> StoredState.emptyWithId(
                                    node.resources().host().random().nextLong() | 1));
            Log log = node.resources().storage().log(group);
            Optional<Membership> founders = joins ? Optional.empty() : Optional.of(founders(node, log, protocol));
            GroupSetup<?> setup = new GroupSetup<>(
                    founders, joins ? Set.of() : Set.copyOf(voters), mayFound, protocol, replication.style());
            replica = new Replica(node, group, new RunningReplica(context(node, setup), setup, replication, log));
        } catch (Throwable t) {
            node.release(group);
            throw t;
        }
        node.started(group, replica);
        return replica;
    }

    private Collection<PeerId> storedOrGivenVoters(Node node, Log log, EngineFactory<?> protocol) throws IOException {
        if (!hasDefaultVoters) {
            return voters;
        }
        Storage storage = node.resources().storage();
        Optional<Membership> stored =
                new StoredState(log.hardState(), node.self(), storage.storageId(), protocol.name()).founders();
        return stored.isPresent() ? stored.get().voters() : voters;
    }

    private Membership founders(Node node, Log log, EngineFactory<?> protocol) throws IOException {
        Membership membership = Membership.of(storedOrGivenVoters(node, log, protocol), witnesses);
        if (!membership.contains(node.self())) {
            throw new IllegalArgumentException(node.self() + " is not among the voters " + membership.voters());
        }
        requireMajority(membership, formWithout);
        return membership;
    }

    private ReplicaContext context(Node node, GroupSetup<?> setup) {
        var implied = new ReplicaContext.ImpliedOptions(
                options.hasDefaultTrailing(),
                options.guaranteedFeedBytes(),
                options.countsOnSeals(),
                options.postponesSnapshots());
        Version version = setup.kind().supported(options);
        return new ReplicaContext(node.resources(), group, options, implied, version, formWithout, listeners);
    }

    private static void requireMajority(Membership membership, Set<PeerId> missing) {
        long present = membership.voters().stream()
                .filter(peer -> !missing.contains(peer))
                .count();
        if (present < membership.majority()) {
            throw new IllegalArgumentException("without " + missing + " too few of the voters " + membership.voters()
                    + " are left to form a group");
        }
    }

    private static <T> T required(@Nullable T part, String name) {
        if (part == null) {
            throw new IllegalStateException("a replica needs ." + name + "(...)");
        }
        return part;
    }
}
