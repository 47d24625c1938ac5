// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.ReplicatedState;
import io.consenso.internal.metrics.Metric;
import io.consenso.testkit.machine.DecidingRegisterMachine;
import io.consenso.testkit.machine.PrimaryRegisterMachine;
import io.consenso.testkit.machine.RegisterMachine;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import io.consenso.tests.fixtures.MemoryArchiveStore.Fault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that faults of the members put nothing wrong into the archive, and that nothing piles up. */
class ArchiveFaultsTest extends ArchivingTest {
    @Test
    void aLeaderThatIsCutOffBeforeItLearnsOfItsDifferenceArchivesNoSnapshot() throws IOException {
        options.haltOnDivergence(true);
        PeerId odd = startArchived();
        // Just before the next round, in which it still leads.
        propose(odd, "second");
        runUntil(() -> metric(odd, Metric.ARCHIVE_LAG_SECONDS) == 0);
        run(800);
        hooks(odd).reply = _ -> Bytes.ofLong(-1);
        propose(odd, "differs");
        simulation.network().isolate(odd);
        long wrong = checkpoint(odd).index();
        run(120_000);
        assertThat(history().snapshots()).isEmpty();

        // A fetched state agrees with the others, but that says nothing about the replaced one.
        PeerId sound = others(odd).getFirst();
        proposeMany(sound, 30, "later");
        run(15_000);
        others(odd).forEach(this::checkpoint);
        run(15_000);
        simulation.network().heal();
        run(30_000);
        assertThat(hooks(odd).restores > 0 || cluster.halted().containsKey(odd)).isTrue();
        assertThat(history().snapshots()).isNotEmpty().noneMatch(snapshot -> snapshot.index() == wrong);
    }

    private PeerId startWithOnlyAWitnessLeft() {
        prepare(3, 1);
        cluster.witnesses(cluster.peer(3)).start();
        lead(cluster.peer(1));
        propose(cluster.peer(1), "first");
        run(2_000);
        cluster.crash(cluster.peer(2));
        return cluster.peer(1);
    }

    @Test
    void aSnapshotWaitsForASecondMemberWithAState() throws IOException {
        PeerId leader = startWithOnlyAWitnessLeft();
        writeAndCompact(leader);
        run(120_000);
        assertThat(history().snapshots()).isEmpty();
        assertThat(assertComplete(leader)).isZero();
        restart(cluster.peer(2));
        run(15_000);
        assertThat(history().snapshots()).hasSize(1);
    }

    @Test
    void theLastMemberWithAStateEndsAGapAlone() throws IOException {
        PeerId leader = startWithOnlyAWitnessLeft();
        writeAndCompact(leader);
        run(10_000);
        store.setFailing(true);
        proposeMany(leader, 5, "lost");
        node(leader).disk().askForSnapshot(GROUP);
        run(1_000);
        store.setFailing(false);
        run(120_000);
        assertThat(ranges().getLast().last().index()).isEqualTo(log(leader).lastIndex());
        assertThat(metric(leader, Metric.ARCHIVE_INCOMPLETE)).isZero();
    }

    @Test
    void repliesThatMayDifferDoNotHoldASnapshotBack() throws IOException {
        PeerId leader = startArchived();
        hooks(leader).reply = _ -> Bytes.ofLong(-1);
        writeAndCompact(leader);
        long taken = log(leader).lastIndex();
        run(10_000);
        // The next leader differs from the seals, so it adds one of its own.
        assertThat(history().snapshots()).hasSizeBetween(1, 2).anyMatch(each -> each.index() <= taken);
    }

    @Test
    void anOldCopyOfTheDataDoesNotContinueTheArchivedLog() {
        PeerId only = start(1);
        propose(only, "first");
        run(2_000);
        cluster.crash(only);
        var copy = node(only).disk().image();
        restart(only);
        proposeMany(only, 10, "undone");
        run(3_000);
        cluster.crash(only);
        node(only).disk().rollBack(copy);
        List<String> segments = store.keys("/log/");
        restart(only);
        run(3_000);
        for (int i = 0; i < 3; i++) {
            writeAndCompact(only);
            propose(only, "after the snapshot");
            run(10_000);
            assertThat(store.keys("/log/")).isEqualTo(segments);
            assertThat(store.keys("/snapshots/")).isEmpty();
            assertThat(advice(only)).contains("a copy of the data");
            cluster.crash(only);
            restart(only);
        }
    }

    @Test
    void theBacklogSurvivesARestartOfAllMembers() throws IOException {
        PeerId leader = startArchived();
        store.setFailing(true);
        for (int i = 0; i < 2; i++) {
            writeAndCompact(leader);
            propose(leader, "after the snapshot");
            run(200);
            if (i == 0) {
                cluster.peers().forEach(this::close);
            }
            cluster.peers().forEach(cluster::crash);
            cluster.peers().forEach(this::restart);
            leader = cluster.awaitLeader(SOON);
        }
        run(10_000);
        assertThat(advice(leader)).contains("cannot archive the log");
        store.setFailing(false);
        run(20_000);
        assertThat(assertComplete(leader)).isZero();
    }

    @Test
    void theBacklogSurvivesACleanStopOfTheOnlyMember() throws IOException {
        PeerId only = start(1);
        run(2_000);
        store.setFailing(true);
        proposeMany(only, 10, "c");
        run(2_000);
        close(only);
        assertThat(hooks(only).snapshots).isOne();
        cluster.crash(only);
        restart(only);
        store.setFailing(false);
        run(10_000);
        assertThat(assertComplete(only)).isZero();
    }

    @Test
    void theBacklogSurvivesACrashWithNoEntryAfterTheSnapshot() throws IOException {
        PeerId leader = startArchived();
        store.setFailing(true);
        proposeMany(leader, 10, "c");
        run(5_000);
        cluster.peers().forEach(this::checkpoint);
        run(100);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        store.setFailing(false);
        run(20_000);
        assertThat(assertComplete(cluster.awaitLeader(SOON))).isZero();
    }

    @Test
    void theBacklogSurvivesTheSnapshotOfAFollowerThatCloses() {
        PeerId leader = startArchived();
        PeerId follower = others(leader).getFirst();
        long archived = log(leader).lastIndex();
        store.setFailing(true);
        proposeMany(leader, 10, "c");
        run(2_000);
        close(follower);
        assertThat(hooks(follower).snapshots).isOne();
        cluster.crash(follower);
        restart(follower);
        run(1_000);
        assertThat(log(follower).floor().index()).isLessThan(archived);
    }

    @Test
    void aGapForcesNoSnapshotOnAGroupThatReliesOnItsLog() {
        options.snapshotEvery(Long.MAX_VALUE, Long.MAX_VALUE, Duration.ofDays(10_000));
        PeerId old = startArchived();
        propose(old, "second");
        run(30_000);
        store.objects().remove(store.keys("/log/").getFirst());
        PeerId next = others(old).getFirst();
        lead(next);
        run(10_000);
        assertThat(advice(next)).contains("has a gap");
        assertThat(hooks(next).snapshots).isZero();
    }

    @Test
    void anUpgradeThatDropsTheFirstEntryBeforeItIsArchivedIsReported() throws IOException {
        options.trailingEntries(1_000);
        store.setFailing(true);
        PeerId only = start(1);
        writeAndCompact(only);
        cluster.options(options.version(2).build()).crash(only);
        restart(only);
        run(10_000);
        assertThat(advice(only)).contains("may get a gap");
        store.setFailing(false);
        run(20_000);
        assertThat(metric(only, Metric.ARCHIVE_GAPS)).isOne();
        assertThat(assertComplete(only)).isPositive();
    }

    /** Restarts all members with version 2, which accepts other outcomes. Returns the leader. */
    private PeerId rollOut() {
        cluster.options(options.haltOnDivergence(false).version(2).build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        return cluster.awaitLeader(SOON);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100})
    void aRolloutThatAcceptsOtherOutcomesLeavesNoGap(int commands) throws IOException {
        startArchived();
        PeerId leader = rollOut();
        for (int i = 0; i < commands; i++) {
            propose(leader, "meanwhile");
            run(50);
        }
        run(10_000);
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
        assertThat(assertComplete(leader)).isZero();
    }

    @Test
    void aRolloutWaitsForAnArchiveThatFails() throws IOException {
        startArchived();
        store.setFailing(true);
        PeerId leader = rollOut();
        propose(leader, "not archived");
        run(45_000);
        assertThat(cluster.status(leader).version().application()).isOne();
        assertThat(warnings.take()).anyMatch(line -> line.contains("version 2 waits until the archive has"));
        store.setFailing(false);
        run(30_000);
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
        assertThat(assertComplete(leader)).isZero();
    }

    @Test
    void aRolloutStopsWaitingAtTheLimitOfTheBacklog() {
        options.archiveBacklogBytesMax(2_000);
        startArchived();
        store.setFailing(true);
        PeerId leader = rollOut();
        run(10_000);
        assertThat(cluster.status(leader).version().application()).isOne();
        writeAndCompact(leader);
        run(10_000);
        assertThat(cluster.status(leader).version().application()).isEqualTo(2);
        assertThat(advice(leader)).contains("may get a gap");
    }

    @Test
    void theOtherStylesOfReplicationConfirmTheirSnapshots() throws IOException {
        List<Function<PeerId, ReplicatedState>> styles =
                List.of(_ -> new PrimaryRegisterMachine(), _ -> new DecidingRegisterMachine());
        for (var style : styles) {
            store.objects().clear();
            try (Simulation own = new Simulation(1)) {
                var group = SimulatedCluster.ofEach(own, engine(), 3, style).options(options.build());
                PeerId leader = group.start().awaitLeader(SOON);
                group.await(group.propose(leader, RegisterMachine.put("k", "v")), SOON);
                group.await(group.checkpoint(leader), SOON);
                own.run(Duration.ofSeconds(6));
                assertThat(history().snapshots()).hasSize(1);
                group.crash(leader);
                PeerId next = group.awaitLeader(SOON);
                group.await(group.propose(next, RegisterMachine.put("k", "w")), SOON);
                own.run(Duration.ofSeconds(3));
                assertThat(ranges())
                        .map(range -> range.last().index())
                        .containsExactly(group.status(next).commitIndex());
            }
        }
    }

    @Test
    void aFullDiskGetsTheSpaceOfTheBacklog() {
        PeerId leader = startArchived();
        store.setFailing(true);
        writeAndCompact(leader);
        long end = log(leader).lastIndex();
        node(leader).disk().askForSnapshot(GROUP);
        run(1_000);
        assertThat(log(leader).floor().index()).isEqualTo(end);
        assertThat(advice(leader)).contains("may get a gap");
    }

    @Test
    void aSleepingLeaderThatLosesItsConnectionsStopsItsHeartbeats() throws IOException {
        options.sleepAfter(Duration.ofSeconds(1));
        PeerId old = startArchived();
        run(20_000);
        store.setFaults(
                (call, key) -> call == MemoryArchiveStore.Call.PUT && key.contains("/log/") ? Fault.FAIL : Fault.NONE);
        others(old).forEach(peer -> simulation.network().reset(old, peer));
        simulation.network().isolate(old);
        propose(others(old).getFirst(), "not archived");
        long until = history().completeUntilMillis();
        run(120_000);
        assertThat(history().completeUntilMillis()).isEqualTo(until);
    }

    @Test
    void aQuietGroupExpiresItsLogOnceTheStoreAllowsDeletions() throws IOException {
        options.snapshotEvery(100_000, 1 << 30, Duration.ofSeconds(20))
                .sleepAfter(Duration.ofSeconds(2))
                .archiveRetention(Duration.ofMinutes(1));
        store.setFaults((call, _) -> call == MemoryArchiveStore.Call.DELETE ? Fault.FAIL : Fault.NONE);
        PeerId leader = startArchived();
        for (int i = 0; i < 8; i++) {
            propose(leader, "c" + i);
            run(40_000);
        }
        assertThat(assertComplete(leader)).isZero();
        assertThat(advice(leader)).contains("cannot delete expired objects");
        store.setFailing(false);
        propose(leader, "last");
        run(40_000);
        assertThat(assertComplete(leader)).isPositive();
        assertThat(advice(leader)).isEmpty();

        store.setFaults((call, _) -> call == MemoryArchiveStore.Call.DELETE ? Fault.FAIL : Fault.NONE);
        for (int i = 0; i < 3; i++) {
            propose(leader, "d" + i);
            run(40_000);
        }
        assertThat(advice(leader)).contains("cannot delete expired objects");
        lead(others(leader).getFirst());
        propose(leader, "as a follower");
        run(15_000);
        assertThat(advice(leader)).isEmpty();
    }
}
