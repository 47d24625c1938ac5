// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.client.Client;
import io.consenso.runtime.Backup;
import io.consenso.tests.runtime.change.Account.Build;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each test makes a mistake in a rollout, follows the advice of the guide, and then replaces a disk. */
class RolloutRemediesTest extends BuildsTest {
    private void rollOut(Build build, int version) {
        for (PeerId peer : cluster.peers()) {
            run(1_000);
            checkpoint(peer);
            upgrade(peer, build, version);
        }
        run(3_000);
    }

    private void assertNewDiskGets(long balance) {
        assertAllServe(balance);
        cluster.replaceDisk(others(cluster.awaitLeader(SOON)).getFirst());
        assertAllServe(balance);
    }

    @Test
    void theNewBuildRecordsTheRejectionOfAnEarlyCommandBeforeTheRollback() {
        options.autoRaiseVersion(false);
        begin(3);
        rollOut(Build.REJECTS, 2);
        assertThatThrownBy(() -> add(cluster.awaitLeader(SOON), 100)).hasMessageContaining("unknown command");
        restart(cluster.peers(), Build.REJECTS, 2);
        assertAllServe(1);
        cluster.peers().forEach(peer -> upgrade(peer, Build.CANNOT_DECODE, 1));
        assertNewDiskGets(1);
    }

    @Test
    void theOldBuildReturnsAfterTheNewOneHasDifferedInItsReplay() {
        PeerId leader = begin(3);
        add(leader, 100);
        run(1_000);
        upgrade(leader, Build.ADDS_36, 2);
        run(3_000);
        assertThat(health(leader).isReady()).isFalse();
        upgrade(leader, Build.FIRST, 1);
        assertNewDiskGets(101);
    }

    @Test
    void theNewBuildReturnsAfterARollbackThatCameTooLate() {
        PeerId peer = begin(3);
        rollOut(Build.FIRST, 2);
        cluster.crash(peer);
        useBuild(peer, Build.FIRST, 1);
        cluster.restart(peer);
        runUntil(() -> cluster.isHalted(peer));
        upgrade(peer, Build.FIRST, 2);
        assertNewDiskGets(1);
    }

    @Test
    void aMemberWhoseUnreportedWritesDifferIsRebuilt() {
        options.servesClients(true).haltOnDivergence(false);
        PeerId odd = begin(3);
        cluster.machine(odd).hidden = 7;
        rollOut(Build.FIRST, 2);
        check();
        runUntil(() -> !replica(odd).divergences().isEmpty());
        cluster.replaceDisk(odd);
        assertAllServe(1);
        assertThat(cluster.peers()).allMatch(peer -> cluster.machine(peer).hidden == 0);
    }

    @Test
    void aBackupIsTheWayBackAfterTheVersionHasRisen() {
        options.servesClients(true);
        begin(3);
        var backup = new ByteArrayOutputStream();
        Client client = openClient();
        cluster.await(node(REMOTE).call(() -> client.admin().backup(backup)), SOON);
        rollOut(Build.ADDS_36, 2);
        add(cluster.awaitLeader(SOON), 100);

        options.version(1);
        prepare(3, 2);
        PeerId first = cluster.peer(1);
        cluster.joining(others(first)).voters(_ -> List.of(first)).storage((node, storage) -> {
            try {
                if (node.peer().equals(first)) {
                    Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, first);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.start();
        run(3_000);
        for (PeerId peer : others(first)) {
            cluster.await(cluster.changeMembership(first, members -> members.withVoter(peer, "")), SOON);
        }
        add(first, 100);
        assertNewDiskGets(101);
    }

    @Test
    void aNewDiskReplaysNoOutcomeOfAWithdrawnBuild() {
        options.autoRaiseVersion(false);
        begin(3);
        rollOut(Build.ADDS_36, 2);
        add(cluster.awaitLeader(SOON), 100);
        rollOut(Build.FIRST, 1);
        assertNewDiskGets(37);
    }

    @Test
    void aNewDiskReplaysNoOutcomeThatTheRolloutHasNotCompared() {
        add(begin(3), 100);
        rollOut(Build.ADDS_36, 2);
        assertNewDiskGets(101);
    }

    @Test
    void aCommandCanBeRemovedTogetherWithItsVersion() {
        add(begin(3), 100);
        rollOut(Build.FIRST, 2);
        options.oldestVersion(2);
        rollOut(Build.CANNOT_DECODE, 2);
        assertNewDiskGets(101);
    }
}
