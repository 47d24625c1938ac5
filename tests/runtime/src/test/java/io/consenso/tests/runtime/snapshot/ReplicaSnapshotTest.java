// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.SnapshotMeta;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.SnapshotStore;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.tests.fixtures.Seeds;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests snapshots: when they are taken, how the log is compacted, how they are transferred, and which errors must be
 * harmless.
 */
class ReplicaSnapshotTest extends ReplicaTest {
    private static final Duration NEVER = Duration.ofDays(1);
    private static final int CHUNK = 1_000;

    private int chunks;
    private long chunkBytes;

    @Test
    void aSnapshotIsTakenAfterSoManyEntriesAndTheLogKeepsItsTrailingPart() {
        options.snapshotEvery(50, 1 << 30, NEVER).trailingEntries(10);
        PeerId leader = start(3);
        proposeMany(leader, 200, "c");
        cluster.awaitConverged(SOON);
        run(100);
        for (PeerId peer : cluster.peers()) {
            long snapshot = cluster.status(peer).snapshotIndex();
            assertThat(snapshot)
                    .isBetween(
                            cluster.status(peer).appliedIndex() - 55,
                            cluster.status(peer).appliedIndex());
            assertThat(log(peer).floor().index()).isEqualTo(snapshot - 10);
            assertThat(hooks(peer).snapshots).isBetween(3, 5);
            assertThat(hooks(peer).releases).isEqualTo(hooks(peer).snapshots);
        }
    }

    @Test
    void aSnapshotIsTakenAfterSoManyBytes() {
        options.snapshotEvery(1 << 30, 10_000, NEVER);
        PeerId leader = start(1);
        for (int i = 0; i < 40; i++) {
            propose(leader, "x".repeat(1_000));
        }
        run(100);
        assertThat(hooks(leader).snapshots).isBetween(3, 5);
        assertThat(cluster.status(leader).snapshotIndex()).isPositive();
    }

    @Test
    void aSnapshotIsTakenAfterTheIntervalIfAnythingWasAppliedAndNoneIfNothingWas() {
        options.snapshotEvery(1 << 30, 1 << 30, Duration.ofSeconds(10));
        PeerId leader = start(3);
        propose(leader, "a");
        assertThat(hooks(leader).snapshots).isZero();
        run(11_000);
        for (PeerId peer : cluster.peers()) {
            assertThat(hooks(peer).snapshots).isEqualTo(1);
            assertThat(cluster.status(peer).snapshotIndex())
                    .isEqualTo(cluster.status(peer).appliedIndex());
        }
        run(60_000);
        assertThat(hooks(leader).snapshots).isEqualTo(1);
        propose(leader, "b");
        run(11_000);
        assertThat(hooks(leader).snapshots).isEqualTo(2);
    }

    @Test
    void theIntervalCountsAgainWhenARequestHasEndedThePauseAfterAFailure() {
        options.snapshotEvery(1 << 30, 1 << 30, Duration.ofSeconds(2));
        PeerId leader = start(1);
        hooks(leader).writing = () -> {
            throw new IOException("no space left on device");
        };
        propose(leader, "a");
        run(3_000);
        hooks(leader).writing = () -> {};
        long requested = checkpoint(leader).index();
        run(100);
        propose(leader, "b");
        run(3_000);
        assertThat(cluster.status(leader).snapshotIndex()).isGreaterThan(requested);
    }

    @Test
    void aNewVoterShiftsItsFirstSnapshot() {
        options.snapshotEvery(1 << 30, 400_000, NEVER);
        prepare(4, 1);
        PeerId added = cluster.peers().get(3);
        cluster.voters(_ -> others(added)).joining(List.of(added));
        PeerId leader = cluster.start().awaitLeader(SOON);
        cluster.await(cluster.changeMembership(leader, now -> now.withVoter(added, "n4")), Duration.ofMinutes(1));
        assertThat(cluster.status(added).snapshotIndex()).isZero();
        // The last of four voters begins after a quarter of the interval.
        proposeMany(leader, 11, "x".repeat(10_000));
        run(1_000);
        assertThat(cluster.status(added).snapshotIndex()).isPositive();
    }

    @Test
    void aSnapshotIsTakenOnRequestAndItsPositionReturned() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        proposeMany(leader, 5, "c");
        cluster.awaitConverged(SOON);
        for (PeerId peer : List.of(leader, follower)) {
            SnapshotMeta meta = checkpoint(peer);
            assertThat(meta.index()).isEqualTo(cluster.status(peer).appliedIndex());
            assertThat(meta.membership()).isEqualTo(cluster.status(peer).membership());
            run(50);
            assertThat(log(peer).floor()).isEqualTo(meta.position());
        }
        propose(leader, "goes on");
        assertAllAgree();
    }

    @Test
    void callsForASnapshotAtTheSameTimeAreAllAnswered() {
        PeerId leader = start(1);
        propose(leader, "a");
        hooks(leader).writing = () -> simulation.run(Duration.ofSeconds(1));
        List<CompletableFuture<SnapshotMeta>> answers = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            answers.add(cluster.checkpoint(leader));
            run(100);
        }
        long last = propose(leader, "b");
        answers.add(cluster.checkpoint(leader));
        answers.forEach(
                answer -> assertThat(cluster.await(answer, SOON).index()).isPositive());
        assertThat(last).isEqualTo(2);
        assertThat(cluster.status(leader).snapshotIndex())
                .isEqualTo(cluster.status(leader).appliedIndex());
        assertThat(hooks(leader).snapshots).isEqualTo(2);
    }

    @Test
    void aCheckpointOfAGroupInWhichNothingHappenedYetComesWithTheFirstEntry() {
        prepare(3, 1);
        cluster.start();
        CompletableFuture<SnapshotMeta> early =
                cluster.checkpoint(cluster.peers().getFirst());
        propose(cluster.awaitLeader(SOON), "first");
        assertThat(cluster.await(early, SOON).index()).isPositive();
    }

    @Test
    void applyingContinuesWhileASnapshotIsWritten() {
        PeerId leader = start(1);
        propose(leader, "in the snapshot");
        hooks(leader).writing = () -> simulation.run(Duration.ofSeconds(5));
        CompletableFuture<SnapshotMeta> slow = cluster.checkpoint(leader);
        run(10);
        propose(leader, "after it");
        assertThat(slow.isDone()).isFalse();
        SnapshotMeta meta = cluster.await(slow, SOON);
        assertThat(meta.index()).isLessThan(cluster.status(leader).appliedIndex());
        cluster.crash(leader);
        restart(leader);
        propose(leader, "last");
        assertThat(texts(leader)).containsExactly("in the snapshot", "after it", "last");
    }

    @Test
    void aRestartRestoresTheSnapshotAndReplaysTheLogAfterIt() {
        PeerId leader = start(3);
        proposeMany(leader, 20, "a");
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(this::checkpoint);
        proposeMany(leader, 7, "b");
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(cluster::crash);
        hooks.values().forEach(hook -> hook.applies = 0);
        cluster.peers().forEach(this::restart);
        cluster.awaitLeader(SOON);
        runUntil(() -> texts(leader).size() == 27);
        assertAllAgree();
        for (PeerId peer : cluster.peers()) {
            assertThat(texts(peer)).hasSize(27);
            assertThat(hooks(peer).restores).isEqualTo(1);
            assertThat(hooks(peer).applies).isEqualTo(7);
        }
    }

    /**
     * A single transfer sends the snapshot 1.2 to 2.7 times, depending on which frames are lost. Source: Camunda issue
     * 10180.
     */
    @Test
    @Tag("slow")
    void aReplicaFarBehindCatchesUpBySnapshotInPiecesOverALossyLink() {
        assertThat(LongStream.rangeClosed(1, 8)
                        .mapToDouble(this::timesSentOverALossyLink)
                        .average()
                        .orElseThrow())
                .isBetween(1.0, 2.0);
    }

    private double timesSentOverALossyLink(long seed) {
        PeerId behind = leaveBehind(3, seed);
        simulation.network().options(LinkOptions.hostile().withLoss(0.2).withDuplication(0.1));
        countChunks(behind);
        cluster.restart(behind);
        long length = length(others(behind).getFirst());
        cluster.awaitConverged(Duration.ofMinutes(2));
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
        assertThat(chunks).isGreaterThan(20);
        return (double) chunkBytes / length;
    }

    @Test
    void aTransferContinuesAtItsPositionAfterACrashOfTheReceiver() {
        PeerId behind = leaveBehind(3, 1);
        fetchChunks(behind, 15);
        node(behind).kill();
        cluster.restart(behind);
        cluster.awaitConverged(SOON);
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
        long length = length(others(behind).getFirst());
        assertThat(chunkBytes).isBetween(length, length + 5 * CHUNK);
    }

    @Test
    void aTransferContinuesAtItsPositionFromAnotherSourceWhenTheFirstCrashes() {
        PeerId behind = leaveBehind(3, 1);
        fetchChunks(behind, 15);
        PeerId source = cluster.leader().orElseThrow();
        long length = length(source);
        cluster.crash(source);
        runUntil(() -> hooks(behind).restores > 0);
        assertThat(chunkBytes).isBetween(length, length + 4 * CHUNK);
        cluster.restart(source);
        assertAllAgree();
    }

    @Test
    void aSourceThatDidNotAnswerDoesNotDelayTheNextOne() {
        PeerId behind = leaveBehind(3, 1);
        fetchChunks(behind, 10);
        List<PeerId> silent = new ArrayList<>();
        simulation.network().filter((from, to, _, frame) -> {
            if (!to.equals(behind) || !SNAPSHOT_CHUNK.isOf(frame)) {
                return Verdict.DELIVER;
            }
            if (silent.isEmpty()) {
                silent.add(from);
            }
            return silent.contains(from) ? Verdict.DROP : Verdict.DELIVER;
        });
        run(20_000);
        cluster.crash(silent.getFirst());
        assertThat(simulation.runUntil(() -> hooks(behind).restores > 0, Duration.ofSeconds(5)))
                .isTrue();
        cluster.restart(silent.getFirst());
        assertAllAgree();
    }

    /** The peers have different snapshots, so a transfer cannot continue from another peer. */
    @Test
    void aTransferContinuesFromTheSameSourceWhenConnectionsBreak() {
        PeerId behind = leaveBehind(3, 1);
        for (PeerId peer : others(behind)) {
            propose(peer, "after " + peer);
            checkpoint(peer);
        }
        delayMessages(100, 1);
        countChunks(behind);
        cluster.restart(behind);
        for (int i = 0; i < 20 && hooks(behind).restores == 0; i++) {
            run(700);
            others(behind).forEach(peer -> simulation.network().reset(peer, behind));
        }
        assertThat(hooks(behind).restores).isEqualTo(1);
        long length = length(others(behind).getFirst());
        assertThat(chunkBytes).isBetween(length, length + length / 2);
        assertAllAgree();
    }

    @Test
    void callsForSnapshotsDoNotMakeATransferBeginAgain() {
        PeerId behind = leaveBehind(3, 1);
        delayMessages(50, 1);
        fetchChunks(behind, 1);
        long length = length(others(behind).getFirst());
        List<CompletableFuture<SnapshotMeta>> calls = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            var _ = send(others(behind).getFirst(), "b" + i);
            run(100);
            others(behind).forEach(peer -> calls.add(cluster.checkpoint(peer)));
        }
        assertThat(hooks(behind).restores).isEqualTo(1);
        assertThat(chunkBytes).isBetween(length, length + 5 * CHUNK);
        calls.forEach(call -> assertThat(cluster.await(call, SOON).index()).isPositive());
        assertAllAgree();
    }

    @Test
    void aReplicaWithoutRoomForASnapshotRequestsItSeldom() {
        PeerId behind = leaveBehind(3, 1);
        fetchChunks(behind, 10);
        node(behind).disk().full(true);
        run(5_000);
        assertThat(chunks).isBetween(15, 70);
        assertThat(cluster.halted()).isEmpty();
        node(behind).disk().full(false);
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void r20_aCrashAtAnyStepOfAnInstallationLeavesWhatARestartCanUse() {
        for (int effects = 0; effects < 60; effects += Seeds.stride()) {
            PeerId behind = leaveBehind(3, 100 + effects);
            fetchChunks(behind, 26);
            node(behind).crashAfterEffects(effects);
            simulation.runUntil(() -> !node(behind).isUp(), Duration.ofSeconds(2));
            if (node(behind).isUp()) {
                node(behind).crash();
            }
            cluster.restart(behind);
            cluster.awaitConverged(SOON);
            assertAllAgree();
        }
    }

    @Test
    void aSnapshotIsInstalledOverWhatTheReplicaHasAndWhileItServes() {
        options.trailingEntries(0).snapshotChunkBytes(CHUNK);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        proposeMany(leader, 10, "a");
        propose(behind, "own");
        cluster.awaitConverged(SOON);
        simulation.network().isolate(behind);
        proposeMany(leader, 50, "b");
        checkpoint(leader);
        simulation.network().heal();
        CompletableFuture<Bytes> read = ask(behind);
        CompletableFuture<Bytes> write = send(behind, "during");
        assertThat(cluster.await(read, SOON).toLong()).isGreaterThanOrEqualTo(61);
        assertThat(cluster.await(write, SOON).toLong()).isEqualTo(62);
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    /** A replica that accepts differences does not wait for seals, so nothing else holds the older snapshot back. */
    @Test
    @SuppressWarnings("JUnitMethodInvoked") // the same test with another setting
    void withoutAWaitForSealsASnapshotTakenHereNeverReplacesANewerOne() {
        options.haltOnDivergence(false);
        aSnapshotTakenHereNeverReplacesANewerOneFetchedMeanwhile();
    }

    /** Otherwise the entries between the two snapshots would be in neither the log nor a snapshot. */
    @Test
    void aSnapshotTakenHereNeverReplacesANewerOneFetchedMeanwhile() {
        options.trailingEntries(0).snapshotEvery(20, 1 << 30, NEVER);
        for (long seed = 1; seed <= Seeds.share(5); seed++) {
            PeerId leader = start(3, seed);
            PeerId slow = others(leader).getFirst();
            hooks(slow).apply = command -> {
                if (command.payload().toUtf8().equals("c15")) {
                    simulation.run(Duration.ofSeconds(6));
                }
            };
            proposeMany(leader, 45, "c"); // a snapshot is due among the entries that the slow replica applies late
            simulation.network().isolate(slow);
            proposeMany(leader, 60, "d");
            simulation.network().heal();
            runUntil(() ->
                    snapshots(slow).latest().map(s -> s.meta().index() > 80).orElse(false));
            assertThat(texts(slow)).hasSizeLessThan(20);
            long fetched = cluster.status(slow).snapshotIndex();
            assertThat(simulation.runUntil(
                            () -> cluster.status(slow).snapshotIndex() < fetched, Duration.ofSeconds(10)))
                    .as("replaced by an older one")
                    .isFalse();
            cluster.crash(slow);
            cluster.restart(slow);
            assertAllAgree();
        }
    }

    /**
     * A second snapshot must not replace the first one before the state machine has restored it. Source: etcd issue
     * 18055; RedisRaft issue 33.
     */
    @Test
    void s36_aSnapshotIsRestoredBeforeTheNextIsFetched() {
        options.trailingEntries(0).snapshotEvery(1 << 30, 1 << 30, NEVER);
        PeerId leader = start(3);
        PeerId slow = others(leader).getFirst();
        propose(leader, "first");
        cluster.awaitConverged(SOON);
        hooks(slow).apply = command -> {
            if (command.payload().toUtf8().equals("slow")) {
                simulation.run(Duration.ofSeconds(20));
            }
        };
        propose(leader, "slow");
        run(200);
        List<SnapshotMeta> taken = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            simulation.network().isolate(slow);
            run(100);
            proposeMany(leader, 10, "round " + i + "/");
            taken.add(checkpoint(leader));
            simulation.network().heal();
            run(5_000);
            assertThat(snapshots(slow).latest().map(SnapshotStore.Stored::meta)).contains(taken.getFirst());
        }
        assertThat(hooks(slow).restores).isZero();
        run(25_000);
        assertAllAgree();
        assertThat(texts(slow)).hasSize(32);
        assertThat(hooks(slow).restores).as("the log after the first was kept").isEqualTo(1);
    }

    /** A failed restore leaves neither the old state nor the new one. */
    @Test
    void aReplicaThatFailsToRestoreHaltsThoughItsPeersHaveANewerSnapshot() {
        PeerId behind = leaveBehind(3, 1);
        hooks(behind).restore = () -> {
            simulation.run(Duration.ofSeconds(10));
            throw new IllegalStateException("no such format");
        };
        cluster.restart(behind);
        runUntil(() -> hooks(behind).restores == 1);
        propose(others(behind).getFirst(), "newer");
        others(behind).forEach(this::checkpoint);
        run(11_000);
        assertThat(hooks(behind).restores).isEqualTo(1);
        assertThat(cluster.halted().get(behind)).hasMessageContaining("no such format");
    }

    @Test
    @Tag("slow")
    void r21_aReplicaCatchesUpThoughNewSnapshotsAreDueFasterThanOneTravels() {
        options.trailingEntries(0).snapshotEvery(20, 1 << 30, NEVER).snapshotChunkBytes(200);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 200, "a");
        delayMessages(5, 1);
        countChunks(behind);
        cluster.restart(behind);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();
        for (int i = 0; i < 6_000 && hooks(behind).restores == 0; i++) {
            answers.add(send(leader, "b" + i));
            run(5);
        }
        assertThat(hooks(behind).restores).as("%s pieces", chunks).isPositive();
        answers.forEach(answer -> cluster.await(answer, SOON));
        assertAllAgree();
        run(15_000);
        proposeMany(leader, 25, "c");
        run(100);
        assertThat(cluster.status(leader).snapshotIndex())
                .isGreaterThan(cluster.status(leader).appliedIndex() - 26);
    }

    /** The restore takes as long as 60 snapshot intervals. */
    @Test
    @Tag("long")
    void aReplicaThatRestoresForLongNeedsNoSecondSnapshot() {
        options.trailingEntries(10).snapshotEvery(20, 1 << 30, NEVER);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 250, "a");
        hooks(behind).restore = () -> simulation.run(Duration.ofMinutes(1));
        cluster.restart(behind);
        for (int i = 0; i < 1_500; i++) {
            var _ = send(leader, "b" + i);
            run(50);
        }
        assertThat(cluster.status(behind).appliedIndex())
                .isGreaterThan(cluster.status(leader).appliedIndex() - 10);
        assertThat(hooks(behind).restores).isEqualTo(1);
        run(20_000);
        proposeMany(leader, 120, "c");
        run(100);
        assertThat(cluster.status(leader).snapshotIndex())
                .as("snapshots go on")
                .isGreaterThan(cluster.status(leader).appliedIndex() - 120);
    }

    @Test
    void aReplicaThatHaltsAfterAFetchDoesNotDelayTheSnapshotsOfOthers() {
        options.trailingEntries(10).snapshotEvery(20, 1 << 30, NEVER);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 100, "a");
        hooks(behind).restore = () -> {
            throw new IllegalStateException("expected by the test");
        };
        cluster.restart(behind);
        runUntil(() -> cluster.isHalted(behind));
        run(15_000);
        long before = cluster.status(leader).appliedIndex();

        proposeMany(leader, 100, "b");

        assertThat(cluster.status(leader).snapshotIndex()).isGreaterThan(before);
    }

    @Test
    void aSnapshotIsSentOnceOverASlowLink() {
        options.trailingEntries(0).snapshotChunkBytes(4 << 10);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 200, "x".repeat(1_000));
        run(100);
        for (PeerId peer : others(behind)) {
            cluster.await(cluster.checkpoint(peer), SOON);
            simulation
                    .network()
                    .options(
                            peer,
                            behind,
                            LinkOptions.reliable().withDelay(Duration.ofMillis(700), Duration.ofMillis(1)));
        }
        AtomicLong sent = new AtomicLong();
        simulation.network().filter((_, _, _, frame) -> {
            sent.addAndGet(SNAPSHOT_CHUNK.isOf(frame) ? frame.length() : 0);
            return FrameFilter.Verdict.DELIVER;
        });

        restart(behind);

        assertAllAgree();
        long length = snapshots(leader).latest().orElseThrow().length();
        assertThat(sent.get()).isBetween(length, length * 5 / 4);
    }

    /** The state contains all commands. A snapshot after every 10 kB would write 50 times as much as the log. */
    @Test
    @Tag("slow")
    void snapshotsOfALargeStateAreRare() {
        options.snapshotEvery(10, 10_000, NEVER).largeSnapshotBytes(10_000);
        PeerId leader = start(3);

        proposeMany(leader, 1_000, "x".repeat(1_000));

        assertThat(cluster.peers())
                .allSatisfy(peer -> assertThat(hooks(peer).snapshots).isBetween(5, 15));
    }

    /** The state has 260 kB. The peer may use 400 kB of log, and 130 kB are written while it restores. */
    @Test
    void theLogBetweenLargeSnapshotsDoesNotCountForAPeerThatCatchesUp() {
        options.trailingEntries(5)
                .snapshotEvery(10, 10_000, NEVER)
                .largeSnapshotBytes(10_000)
                .catchUpBytesMax(400_000);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        String kilobyte = "x".repeat(1_000);
        cluster.crash(behind);
        for (int count : List.of(150, 110)) {
            proposeMany(leader, count, kilobyte);
            others(behind).forEach(this::checkpoint);
        }
        proposeMany(leader, 200, kilobyte);
        hooks(behind).restore = () -> node(behind).takes(Duration.ofSeconds(8));

        cluster.restart(behind);
        run(2_000);
        proposeMany(leader, 130, kilobyte);

        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    @Test
    void longRepliesDoNotFillSnapshots() {
        PeerId leader = start(3);
        Bytes reply = Bytes.wrap(new byte[1 << 20]);
        cluster.peers().forEach(peer -> hooks(peer).reply = _ -> reply);

        cluster.batch(
                        leader,
                        Collections.<Function<Replica, CompletableFuture<Bytes>>>nCopies(
                                32, replica -> replica.propose(Bytes.EMPTY)))
                .forEach(answer -> assertThat(cluster.await(answer, SOON)).isEqualTo(reply));
        cluster.await(cluster.checkpoint(leader), SOON);

        assertThat(snapshots(leader).latest().orElseThrow().length()).isLessThan(17 << 20);
    }

    /** A replica that never finishes its restore, or that is down, must use only a bounded part of the disk. */
    @Tag("long")
    @Test
    void theLogDoesNotGrowForEverBehindAReplicaThatDoesNotCatchUp() {
        long bytesMax = 50_000;
        options.trailingEntries(10).snapshotEvery(20, 1 << 30, NEVER).catchUpBytesMax(bytesMax);
        PeerId leader = start(3);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        proposeMany(leader, 50, "a");
        hooks(behind).restore = () -> simulation.run(Duration.ofDays(1));
        cluster.restart(behind);
        run(1_000);
        long most = 0;
        for (int i = 0; i < 3_000; i++) {
            var _ = send(leader, "b" + i);
            run(20);
            most = Math.max(most, bytesKept(leader));
        }
        assertThat(most).isBetween(bytesMax, bytesMax + 5_000);
    }

    private long bytesKept(PeerId peer) {
        Log log = log(peer);
        return log.entries(log.floor().index() + 1, log.lastIndex() + 1, Long.MAX_VALUE).stream()
                .mapToLong(Entry::size)
                .sum();
    }

    /**
     * This includes the case that nothing was applied since, so that the new snapshot has the same index as the damaged
     * one.
     */
    @Test
    void aDamagedSnapshotIsReplacedWhenAPeerNeedsIt() {
        PeerId behind = leaveBehind(3, 1);
        others(behind).forEach(peer -> node(peer).disk().damageSnapshot(GROUP));
        cluster.restart(behind);
        cluster.awaitConverged(SOON);
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    @Test
    void aFetchedSnapshotThatIsDamagedBeforeItsRestoreIsFetchedAgain() {
        PeerId behind = leaveBehind(3, 1);
        restart(behind);
        hooks(behind).query = _ -> node(behind).takes(Duration.ofSeconds(5));
        var _ = cluster.query(behind, Bytes.EMPTY, ReadMode.LOCAL);
        runUntil(() -> snapshots(behind).latest().isPresent());
        node(behind).disk().damageSnapshot(GROUP);
        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    @Test
    void aSnapshotThatCannotBeWrittenLosesNothingAndIsTakenAgainLater() {
        options.trailingEntries(0).snapshotEvery(20, 1 << 30, NEVER);
        PeerId leader = start(3);
        hooks(leader).writing = () -> {
            throw new IOException("no space left on device");
        };
        proposeMany(leader, 30, "a");
        run(50);
        assertThat(hooks(leader).snapshots).isEqualTo(1);
        assertThat(hooks(leader).releases).isEqualTo(1);
        assertThat(cluster.status(leader).snapshotIndex()).isZero();
        assertThat(log(leader).floor().index()).isZero();
        assertThat(failureOf(cluster.checkpoint(leader))).hasMessageContaining("no space left");
        hooks(leader).writing = () -> {
            throw new StackOverflowError("a deep structure");
        };
        assertThat(failureOf(cluster.checkpoint(leader))).hasRootCauseInstanceOf(StackOverflowError.class);
        hooks(leader).writing = () -> {};
        proposeMany(leader, 30, "b");
        assertThat(cluster.status(leader).snapshotIndex()).isZero();
        run(60_000);
        assertThat(cluster.status(leader).snapshotIndex()).isPositive();
        assertThat(log(leader).floor().index()).isPositive();
        cluster.crash(leader);
        cluster.restart(leader);
        assertAllAgree();
        assertThat(texts(leader)).hasSize(60);
    }

    @Test
    void aStateThatCannotBeCapturedCostsASnapshotAndNoReplica() {
        options.snapshotEvery(20, 1 << 30, NEVER);
        PeerId leader = start(3);
        for (PeerId peer : cluster.peers()) {
            hooks(peer).snapshot = () -> {
                throw new OutOfMemoryError("no room for a copy");
            };
        }
        proposeMany(leader, 200, "a");
        assertThat(cluster.halted()).isEmpty();
        assertThat(hooks(leader).snapshots).as("not with every entry").isEqualTo(1);
        assertThat(failureOf(cluster.checkpoint(leader))).hasRootCauseInstanceOf(OutOfMemoryError.class);
        assertThat(cluster.status(leader).snapshotIndex()).isZero();
        hooks.values().forEach(hook -> hook.snapshot = () -> {});
        run(60_000);
        for (PeerId peer : cluster.peers()) {
            assertThat(cluster.status(peer).snapshotIndex())
                    .isEqualTo(cluster.status(peer).appliedIndex());
        }
        propose(leader, "b");
        assertAllAgree();
    }

    @Test
    @Tag("slow")
    void theReplicasOfAGroupNeverCaptureTheirStatesAtTheSameEntry() {
        for (long bytes : new long[] {1 << 30, 3_000}) {
            options.snapshotEvery(bytes == 3_000 ? 1 << 30 : 60, bytes, NEVER);
            Set<Long> captured = new HashSet<>();
            List<Long> twice = new ArrayList<>();
            prepare(3, 1);
            cluster.listener(_ -> new ReplicaListener() {
                @Override
                public void onSnapshot(SnapshotMeta snapshot, boolean installed) {
                    if (!captured.add(snapshot.index())) {
                        twice.add(snapshot.index());
                    }
                }
            });
            cluster.start();
            PeerId leader = cluster.awaitLeader(SOON);
            for (int i = 0; i < 3; i++) {
                proposeMany(leader, 200, "a" + i);
                cluster.awaitConverged(SOON);
                PeerId restarted = others(leader).get(i % 2);
                cluster.crash(restarted);
                cluster.restart(restarted);
            }
            run(1_000);
            assertThat(twice).isEmpty();
            assertThat(captured).hasSizeGreaterThan(15);
        }
    }

    @Test
    void aStateIsRestoredThroughABuffer() {
        int[] reads = new int[1];
        prepare(1, 1);
        cluster.storage((_, storage) -> new CountingReads(storage, reads));
        cluster.start();
        PeerId only = cluster.awaitLeader(SOON);
        proposeMany(only, 500, "a");
        checkpoint(only);
        cluster.crash(only);
        restart(only);
        assertThat(texts(only)).hasSize(500);
        assertThat(reads[0]).isBetween(1, 10);
    }

    @Test
    void aDiskThatFailsWhileASnapshotIsCommittedCostsThisReplicaAndNoAcknowledgedCommand() {
        options.trailingEntries(0);
        PeerId leader = start(3);
        proposeMany(leader, 10, "a");
        run(50);
        node(leader).disk().failNextWrite(new IOException("EIO"));
        assertThat(failureOf(cluster.checkpoint(leader))).hasMessageContaining("EIO");
        PeerId other = others(leader).getFirst();
        proposeMany(other, 10, "b");
        node(leader).crash();
        cluster.restart(leader);
        cluster.awaitConverged(SOON);
        for (PeerId peer : cluster.peers()) {
            assertThat(texts(peer)).hasSize(20).doesNotHaveDuplicates();
        }
    }

    @Test
    void r34_anIdleGroupBringsAReplicaThatWasAwayUpToDate() {
        for (int trailing : new int[] {0, 1_000}) {
            options.trailingEntries(trailing);
            PeerId leader = start(3);
            PeerId away = others(leader).getFirst();
            cluster.crash(away);
            proposeMany(leader, 20, "c");
            checkpoint(leader);
            run(1_000);
            cluster.restart(away);
            assertAllAgree();
            assertThat(hooks(away).restores).isEqualTo(trailing == 0 ? 1 : 0);
        }
    }

    @Test
    void aReplicaThatWasOfflineForAPieceOfTheTrailingPartNeedsNoSnapshot() {
        options.trailingEntries(30).snapshotEvery(20, 1 << 30, NEVER);
        PeerId leader = start(3);
        PeerId away = others(leader).getFirst();
        proposeMany(leader, 30, "a");
        cluster.awaitConverged(SOON);
        cluster.crash(away);
        proposeMany(leader, 25, "b");
        cluster.restart(away);
        assertAllAgree();
        countChunks(away);
        assertThat(chunks).isZero();
    }

    /**
     * Returns a replica that is down and needs a snapshot of about 25 parts. Both other replicas have this snapshot.
     */
    private PeerId leaveBehind(int size, long seed) {
        options.trailingEntries(0).snapshotEvery(1 << 30, 1 << 30, NEVER).snapshotChunkBytes(CHUNK);
        PeerId leader = start(size, seed);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        chunks = 0;
        chunkBytes = 0;
        for (int i = 0; i < 25; i++) {
            propose(leader, i + "x".repeat(1_000));
        }
        long commit = cluster.status(leader).commitIndex();
        runUntil(() ->
                others(behind).stream().allMatch(peer -> cluster.status(peer).appliedIndex() == commit));
        others(behind).forEach(this::checkpoint);
        run(100);
        return behind;
    }

    /** Restarts the replica and waits until this number of parts was sent to it. */
    private void fetchChunks(PeerId behind, int count) {
        countChunks(behind);
        cluster.restart(behind);
        runUntil(() -> chunks == count);
    }

    private long length(PeerId peer) {
        return snapshots(peer).latest().orElseThrow().length();
    }

    private void countChunks(PeerId to) {
        simulation.network().filter((_, receiver, _, frame) -> {
            if (receiver.equals(to) && SNAPSHOT_CHUNK.isOf(frame)) {
                chunks++;
                chunkBytes += Math.min(CHUNK, frame.length());
            }
            return Verdict.DELIVER;
        });
    }

    /** Counts the read calls on the snapshot files. */
    private static final class CountingReads extends ForwardingStorage {
        private final int[] reads;

        CountingReads(Storage storage, int[] reads) {
            super(storage);
            this.reads = reads;
        }

        @Override
        public SnapshotStore snapshots(String group) {
            SnapshotStore store = super.snapshots(group);
            return new SnapshotStore() {
                @Override
                public Optional<Stored> latest() {
                    return store.latest();
                }

                @Override
                public InputStream open(Stored snapshot) throws IOException {
                    return new FilterInputStream(store.open(snapshot)) {
                        @Override
                        public int read() throws IOException {
                            reads[0]++;
                            return super.read();
                        }

                        @Override
                        public int read(byte[] bytes, int offset, int length) throws IOException {
                            reads[0]++;
                            return super.read(bytes, offset, length);
                        }
                    };
                }

                @Override
                public Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException {
                    return store.read(snapshot, offset, bytesMax);
                }

                @Override
                public Writing create(SnapshotMeta meta) throws IOException {
                    return store.create(meta);
                }

                @Override
                public Writing fetch(Stored expected) throws IOException {
                    return store.fetch(expected);
                }
            };
        }
    }

    @Test
    void aSnapshotIsNotSentFasterThanTheLimit() {
        options.trailingEntries(0).snapshotBytesPerSecond(10_000);
        PeerId leader = start(3);
        PeerId late = others(leader).getFirst();
        cluster.crash(late);
        proposeMany(leader, 50, "x".repeat(1_000));
        run(100);
        others(late).forEach(this::checkpoint);
        long millis = snapshots(leader).latest().orElseThrow().length() / 10;
        restart(late);

        run(millis * 9 / 10);
        assertThat(texts(late)).isEmpty();
        run(millis / 2);
        assertThat(texts(late)).hasSize(50);
    }

    @Test
    void fewLargeEntriesStayAfterASnapshot() {
        options.trailingBytesMax(100_000);
        PeerId only = start(1);
        for (int i = 0; i < 100; i++) {
            propose(only, "x".repeat(10_000));
        }
        checkpoint(only);
        run(100);

        assertThat(log(only).lastIndex() - log(only).floor().index()).isBetween(9L, 11L);
    }
}
