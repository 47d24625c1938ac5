// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static io.consenso.tests.runtime.fixture.PartitionedCluster.n;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The operator recovers partitions or the directory, and leaves some old copies in place. */
@Tag("long")
class RecoveredPartitionTest extends PartitionedTest {
    private void foundAndStop(int count) {
        prepare(count);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.run(1_000);
        cluster.crash(1, 2, 3);
    }

    private void recover(int number, int... partitions) {
        SimulatedNode process = cluster.node(number);
        process.program(_ -> {});
        process.restart();
        cluster.await(process.call(() -> {
            try (Node node = Node.start(process.transport(), _ -> process.storage(), process.host())) {
                for (int partition : partitions) {
                    new SurvivingReplica(node, cluster.group(partition), engine()).continueAlone("alice");
                }
                return CompletableFuture.completedFuture(true);
            } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
            }
        }));
        process.kill();
    }

    private void remove(int number, int... partitions) {
        for (int partition : partitions) {
            cluster.offline(number, storage -> storage.removeGroup(cluster.group(partition)));
        }
    }

    private boolean serves(int number, int partition) {
        return cluster.running().contains(number)
                && cluster.on(number).replicas().containsKey(partition);
    }

    @Test
    void eachGroupContinuesOnItsOwnSurvivorTwice() {
        foundAndStop(2);
        for (int survivor = 1; survivor <= 2; survivor++) {
            cluster.wipe(3);
            recover(survivor, -1, 0);
            recover(3 - survivor, 1);
            remove(survivor, 1);
            remove(3 - survivor, -1, 0);
            cluster.found(1, 2, 3);
            addToAll(cluster.member(3), 1 + survivor);
            cluster.run(1_000);
            cluster.crash(1, 2);
        }
    }

    @Test
    void anOldCopyBesideTheRecoveredDirectoryStopsOnlyItself() {
        foundAndStop(2);
        cluster.wipe(3);
        recover(1, -1, 0);
        recover(2, 1);
        remove(2, -1, 0);
        cluster.boot(1, 3);
        cluster.run(5_000);
        cluster.boot(2);
        cluster.run(10_000);
        assertThat(cluster.on(1).replicas()).containsOnlyKeys(0);
        addToAll(cluster.member(1), 2);
        remove(1, 1);
        cluster.boot(1);
        cluster.awaitSettled();
    }

    @Test
    void twoRecoveriesStopEachOtherUntilOneIsRemoved() {
        foundAndStop(1);
        recover(1, 0);
        recover(2, 0);
        remove(3, 0);
        cluster.boot(1, 2, 3);
        cluster.run(10_000);
        assertThat(IntStream.of(1, 2, 3)).noneMatch(node -> serves(node, 0));
        remove(2, 0);
        cluster.boot(2);
        cluster.awaitSettled();
        addToAll(cluster.member(3), 2);
    }

    @Test
    void anOldHistoryDoesNotServeOnTheNodesThatItMovesTo() {
        foundAndStop(1);
        recover(1, 0);
        cluster.boot(2, 3);
        cluster.awaitReady(2);
        cluster.boot(1);
        awaitAdvice(2, "a restore has replaced");
        cluster.want(1, 4, 5);
        cluster.boot(4, 5);
        boolean hasServed = cluster.simulation.runUntil(() -> serves(4, 0) || serves(5, 0), Duration.ofSeconds(15));
        addToAll(cluster.member(1), 2);
        cluster.run(5_000);
        addToAll(cluster.member(4), 3);
        addToAll(cluster.member(5), 4);
        assertThat(hasServed).isFalse();
    }

    @Test
    void anOldHistoryDoesNotServeOnNewNodesThatWereOnlyToldOfTheRecovery() {
        foundAndStop(1);
        recover(1, 0);
        cluster.boot(2, 3);
        cluster.awaitReady(2);
        cluster.boot(1);
        awaitAdvice(2, "a restore has replaced");
        cluster.crash(1);
        cluster.want(1, 4, 5);
        cluster.boot(4, 5);
        assertThat(cluster.simulation.runUntil(() -> serves(4, 0) || serves(5, 0), Duration.ofSeconds(60)))
                .isFalse();
        awaitAdvice(4, "a restore has replaced");
    }

    @Test
    void theOrderOfTwoRecoveriesOutlastsTheDirectory() {
        foundAndStop(1);
        recover(1, 0);
        remove(2, 0);
        remove(3, 0);
        cluster.found(1, 2, 3);
        cluster.crash(1, 2, 3);
        recover(1, 0);
        remove(2, 0);
        cluster.found(1, 2, 4);
        IntStream.of(1, 2, 4).forEach(node -> remove(node, -1));
        cluster.offline(
                1, storage -> Backup.importState(InputStream.nullInputStream(), storage, cluster.group(-1), n(1)));
        cluster.found(1, 2, 4);
        cluster.want(1, 2, 3, 4);
        cluster.boot(3);
        cluster.run(10_000);
        assertThat(IntStream.of(1, 2, 3, 4).filter(node -> serves(node, 0))).containsExactly(1, 2, 4);
        addToAll(cluster.member(3), 2);
    }

    @Test
    void aNodeThatWasDownForgetsAConflictThatHasEnded() {
        foundAndStop(1);
        recover(1, 0);
        cluster.boot(2, 3);
        cluster.awaitReady(2);
        cluster.boot(1);
        awaitAdvice(3, "a restore has replaced");
        cluster.run(1_000);
        cluster.crash(3);
        remove(1, 0);
        cluster.boot(1);
        cluster.until(() -> serves(2, 0));
        cluster.boot(3);
        cluster.awaitSettled();
        addToAll(cluster.member(3), 2);
    }

    @Test
    void aNodeThatMissedTheSecondRecoveryStopsOnlyItself() {
        foundAndStop(1);
        recover(1, -1, 0);
        cluster.wipe(2, 3);
        cluster.found(1, 2, 3);
        cluster.crash(1, 3);
        cluster.wipe(2);
        recover(1, -1, 0);
        cluster.boot(1, 2, 3);
        cluster.run(10_000);
        assertThat(serves(3, 0)).isFalse();
        addToAll(cluster.member(1), 2);
        cluster.wipe(3);
        cluster.boot(3);
        cluster.awaitSettled();
    }
}
