// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.paxos.PaxosOptions;
import io.consenso.raft.Raft;
import io.consenso.raft.RaftOptions;
import io.consenso.runtime.Backup;
import io.consenso.tests.runtime.change.Account.Build;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Disputes and seals together with backups, repairs, learners, full disks, small frames and sleep. */
@Tag("long")
class DisputeCrossingTest extends BuildsTest {
    private static final PeerId N1 = PeerId.of("n1");
    private static final PeerId N2 = PeerId.of("n2");
    private static final PeerId N3 = PeerId.of("n3");
    private static final PeerId N4 = PeerId.of("n4");

    private final ByteArrayOutputStream backup = new ByteArrayOutputStream();

    DisputeCrossingTest() {
        options.servesClients(true);
    }

    private CompletableFuture<Backup> takeBackup() {
        Client client = openClient();
        return node(REMOTE).call(() -> client.admin().backup(backup));
    }

    private void differWithoutAMajority(PeerId leader) {
        beginWithWitness();
        upgrade(N2, Build.ADDS_36, 1);
        lead(leader);
        add(leader, 100);
        run(3_000);
    }

    @Test
    void aDisputedLeaderGivesNoBackupAndKeepsTheWayBack() {
        differWithoutAMajority(N2);
        long snapshotIndex = cluster.status(N2).snapshotIndex();
        CompletableFuture<Backup> taken = takeBackup();
        run(5_000);

        assertThat(taken).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("differ");
        assertThat(cluster.status(N2).snapshotIndex()).isEqualTo(snapshotIndex);
    }

    @Test
    void theLogAfterARestoreIsSealed() {
        begin(3);
        cluster.await(takeBackup(), SOON);
        prepare(1, 2);
        cluster.storage((node, storage) -> {
            try {
                if (node.incarnations() == 1) {
                    Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, N1);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.start();
        assertThat(add(cluster.awaitLeader(SOON), 100)).isEqualTo(101);
        run(200);
        restart(List.of(N1), Build.ADDS_36, 1);
        runUntil(() -> cluster.isHalted(N1));
        restart(List.of(N1), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Test
    void aRepairDoesNotCopyTheDisputedState() {
        differWithoutAMajority(N2);
        checkpoint(N1);
        cluster.crash(N1);
        node(N1).disk().damageSnapshot(GROUP);
        cluster.restart(N1);
        run(10_000);

        assertThat(cluster.machine(N1).balance).isNotEqualTo(37);
        assertThat(cluster.peersWithData()).noneMatch(peer -> health(peer).isReady());
    }

    @Test
    void aRepairEndsTheVerdictWithTheState() {
        PeerId leader = begin(3);
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).hidden = 7;
        checkpoint(odd);
        check();
        runUntil(() -> cluster.isHalted(odd));
        run(100);
        cluster.crash(odd);
        node(odd).disk().damageSnapshot(GROUP);
        cluster.restart(odd);

        assertAllServe(1);
        assertThat(cluster.machine(odd).hidden).isZero();
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).divergences().isEmpty());
    }

    @Test
    void aLearnerThatDiffersHaltsAloneAndCanGoBack() {
        prepare(4, 1);
        useBuild(N4, Build.ADDS_36, 1);
        cluster.voters(_ -> others(N4)).joining(List.of(N4)).start();
        runUntil(() -> cluster.leader().isPresent());
        PeerId leader = cluster.leader().orElseThrow();
        cluster.await(cluster.changeMembership(leader, all -> all.withLearner(N4, "")), SOON);
        run(1_000);
        add(leader, 100);
        run(5_000);

        assertThat(cluster.halted()).containsOnlyKeys(N4);
        assertThat(others(N4)).allMatch(peer -> health(peer).isReady());
        restart(List.of(N4), Build.FIRST, 1);
        assertAllServe(100);
    }

    @Test
    void aNewMemberWithAWrongBuildHaltsAndJoinsWithTheFormerOne() {
        prepare(2, 1);
        useBuild(N2, Build.ADDS_36, 1);
        cluster.voters(_ -> List.of(N1)).joining(List.of(N2)).start();
        run(3_000);
        add(N1, 100);
        run(200);
        CompletableFuture<?> change = cluster.changeMembership(N1, all -> all.withVoter(N2, ""));
        run(10_000);

        assertThat(cluster.halted()).containsOnlyKeys(N2);
        restart(List.of(N2), Build.FIRST, 1);
        cluster.await(change, SOON);
        assertAllServe(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aVerdictIsReachedAndStoredOnFullDisks(boolean areAllFull) {
        PeerId leader = begin(3);
        PeerId odd = others(leader).getFirst();
        cluster.machine(odd).balance = 1_000;
        checkpoint(odd);
        (areAllFull ? cluster.peers() : List.of(odd))
                .forEach(peer -> node(peer).disk().lowOnSpace(true));
        add(leader, 1);
        runUntil(() -> cluster.isHalted(odd));
        run(100);
        cluster.peers().forEach(cluster::crash);
        restart(List.of(odd), Build.FIRST, 1);

        assertThat(health(odd).problem().orElseThrow()).contains("differ from the majority");
    }

    @Test
    void aStorageThatNeedsSpaceGetsASnapshotInADispute() {
        differWithoutAMajority(N1);
        node(N1).disk().askForSnapshot(GROUP);

        runUntil(() -> cluster.status(N1).snapshotIndex() == cluster.status(N1).appliedIndex());
    }

    @Test
    void theLargestSealsAndReportsFitTheSmallestFrames() {
        options.commandBytesMax(1_024).batchBytesMax(1_024).snapshotChunkBytes(1_024);
        EngineFactory<?> engine = protocol == Protocol.RAFT
                ? Raft.engine(RaftOptions.builder().entriesBytesMax(1_024).build())
                : Paxos.engine(PaxosOptions.builder().entriesBytesMax(1_024).build());
        prepare(3, 1, engine);
        simulation.network().frameBytesMax((1 << 16) + 2_048);
        useBuild(N2, Build.ADDS_36, 1);
        cluster.start();
        lead(N1);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 3_000; i++) {
            answers.add(send(N1, "0"));
        }
        answers.forEach(answer -> cluster.await(answer, SOON));
        add(N1, 100);
        run(3_000);

        assertThat(cluster.halted().get(N2)).hasMessageContaining("the command '100'");
        assertThat(add(N3, 1)).isEqualTo(101);
    }

    @Test
    void aGroupThatHasSleptInADisputeEndsItWhenTheBuildGoesBack() {
        options.sleepAfter(Duration.ofSeconds(2));
        differWithoutAMajority(N1);
        run(30_000);
        assertThat(cluster.peersWithData()).noneMatch(peer -> health(peer).isReady());

        restart(List.of(N2), Build.FIRST, 1);
        run(30_000);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).divergences().isEmpty());
        assertAllServe(101);
    }

    @Test
    void aWrongBuildThatStartsInASleepingGroupHalts() {
        options.sleepAfter(Duration.ofSeconds(2));
        PeerId leader = begin(3);
        PeerId odd = others(leader).getFirst();
        add(leader, 100);
        run(10_000);
        restart(List.of(odd), Build.ADDS_36, 1);
        run(10_000);
        assertThat(cluster.halted()).containsOnlyKeys(odd);

        restart(List.of(odd), Build.FIRST, 1);
        run(10_000);
        assertThat(cluster.peers()).allMatch(peer -> replica(peer).divergences().isEmpty());
        assertAllServe(101);
    }

    @Test
    void aThirdMemberDecidesADisputeBetweenTwo() {
        prepare(3, 1);
        cluster.voters(_ -> others(N3)).joining(List.of(N3)).start();
        run(5_000);
        add(N1, 1);
        upgrade(N2, Build.ADDS_36, 1);
        run(3_000);
        add(N1, 100);
        run(3_000);
        cluster.await(cluster.changeMembership(cluster.leader().orElseThrow(), all -> all.withVoter(N3, "")), SOON);
        run(10_000);

        assertThat(cluster.halted()).containsOnlyKeys(N2);
        assertThat(others(N2)).allMatch(peer -> health(peer).isReady());
    }
}
