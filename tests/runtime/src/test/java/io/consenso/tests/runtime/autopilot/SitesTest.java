// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.autopilot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Addresses;
import io.consenso.PeerId;
import io.consenso.autopilot.WantedMembers;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The common part of the tests with two sites of three nodes each, which are 80 ms apart. */
abstract class SitesTest extends PilotedTest {
    static final Set<PeerId> FIRST = ids(1, 2, 3);
    static final Set<PeerId> SECOND = ids(4, 5, 6);

    final Map<PeerId, Set<PeerId>> standbys = new HashMap<>();

    @Override
    WantedMembers source(PeerId peer) {
        WantedMembers plain = super.source(peer);
        return () -> {
            Map<PeerId, String> members = new TreeMap<>(plain.read());
            standbys.getOrDefault(peer, Set.of()).forEach(id -> members.put(id, Addresses.asStandby(id.value())));
            return members;
        };
    }

    void prepareSites() {
        piloted(6, 1, 1, 2, 3);
        LinkOptions far = LinkOptions.reliable().withDelay(Duration.ofMillis(40), Duration.ofMillis(1));
        for (PeerId one : FIRST) {
            for (PeerId other : SECOND) {
                simulation.network().options(one, other, far);
                simulation.network().options(other, one, far);
            }
        }
        want(Set.copyOf(cluster.peers()), FIRST, SECOND);
    }

    /** Founds a group in the first site, with stand-bys in the second. */
    void formSites() {
        prepareSites();
        boot(1, 2, 3, 4, 5, 6);
        awaitRoles(FIRST, SECOND);
        propose(n(1), "first");
        run(1_000);
    }

    void want(Set<PeerId> by, Set<PeerId> voters, Set<PeerId> others) {
        for (PeerId peer : by) {
            lists.put(peer, voters);
            standbys.put(peer, others);
        }
    }

    void awaitRoles(Set<PeerId> voters, Set<PeerId> learners) {
        Set<PeerId> all = new TreeSet<>(voters);
        all.addAll(learners);
        boolean isDone = simulation.runUntil(
                () -> all.stream()
                        .allMatch(peer -> cluster.replica(peer)
                                .filter(replica -> replica.health().isReady()
                                        && replica.advice().isEmpty())
                                .map(replica -> replica.status().membership())
                                .filter(members -> members.change().isEmpty()
                                        && members.voters().equals(voters)
                                        && members.learners().equals(learners))
                                .isPresent()),
                LONG);
        assertThat(isDone)
                .as(() -> cluster.describe()
                        + all.stream()
                                .map(peer -> cluster.replica(peer).flatMap(replica -> replica.advice()))
                                .toList())
                .isTrue();
    }

    /** Does what the commands do: n4 begins a new history, and the other two give their copies up. */
    void continueInSecondSite(boolean isTakeOver) {
        SECOND.forEach(cluster::crash);
        SimulatedNode node = node(n(4));
        node.program(_ -> {});
        node.restart();
        cluster.await(
                node.call(() -> {
                    try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
                        var survivor = new SurvivingReplica(opened, GROUP, engine());
                        return CompletableFuture.completedFuture(
                                isTakeOver ? survivor.takeOver("alice") : survivor.continueAlone("alice"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                LONG);
        node.crash();
        cluster.programReplica(n(4));
        want(SECOND, SECOND, Set.of());
        boot(4);
        wipe(5, 6);
        awaitRoles(SECOND, Set.of());
    }
}
