// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Health;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.runtime.Replica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.change.Account.Build;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The common part of the tests whose members run different builds of {@link Account}. */
abstract class BuildsTest extends ClusterTest<Account> {
    static final PeerId REMOTE = PeerId.of("remote");

    private final Map<PeerId, Build> builds = new HashMap<>();
    private final Map<PeerId, Integer> versions = new HashMap<>();

    @Override
    public Account machine(PeerId peer) {
        return new Account(builds.getOrDefault(peer, Build.FIRST));
    }

    @Override
    public void forget() {
        builds.clear();
        versions.clear();
    }

    PeerId begin(int size) {
        prepare(size, 1);
        return begin();
    }

    /** Starts the members 1 and 2 with data, and a witness. No majority can decide between them. */
    void beginWithWitness() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3));
        begin();
    }

    private PeerId begin() {
        cluster.options(peer -> options.version(versions.getOrDefault(peer, 1)).build())
                .start();
        PeerId leader = cluster.awaitLeader(SOON);
        add(cluster.isWitness(leader) ? cluster.peer(1) : leader, 1);
        run(1_000);
        return leader;
    }

    /** Crashes these members together, and starts them with this build. */
    void restart(List<PeerId> peers, Build build, int version) {
        peers.stream().filter(peer -> node(peer).isUp()).forEach(cluster::crash);
        for (PeerId peer : peers) {
            useBuild(peer, build, version);
            cluster.restart(peer);
        }
        runUntil(() -> peers.stream().allMatch(peer -> cluster.replica(peer).isPresent()));
    }

    /** Chooses the build for the next start of this member. */
    void useBuild(PeerId peer, Build build, int version) {
        builds.put(peer, build);
        versions.put(peer, version);
    }

    void upgrade(PeerId peer, Build build, int version) {
        restart(List.of(peer), build, version);
        runUntil(() -> health(peer).isReady() || cluster.isHalted(peer));
    }

    void lead(PeerId peer) {
        run(1_000);
        PeerId leader = cluster.awaitLeader(SOON);
        if (!leader.equals(peer)) {
            cluster.await(cluster.transferLeadership(leader, peer), SOON);
        }
    }

    Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    Health health(PeerId peer) {
        return replica(peer).health();
    }

    long add(PeerId peer, long amount) {
        return cluster.await(send(peer, Long.toString(amount)), SOON).toLong();
    }

    CompletableFuture<Bytes> query(PeerId peer) {
        return cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE);
    }

    Client openClient() {
        SimulatedNode process = node(REMOTE);
        process.start();
        run(1);
        return cluster.await(
                process.call(() -> CompletableFuture.completedFuture(
                        Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host()))),
                SOON);
    }

    /** Returns the new warnings of leaders that have sealed outcomes which they could not compare. */
    static List<String> uncompared(Warnings warnings) {
        return warnings.take().stream()
                .filter(line -> line.contains("computed anew"))
                .toList();
    }

    void check() {
        Client client = openClient();
        cluster.await(node(REMOTE).call(() -> client.admin().check()), SOON);
    }

    void assertAllServe(long balance) {
        run(6_000);
        for (PeerId peer : cluster.peersWithData()) {
            assertThat(health(peer).problem()).as("%s", peer).isEmpty();
            assertThat(cluster.await(query(peer), SOON).toLong()).isEqualTo(balance);
        }
    }
}
