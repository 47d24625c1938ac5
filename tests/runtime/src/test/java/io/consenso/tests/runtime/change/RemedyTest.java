// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.runtime.internal.wire.Envelope;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.change.Account.Build;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A dispute ends with the right state, also if members lag, restart or change their builds meanwhile. */
class RemedyTest extends BuildsTest {
    RemedyTest() {
        options.servesClients(true);
    }

    @Test
    void aMemberThatLagsTakesNoSideAgainstTheOldBuild() {
        PeerId old = begin(5);
        PeerId lagging = others(old).getFirst();
        List<PeerId> upgraded = others(old, lagging);
        upgraded.forEach(peer -> upgrade(peer, Build.ADDS_36, 2));
        lead(old);
        simulation
                .network()
                .filter((_, to, _, frame) ->
                        to.equals(lagging) && Envelope.Kind.ENGINE.isOf(frame) ? Verdict.DROP : Verdict.DELIVER);
        add(old, 100);
        run(5_000);

        assertThat(cluster.halted()).isEmpty();
        assertThat(upgraded).noneMatch(peer -> health(peer).isReady());
        simulation.network().unfilter();
        restart(upgraded, Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void anUpgradeOfTheOthersDoesNotEndAVerdict() {
        PeerId leader = begin(3);
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).balance = 1_000;
        checkpoint(odd);
        add(leader, 1);
        runUntil(() -> cluster.isHalted(odd));
        restart(others(odd), Build.FIRST, 2);
        run(3_000);
        restart(List.of(odd), Build.FIRST, 1);
        run(10_000);

        assertThat(cluster.halted()).containsOnlyKeys(odd);
        assertThat(others(odd)).allMatch(peer -> health(peer).isReady());
    }

    @Test
    void aPlannedStopInADisputeKeepsTheWayBack() {
        beginWithWitness();
        PeerId wrong = cluster.peer(2);
        upgrade(wrong, Build.ADDS_36, 1);
        lead(cluster.peer(1));
        add(cluster.peer(1), 100);
        run(5_000);
        node(wrong).run(replica(wrong)::close);
        run(1_000);

        restart(List.of(wrong), Build.FIRST, 1);
        assertAllServe(101);
    }

    /** With one version, the members cannot tell this from a restart of all with a wrong build. */
    @Test
    void theOptionOverrulesTheSealOfAWrongLeaderAfterAllHaveGoneBack() {
        disputeWithAWrongLeader();
        restart(cluster.peers(), Build.FIRST, 1);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(cluster.peersWithData());

        options.haltOnDivergence(false);
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
        options.haltOnDivergence(true);
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void theGroupCanBeRecoveredFromTheRightReplica() {
        disputeWithAWrongLeader();
        PeerId right = cluster.peer(1);
        cluster.peers().forEach(cluster::crash);
        options.haltOnDivergence(false);
        recover(right);
        run(6_000);
        options.haltOnDivergence(true);
        restart(List.of(right), Build.FIRST, 1);
        run(6_000);

        assertThat(health(right).problem()).isEmpty();
        assertThat(add(right, 1)).isEqualTo(102);
    }

    @Test
    void theOddReplicaCanBeRebuiltWhileTheThirdNeedsASnapshot() {
        options.trailingEntries(0);
        PeerId right = begin(3);
        PeerId wrong = others(right).get(0);
        PeerId away = others(right).get(1);
        upgrade(wrong, Build.ADDS_36, 1);
        lead(right);
        cluster.crash(away);
        add(right, 100);
        run(5_000);
        checkpoint(right);
        cluster.restart(away);
        run(5_000);

        cluster.crash(wrong);
        useBuild(wrong, Build.FIRST, 1);
        cluster.loseDisk(wrong);
        runUntil(() -> health(right).isReady() && health(away).isReady());
        cluster.await(cluster.replaceStorage(cluster.awaitLeader(SOON), wrong), SOON);
        assertAllServe(101);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aWrongLeaderCanBeRebuiltFromTheLogWithItsSeals(boolean hasWitness) {
        PeerId wrong = PeerId.of("n2");
        if (hasWitness) {
            disputeWithAWrongLeader();
        } else {
            begin(3);
            upgrade(wrong, Build.ADDS_36, 1);
            lead(wrong);
            add(wrong, 100);
            run(5_000);
        }
        useBuild(wrong, Build.FIRST, 1);
        cluster.loseDisk(wrong);
        run(5_000);
        cluster.await(cluster.replaceStorage(cluster.leader().orElseThrow(), wrong), SOON);
        check();
        assertAllServe(101);

        assertThat(cluster.peers()).allMatch(peer -> replica(peer).divergences().isEmpty());
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void aRecoveryEndsAnUndecidedCheck() {
        beginWithWitness();
        cluster.machine(cluster.peer(2)).hidden = 7;
        check();
        run(1_000);
        cluster.peers().forEach(cluster::crash);
        recover(cluster.peer(1));

        runUntil(() -> health(cluster.peer(1)).isReady());
    }

    private void disputeWithAWrongLeader() {
        beginWithWitness();
        upgrade(cluster.peer(2), Build.ADDS_36, 1);
        lead(cluster.peer(2));
        add(cluster.peer(2), 100);
        run(5_000);
        assertThat(cluster.peersWithData()).noneMatch(peer -> health(peer).isReady());
    }

    private void recover(PeerId peer) {
        SimulatedNode node = node(peer);
        node.program(_ -> {});
        node.restart();
        cluster.await(
                node.call(() -> {
                    try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
                        return CompletableFuture.completedFuture(
                                new SurvivingReplica(opened, GROUP, engine()).continueAlone("alice"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                SOON);
        node.crash();
        cluster.programReplica(peer);
        restart(List.of(peer), Build.FIRST, 1);
    }

    @Test
    void oneEntryCorrectsTheSealOfAnEntryWithoutOutcomes() {
        PeerId right = begin(3);
        PeerId wrong = others(right).getFirst();
        upgrade(wrong, Build.THROWS_AT_EXPIRY, 1);
        lead(wrong);
        Client client = openClient();
        cluster.await(node(REMOTE).call(() -> client.propose(Bytes.ofUtf8("1"))), SOON);
        run(1_000);
        node(REMOTE).run(client::close);
        runUntil(() -> cluster.isHalted(wrong));
        run(5_000);
        long end = cluster.status(right).commitIndex();
        run(5_000);

        assertThat(cluster.status(right).commitIndex()).isEqualTo(end);
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(2);
    }

    @Test
    void theSealOfAWithdrawnBuildDoesNotHideItsCorrection() {
        PeerId old = begin(3);
        PeerId first = others(old).getFirst();
        upgrade(first, Build.ADDS_36, 2);
        lead(first);
        add(old, 100);
        runUntil(() -> cluster.isHalted(first));
        restart(List.of(first), Build.FIRST, 1);
        assertAllServe(101);

        restart(cluster.peers(), Build.REJECTS, 1);
        run(10_000);
        assertThat(cluster.halted()).hasSize(3);
    }
}
