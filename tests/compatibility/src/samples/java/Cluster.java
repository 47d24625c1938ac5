// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.compatibility;

import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.examples.Protocol;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The nodes of a sample, in this process and on loopback. */
final class Cluster {
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** A lifetime that is not over when a test opens the sample. */
    static final Duration CENTURY = Duration.ofDays(36_500);

    final Draft draft;
    final Map<PeerId, InetSocketAddress> founders = new TreeMap<>();
    final List<String> groups;
    private final Map<String, Release> nodes = new TreeMap<>();
    private final Map<String, Map<String, Replica>> replicas = new TreeMap<>();

    Cluster(Draft draft, List<String> founders, List<String> groups) throws IOException {
        this.draft = draft;
        this.groups = groups;
        founders.forEach(id -> this.founders.put(PeerId.of(id), freeAddress()));
        draft.expectSetup("default", founders, groups);
    }

    static InetSocketAddress freeAddress() {
        return InetSocketAddress.createUnresolved("127.0.0.1", WriteSamples.freePort());
    }

    /** Starts a founder. */
    void start(String id, Duration sessionTtl, Function<String, ReplicatedState> states) throws IOException {
        start(id, founders, sessionTtl, states, builder -> {});
    }

    /** Starts a node with a replica of each group. */
    void start(
            String id,
            Map<PeerId, InetSocketAddress> peers,
            Duration sessionTtl,
            Function<String, ReplicatedState> states,
            Consumer<Replica.Builder> settings)
            throws IOException {
        launch(id, peers, sessionTtl, states, builder -> {
            settings.accept(builder);
            return builder.start();
        });
    }

    /** Starts a replica in a way of its own. */
    interface Launcher {
        Replica start(Replica.Builder builder) throws IOException;
    }

    void launch(
            String id,
            Map<PeerId, InetSocketAddress> peers,
            Duration sessionTtl,
            Function<String, ReplicatedState> states,
            Launcher launcher)
            throws IOException {
        Release node = new Release(PeerId.of(id), peers, draft.directory().resolve(id));
        nodes.put(id, node);
        replicas.put(id, new TreeMap<>());
        for (String group : groups) {
            Replica.Builder builder = node.replica(group, sessionTtl)
                    .engine(draft.protocol().engine(Protocol.ELECTION_TIMEOUT))
                    .stateMachine(states.apply(group));
            replicas.get(id).put(group, launcher.start(builder));
        }
    }

    Release node(String id) {
        return nodes.get(id);
    }

    Replica replica(String id, String group) {
        return replicas.get(id).get(group);
    }

    void stop(String... ids) throws IOException {
        for (String id : ids) {
            replicas.remove(id).values().forEach(Replica::close);
            nodes.remove(id).close();
        }
    }
}
