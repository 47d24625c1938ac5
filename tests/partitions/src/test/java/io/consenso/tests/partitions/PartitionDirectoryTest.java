// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.partitions;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.ReadMode;
import io.consenso.Standing;
import io.consenso.partitions.Placement;
import io.consenso.runtime.Backup;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import io.consenso.tests.runtime.fixture.PartitionedTest;
import io.consenso.tests.runtime.fixture.Tally;
import java.io.IOException;
import java.io.InputStream;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class PartitionDirectoryTest extends PartitionedTest {
    private static final int[] SIX = {1, 2, 3, 4, 5, 6};

    /** Stops all nodes, and deletes the directory on them. */
    private void loseDirectory() {
        int[] holders = numbers(cluster.awaitPlacement(_ -> true).directory().holders());
        cluster.running().forEach(cluster::crash);
        for (int node : holders) {
            cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1)));
        }
    }

    @Test
    void withoutItPartitionsServeRestartAndAreFound() {
        prepare(4);
        Placement before = cluster.found(SIX);
        addToAll(cluster.member(1), 1);
        loseDirectory();
        cluster.boot(SIX);
        awaitAdvice(1, "the directory has no leader");
        addToAll(cluster.client(1), 2);
        addToAll(cluster.member(6), 3);
        cluster.until(() -> cluster.running().stream()
                .allMatch(node -> cluster.on(node).health().isReady()));
        assertThat(cluster.replicasOf(cluster.group(-1))).isEmpty();

        // An empty directory is the oldest backup.
        cluster.offline(
                2,
                storage -> Backup.importState(
                        InputStream.nullInputStream(), storage, cluster.group(-1), PartitionedCluster.n(2)));
        cluster.boot(2);
        Placement after = cluster.awaitSettled();
        assertThat(holders(after)).isEqualTo(holders(before));
        assertThat(identities(after)).isEqualTo(identities(before));
        assertThat(cluster.deletions()).isEmpty();
    }

    @Test
    void aLocalReadNeedsNoOtherNode() {
        prepare(1);
        cluster.found(1, 2, 3);
        addToAll(cluster.member(1), 1);
        cluster.run(1_000);
        cluster.crash(1, 2);
        assertThat(cluster.await(cluster.member(3).read(0, ReadMode.LOCAL))).isEqualTo(1);
    }

    @Test
    void anOldOneCorrectsItselfAndMovesNothingBack() {
        prepare(4);
        cluster.found(1, 2, 3);
        byte[] old = cluster.backup(-1);
        Placement before = cluster.found(SIX, 4, 5, 6);
        addToAll(cluster.member(1), 1);
        loseDirectory();
        cluster.deletions().clear();
        cluster.restore(5, -1, old);
        cluster.boot(SIX);
        assertThat(holders(cluster.awaitSettled())).isEqualTo(holders(before));
        assertThat(cluster.deletions()).isEmpty();
        addToAll(cluster.client(1), 2);
    }

    private byte[] backupDuringTheFounding() {
        cluster.simulation
                .network()
                .filter((_, _, group, _) ->
                        group.contains("-of-") ? FrameFilter.Verdict.DROP : FrameFilter.Verdict.DELIVER);
        cluster.want(1, 2, 3);
        cluster.boot(1, 2, 3);
        cluster.awaitPlacement(
                placement -> !placement.partitions().getFirst().joining().isEmpty());
        byte[] old = cluster.backup(-1);
        cluster.simulation.network().unfilter();
        return old;
    }

    @Test
    void oneFromBeforeTheFoundingFoundsNothingOnTheFormerHolders() {
        prepare(2);
        byte[] old = backupDuringTheFounding();
        cluster.awaitSettled();
        addToAll(cluster.member(1), 1);
        Placement before = cluster.found(4, 5, 6);
        loseDirectory();
        cluster.wipe(1, 2, 3);
        cluster.restore(1, -1, old);
        cluster.want(SIX);
        cluster.boot(SIX);
        assertThat(identities(cluster.awaitSettled())).isEqualTo(identities(before));
        addToAll(cluster.client(1), 2);
    }

    @Test
    void oneFromBeforeTheFoundingDoesNotReplaceALostPartition() {
        prepare(2);
        cluster.want(1, 2, 3);
        cluster.settings = (_, builder) -> builder.copies(1).stateMachine(_ -> {
            throw new IOException("not yet");
        });
        cluster.boot(1, 2, 3);
        cluster.awaitPlacement(
                placement -> !placement.partitions().getFirst().joining().isEmpty());
        byte[] old = cluster.backup(-1);
        cluster.settings = (_, builder) -> builder.copies(1);
        cluster.crash(1, 2, 3);
        cluster.boot(1, 2, 3);
        int holder = numbers(cluster.awaitSettled().partitions().getFirst().holders())[0];
        addToAll(cluster.member(1), 1);
        loseDirectory();
        cluster.wipe(holder);
        cluster.restore(holder, -1, old);
        cluster.boot(1, 2, 3);
        awaitAdvice(holder, "the partitions [0] have no data");
        cluster.run(10_000);
        assertThat(cluster.replicasOf(cluster.group(0))).isEmpty();
        assertThat(cluster.await(cluster.member(holder).read(1))).isEqualTo(1);
    }

    @Test
    void oneFromDuringTheFoundingDoesNotBringBackAGroupThatWasReplaced() {
        prepare(2);
        AtomicBoolean mayEnd = new AtomicBoolean();
        cluster.settings = (_, builder) -> builder.copies(1).stateMachine(partition -> {
            if (partition == 1 && !mayEnd.get()) {
                throw new IOException("not yet");
            }
            return new Tally();
        });
        cluster.want(1, 2, 3, 4);
        cluster.boot(1, 2, 3, 4);
        Placement begun = cluster.awaitPlacement(placement -> identities(placement)
                .getFirst()
                .filter(identity -> identity.groupId() != 0)
                .isPresent());
        byte[] old = cluster.backup(-1);
        int replaced = numbers(holders(begun).getFirst())[0];
        int[] others =
                IntStream.rangeClosed(1, 4).filter(node -> node != replaced).toArray();
        cluster.crash(replaced);
        cluster.want(others);
        mayEnd.set(true);
        Placement before = cluster.awaitSettled();
        assertThat(identities(before).getFirst()).isNotEqualTo(identities(begun).getFirst());
        addToAll(cluster.member(others[0]), 1);

        loseDirectory();
        cluster.offline(replaced, storage -> storage.removeGroup(cluster.group(-1)));
        cluster.restore(others[0], -1, old);
        cluster.boot(1, 2, 3, 4);
        cluster.run(10_000);
        assertThat(cluster.on(replaced).replicas()).isEmpty();
        assertThat(identities(cluster.awaitPlacement(_ -> true))).isEqualTo(identities(before));
        addToAll(cluster.client(others[0]), 2);
    }

    @Test
    void aNodeOfAnotherSetWithTheSameNameKeepsItsData() {
        prepare(1);
        cluster.found(4, 5, 6);
        cluster.crash(4, 5, 6);
        cluster.found(1, 2, 3);
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        awaitAdvice(4, "leads another directory than the one that n4 follows");
        cluster.run(10_000);
        assertThat(cluster.deletions()).isEmpty();
        addToAll(cluster.client(1), 1);
    }

    @Test
    void aRestoredOneThatHasMetTheOldOneAsksForARestart() {
        prepare(1);
        cluster.found(1, 2, 3);
        byte[] backup = cluster.backup(-1);
        cluster.wipe(3);
        cluster.restore(3, -1, backup);
        cluster.boot(3);
        cluster.run(5_000);
        for (int node : new int[] {1, 2}) {
            cluster.crash(node);
            cluster.offline(node, storage -> storage.removeGroup(cluster.group(-1)));
        }
        cluster.boot(1, 2);
        cluster.run(10_000);
        assertThat(cluster.on(3).advice().orElseThrow()).contains("orders.directory: ", "restart n3");
        cluster.crash(3);
        cluster.boot(3);
        cluster.awaitSettled();
    }

    @Test
    void aRestoredOneWaitsWhileAnotherExists() {
        prepare(1);
        Placement before = cluster.found(1, 2, 3);
        cluster.restore(4, -1, cluster.backup(-1));
        cluster.want(1, 2, 3, 4);
        cluster.boot(4);
        cluster.run(10_000);
        assertThat(cluster.on(4).directory().orElseThrow().standing().phase()).isEqualTo(Standing.Phase.RESTORED);
        assertThat(cluster.on(4).advice().orElseThrow()).contains("orders.directory");
        assertThat(cluster.awaitPlacement(_ -> true).directory().identity())
                .isEqualTo(before.directory().identity());
    }
}
