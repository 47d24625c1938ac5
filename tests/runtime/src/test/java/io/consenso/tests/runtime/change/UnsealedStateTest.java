// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.tests.runtime.change.Account.Build;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a replica may do between an entry and its seal. */
class UnsealedStateTest extends BuildsTest {
    @ParameterizedTest
    @EnumSource(names = {"FIRST", "ADDS_36"})
    void aLocalQueryWithoutAQuorumSeesOnlyWhatTheStoredSealsConfirm(Build build) {
        PeerId leader = begin(3);
        add(leader, 100);
        run(200);
        cluster.peers().forEach(cluster::crash);
        for (PeerId peer : cluster.peers()) {
            restart(List.of(peer), build, 1);
            run(200);
            CompletableFuture<Bytes> answer = cluster.query(peer, Bytes.EMPTY, ReadMode.LOCAL);
            CompletableFuture<?> snapshot = cluster.checkpoint(peer);
            run(200);
            if (build == Build.FIRST) {
                assertThat(answer).isCompleted();
            } else {
                assertThat(answer.getNow(Bytes.EMPTY)).isNotEqualTo(Bytes.ofLong(37));
            }
            cluster.crash(peer);
            snapshot.cancel(false);
        }
        restart(cluster.peers(), Build.FIRST, 1);
        assertAllServe(101);
    }

    /** The replay applies a megabyte at a time, and answers queries in between. */
    @Test
    void aLocalQueryInALongReplayDoesNotSeeAnOutcomeThatTheNextEntryRefutes() {
        PeerId only = begin(1);
        String large = "0".repeat(600_000);
        cluster.await(send(only, large), SOON);
        add(only, 100);
        long index = cluster.status(only).appliedIndex();
        cluster.await(send(only, large), SOON);
        restart(List.of(only), Build.ADDS_36, 1);
        CompletableFuture<Bytes> answer = cluster.query(only, Bytes.EMPTY, ReadMode.atLeast(index));
        run(5_000);

        assertThat(answer).isCompletedExceptionally();
    }

    @Test
    void aSnapshotThatIsDueAtAWrongEntryKeepsTheWayBack() {
        options.snapshotEvery(1, 1 << 20, Duration.ofHours(1));
        PeerId old = begin(3);
        PeerId first = others(old).getFirst();
        upgrade(first, Build.ADDS_36, 2);
        lead(old);
        add(old, 100);
        runUntil(() -> cluster.isHalted(first));

        restart(List.of(first), Build.FIRST, 1);
        assertAllServe(101);
    }

    @Tag("long")
    @Test
    void snapshotsContinueAlthoughSomeOutcomesAreAlwaysUnsealed() {
        options.snapshotEvery(20, 1 << 20, Duration.ofHours(1));
        PeerId leader = begin(3);
        delayMessages(5, 0);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            answers.add(send(leader, "1"));
            run(1);
        }

        assertThat(answers.getLast()).isNotDone();
        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(cluster.status(peer).snapshotIndex())
                        .isGreaterThan(cluster.status(peer).appliedIndex() / 2));
    }

    @Tag("long")
    @Test
    void anOverdueSnapshotIsWrittenInADisputeUnderLoad() {
        options.servesClients(true)
                .snapshotEvery(20, 1 << 20, Duration.ofHours(1))
                .catchUpBytesMax(8_000);
        beginWithWitness();
        PeerId leader = cluster.peer(1);
        lead(leader);
        cluster.machine(leader).hidden = 7;
        check();
        run(1_000);
        long disputed = cluster.status(leader).appliedIndex();
        delayMessages(5, 0);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 400; i++) {
            answers.add(send(leader, "0".repeat(50)));
            run(1);
        }

        assertThat(answers.getLast()).isNotDone();
        assertThat(health(leader).isReady()).isFalse();
        assertThat(cluster.status(leader).snapshotIndex()).isGreaterThan(disputed);
    }

    @Test
    void aCapturedStateIsReleasedIfItsSealDoesNotCome() {
        options.snapshotEvery(1, 1 << 20, Duration.ofHours(1));
        PeerId leader = begin(3);
        PeerId waiting = others(leader).getFirst();
        add(leader, 100);
        run(2);
        long index = cluster.status(waiting).appliedIndex();
        // The others then start from snapshots, and have no outcome to seal.
        simulation.network().isolate(waiting);
        others(waiting).forEach(this::checkpoint);
        restart(others(waiting), Build.FIRST, 1);
        cluster.awaitLeader(SOON);
        simulation.network().heal();
        run(1_000);
        assertThat(cluster.machine(waiting).openSnapshots).isOne();
        run(45_000);

        assertThat(cluster.machine(waiting).openSnapshots).isZero();
        assertThat(cluster.status(waiting).snapshotIndex()).isLessThan(index);
        add(waiting, 1);
        run(200);
        assertThat(cluster.status(waiting).snapshotIndex()).isGreaterThan(index);
    }

    @Test
    void aRequestedSnapshotDoesNotWaitForASealThatCannotCome() {
        options.snapshotEvery(1, 1 << 20, Duration.ofHours(1));
        PeerId leader = begin(3);
        add(leader, 1);
        others(leader).forEach(cluster::crash);

        assertThat(checkpoint(leader).index()).isEqualTo(cluster.status(leader).appliedIndex());
    }
}
