// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.Role;
import io.consenso.runtime.Node;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests the snapshot that a replica takes when it is closed. */
class PlannedStopTest extends ReplicaTest {
    @Test
    void theNextStartAppliesNoCommandAgain() {
        PeerId leader = start(3);
        proposeMany(leader, 10, "a");
        cluster.awaitConverged(SOON);
        for (PeerId peer : cluster.peers()) {
            assertThat(close(peer)).isLessThan(Duration.ofMillis(500));
            startAgain(peer);
            assertAllAgree();
            assertThat(hooks(peer).applies).isEqualTo(10);
            assertThat(texts(peer)).hasSize(10);
        }
    }

    @Test
    void aLeaderHandsOverFirst() {
        PeerId leader = start(3);
        propose(leader, "a");
        List<Boolean> hadSuccessor = new ArrayList<>();
        hooks(leader).snapshot = () -> hadSuccessor.add(
                others(leader).stream().anyMatch(peer -> cluster.status(peer).role() == Role.LEADER));
        close(leader);
        assertThat(hadSuccessor).containsExactly(true);
    }

    @Test
    void aPeerThatIsBehindCatchesUpFromTheLog() {
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 20, "a");
        run(100);
        for (PeerId peer : others(behind)) {
            close(peer);
            assertThat(snapshots(peer).latest()).isPresent();
            startAgain(peer);
        }
        restart(behind);
        propose(cluster.awaitLeader(SOON), "b");
        assertAllAgree();
        assertThat(hooks(behind).restores).isZero();
    }

    @Test
    void anUnchangedStateIsNotCapturedAgain() {
        PeerId only = start(1);
        close(only);
        assertThat(hooks(only).snapshots).isZero();
        startAgain(only);
        propose(only, "a");
        checkpoint(only);
        run(1_000);
        close(only);
        startAgain(only);
        run(3_000);
        close(only);
        assertThat(hooks(only).snapshots).isEqualTo(1);
    }

    @Test
    void commandsAfterASnapshotInProgressGetAnotherOne() {
        PeerId only = start(1);
        propose(only, "a");
        hooks(only).writing = () -> node(only).takes(Duration.ofMillis(300));
        CompletableFuture<?> earlier = cluster.checkpoint(only);
        propose(only, "b");
        close(only);
        assertThat(earlier).isCompleted();
        startAgain(only);
        assertThat(propose(only, "c")).isEqualTo(3);
        assertThat(hooks(only).applies).isEqualTo(3);
    }

    @Test
    void aHaltedReplicaTakesNone() {
        PeerId only = start(1);
        propose(only, "a");
        hooks(only).apply = _ -> {
            throw new AssertionError("the state is corrupt");
        };
        failureOf(send(only, "b"));
        close(only);
        assertThat(hooks(only).snapshots).isZero();
    }

    @Test
    void aWitnessTakesNone() {
        prepare(3, 1);
        PeerId witness = cluster.peers().get(2);
        propose(cluster.witnesses(witness).start().awaitLeader(SOON), "a");
        run(1_000);
        close(witness);
        assertThat(snapshots(witness).latest()).isEmpty();
    }

    @Test
    void aLargeStateAndTheOptionLeaveItOut() {
        for (Runnable setting : List.<Runnable>of(
                () -> options.snapshotOnClose(false),
                () -> options.snapshotOnClose(true).largeSnapshotBytes(10))) {
            setting.run();
            PeerId only = start(1);
            propose(only, "a");
            checkpoint(only);
            propose(only, "b");
            close(only);
            assertThat(hooks(only).snapshots).isEqualTo(1);
        }
    }

    @Test
    void aCallbackThatClosesItsReplicaDoesNotWaitForOne() {
        PeerId only = start(1);
        long start = simulation.now();
        cluster.await(
                cluster.call(only, replica -> replica.propose(Bytes.ofUtf8("a")).thenRun(replica::close)), SOON);
        assertThat(Duration.ofNanos(simulation.now() - start)).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void aSlowOneIsAbandonedWithoutAWarning() {
        PeerId only = start(1);
        propose(only, "a");
        hooks(only).writing = () -> node(only).takes(Duration.ofSeconds(3));
        try (Warnings warnings = new Warnings()) {
            close(only);
            assertThat(warnings.take()).isEmpty();
        }
        assertThat(snapshots(only).latest()).isEmpty();
        assertThat(hooks(only).releases).isEqualTo(1);
        assertThat(replica(only).node().groups()).isEmpty();
        startAgain(only);
        assertThat(propose(only, "b")).isEqualTo(2);
    }

    @Test
    void oneThatHangsKeepsTheGroupButNotTheCaller() {
        for (boolean isInCapture : List.of(true, false)) {
            PeerId only = start(1);
            propose(only, "a");
            Runnable hang = () -> node(only).takes(Duration.ofMinutes(1));
            hooks(only).snapshot = isInCapture ? hang : () -> {};
            hooks(only).writing = hang::run;
            Node runtime = replica(only).node();

            assertThat(close(only)).isLessThan(Duration.ofSeconds(8));

            assertThatThrownBy(() -> runtime.removeGroup(GROUP)).hasMessageContaining("is not closed");
            run(60_000);
            assertThat(runtime.groups()).isEmpty();
            assertThat(snapshots(only).latest()).isEmpty();
            assertThat(hooks(only).releases).isEqualTo(1);
        }
    }

    @Test
    void allGroupsOfANodeShareTheTime() {
        prepare(1, 1);
        PeerId only = cluster.peers().getFirst();
        List<SimulatedCluster<HookedMachine>> groups = new ArrayList<>(List.of(cluster));
        for (int i = 0; i < 19; i++) {
            groups.add(cluster.furtherGroup("g" + i, engine(), this::machine));
        }
        cluster.start();
        groups.forEach(group -> group.await(group.propose(group.awaitLeader(SOON), Bytes.EMPTY), SOON));
        hooks(only).writing = () -> node(only).takes(Duration.ofMillis(300));
        Node runtime = replica(only).node();

        Duration took = timed(only, () -> {
            try {
                runtime.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(took).isBetween(Duration.ofSeconds(2), Duration.ofMillis(2_500));
        assertThat(hooks(only).snapshots).isBetween(5, 7);
        assertThat(runtime.groups()).isEmpty();
    }

    private Duration close(PeerId peer) {
        return timed(peer, replica(peer)::close);
    }

    private Duration timed(PeerId peer, Runnable call) {
        long start = simulation.now();
        node(peer).run(call);
        return Duration.ofNanos(simulation.now() - start);
    }

    private void startAgain(PeerId peer) {
        node(peer).kill();
        restart(peer);
    }
}
