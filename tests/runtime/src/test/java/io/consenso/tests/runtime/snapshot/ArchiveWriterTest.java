// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.internal.metrics.Metric;
import io.consenso.runtime.Backup;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.RestorableRange;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.spi.ArchiveStore;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.fixtures.MemoryArchiveStore.Call;
import io.consenso.tests.fixtures.MemoryArchiveStore.Fault;
import io.consenso.tests.runtime.fixture.PartitionedCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what a running group copies to its archive. */
class ArchiveWriterTest extends ArchivingTest {
    @Test
    void aNewGroupArchivesItsLogWithoutASnapshotOrAWarning() throws IOException {
        PeerId leader = startArchived();
        assertThat(assertComplete(leader)).isZero();
        run(120_000);
        assertThat(store.keys("/snapshots/")).isEmpty();
        assertThat(cluster.peers()).allMatch(peer -> advice(peer).isEmpty());
        assertThat(warnings.take()).isEmpty();
    }

    @Test
    void allMembersKeepTheBacklogSoAFailOverLeavesNoGap() throws IOException {
        PeerId old = startArchived();
        store.setFailing(true);
        writeAndCompact(old);
        run(40_000);
        assertThat(advice(old)).contains("s behind", "unreachable");
        assertThat(metric(old, Metric.ARCHIVE_LAG_SECONDS)).isBetween(40.0, 42.0);
        assertThat(replica(old).health().isReady()).isTrue();

        cluster.crash(old);
        store.setFailing(false);
        propose(others(old).getFirst(), "later");
        run(20_000);
        PeerId leader = cluster.awaitLeader(SOON);
        assertThat(assertComplete(leader)).isZero();
        assertThat(others(old)).allMatch(peer -> advice(peer).isEmpty());
    }

    @Test
    void theLagCountsFromTheFirstMissingCommandAfterARestart() {
        PeerId old = startArchived();
        run(100_000);
        store.setFaults((call, _) -> call == Call.PUT ? Fault.FAIL : Fault.NONE);
        propose(old, "missing");
        run(100_000);
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        PeerId leader = cluster.awaitLeader(SOON);
        run(5_000);
        assertThat(metric(leader, Metric.ARCHIVE_LAG_SECONDS)).isBetween(105.0, 115.0);
        store.setFailing(false);
        run(10_000);
        assertThat(metric(leader, Metric.ARCHIVE_LAG_SECONDS)).isZero();
    }

    @Test
    void theBacklogIsDroppedOnceItIsArchived() {
        PeerId leader = startArchived();
        store.setFailing(true);
        writeAndCompact(leader);
        long snapshot = cluster.status(leader).snapshotIndex();
        propose(leader, "the last archived entry stays");
        assertThat(cluster.peers()).allMatch(peer -> log(peer).floor().index() < snapshot);
        store.setFailing(false);
        run(3_000);
        assertThat(cluster.peers()).allMatch(peer -> log(peer).floor().index() == snapshot);
    }

    @Test
    void beyondTheLimitAGapIsReportedAndEndedByASnapshot() throws IOException {
        options.archiveBacklogBytesMax(1_000);
        PeerId leader = startArchived();
        store.setFailing(true);
        writeAndCompact(leader);
        assertThat(cluster.peers())
                .allMatch(peer -> log(peer).lastIndex() - log(peer).floor().index() < 10);
        assertThat(advice(leader)).contains("may get a gap");
        assertThat(metric(leader, Metric.ARCHIVE_INCOMPLETE)).isOne();

        store.setFailing(false);
        propose(leader, "later");
        run(40_000);
        assertThat(ranges()).hasSize(2);
        assertThat(ranges().get(1).last().index()).isEqualTo(log(leader).lastIndex());
        assertThat(metric(leader, Metric.ARCHIVE_GAPS)).isOne();
        assertThat(warnings.take()).singleElement().asString().contains("has a gap after entry");
        assertThat(advice(leader)).isEmpty();
    }

    @Test
    void aFollowerFillsInWhatALeaderHasGotBySnapshot() throws IOException {
        prepare(3, 1);
        PeerId forgetful = cluster.peer(1);
        PeerId late = cluster.peer(2);
        cluster.options(peer -> options.archiveBacklogBytesMax(peer.equals(forgetful) ? 1 : 1 << 20)
                        .build())
                .start();
        lead(forgetful);
        run(2_000);
        store.setFailing(true);
        cluster.crash(late);
        writeAndCompact(forgetful);
        restart(late);
        cluster.awaitConverged(SOON);
        assertThat(hooks(late).restores).isPositive();
        lead(late);
        store.setFailing(false);
        propose(late, "later");
        run(40_000);
        assertThat(assertComplete(late)).isZero();
    }

    @Test
    void aFollowerStandsInForALeaderWithoutTheOption() throws IOException {
        prepare(3, 1);
        PeerId leader = cluster.peer(1);
        cluster.options(peer -> peer.equals(leader) ? ReplicaOptions.defaults() : options.build())
                .witnesses(cluster.peer(3))
                .start();
        lead(leader);
        propose(leader, "first");
        run(35_000);
        assertThat(assertComplete(leader)).isZero();
        assertThat(advice(cluster.peer(2))).contains("the leader has not archived");
        assertThat(advice(cluster.peer(3))).isEmpty();
    }

    @Test
    void anExistingGroupBeginsWithASnapshot() throws IOException {
        prepare(3, 1);
        cluster.options(ReplicaOptions.builder().trailingEntries(5).build()).start();
        writeAndCompact(cluster.awaitLeader(SOON));
        propose(cluster.peer(1), "makes the compaction durable");
        run(200);
        cluster.options(options.build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        PeerId leader = cluster.awaitLeader(SOON);
        propose(leader, "later");
        run(40_000);
        assertThat(assertComplete(leader)).isPositive();
        assertThat(warnings.take()).isEmpty();
    }

    @Test
    void anEmptiedArchiveIsFilledAgain() throws IOException {
        PeerId leader = startArchived();
        writeAndCompact(leader);
        run(20_000);
        store.objects().clear();
        run(20_000);
        assertThat(assertComplete(leader)).isPositive();
        assertThat(warnings.take()).anyMatch(line -> line.contains("has lost its objects"));
    }

    private PeerId startRestored() {
        prepare(1, 2);
        cluster.storage((node, storage) -> {
            try {
                Backup.restoreArchive(store, "latest", "", storage, GROUP, node.peer());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return storage;
        });
        return cluster.start().awaitLeader(SOON);
    }

    @Test
    void aCloseBeforeTheFirstSnapshotOfARestoredGroupIsArchivedWarns() {
        startArchived();
        PeerId only = startRestored();
        cluster.storage((_, storage) -> storage);
        store.setFaults((_, key) -> key.contains("/chunks/") ? Fault.FAIL : Fault.NONE);
        // Before the first round, and during the upload.
        for (int millis : List.of(1, 10_000)) {
            assertThat(warningsOfACloseAfter(only, millis)).anyMatch(line -> line.contains("lacks a snapshot"));
        }
        store.setFailing(false);
        for (int millis : List.of(10_000, 1)) {
            assertThat(warningsOfACloseAfter(only, millis)).isEmpty();
        }
    }

    private List<String> warningsOfACloseAfter(PeerId only, int millis) {
        propose(only, "command");
        run(millis);
        warnings.take();
        close(only);
        List<String> lines = warnings.take();
        cluster.crash(only);
        restart(only);
        return lines;
    }

    @Test
    void aRestoredGroupBeginsAHistoryOfItsOwn() throws IOException {
        long end = log(startArchived()).lastIndex();
        PeerId leader = startRestored();
        assertThat(propose(leader, "second")).isEqualTo(2);
        run(2_000);
        Archive archive = new Archive(store);
        assertThat(archive.histories(GROUP)).hasSize(2);
        var report = Verification.of(
                archive.history(GROUP, replica(leader).identity().orElseThrow()));
        assertThat(report.problems()).isEmpty();
        assertThat(report.ranges().getFirst().first().index()).isGreaterThan(end);
        assertThat(report.ranges().getFirst().last().index())
                .isEqualTo(log(leader).lastIndex());
    }

    @Test
    void aSleepingGroupIsArchivedAndStaysAsleep() throws IOException {
        options.sleepAfter(Duration.ofSeconds(1)).archiveInterval(Duration.ofSeconds(5));
        PeerId leader = startArchived();
        // The group falls asleep.
        run(1_000);
        AtomicInteger frames = new AtomicInteger();
        simulation.network().filter((_, _, _, _) -> {
            frames.incrementAndGet();
            return Verdict.DELIVER;
        });
        run(600_000);
        assertThat(frames).hasValue(0);
        assertThat(store.calls()).isLessThan(80);
        assertComplete(leader);
        assertThat(history().completeUntilMillis() - history().end().timeMillis())
                .isBetween(500_000L, 602_000L);
    }

    /** The manual has these figures. */
    @ParameterizedTest
    @CsvSource({"0, 1, 2, 1", "1, 1, 6, 6", "6, 1, 31, 18", "300, 1, 79, 18", "300, 10, 16, 18"})
    void requestsPerMinuteDependOnTheCommandsAndTheInterval(
            int commands, int intervalSeconds, double requestsMax, double readsMax) {
        options.archiveInterval(Duration.ofSeconds(intervalSeconds));
        PeerId leader = startArchived();
        List<Call> calls = new ArrayList<>();
        store.setFaults((call, _) -> {
            calls.add(call);
            return Fault.NONE;
        });
        for (int tick = -600; tick < 600; tick++) {
            if (tick == 0) {
                calls.clear();
            }
            if (commands > 0 && tick % (300 / commands) == 0) {
                var _ = cluster.propose(leader, Bytes.ofUtf8("c"));
            }
            run(200);
        }
        int reads = Collections.frequency(calls, Call.GET);
        assertThat((calls.size() - reads) / 2.0).isBetween(0.9 * requestsMax, requestsMax);
        assertThat(reads / 2.0).isBetween(0.9 * readsMax, readsMax);
    }

    @Test
    void aCloseCopiesTheRest() throws IOException {
        options.archiveInterval(Duration.ofHours(1));
        for (int size : List.of(1, 3)) {
            store.objects().clear();
            PeerId leader = start(size);
            proposeMany(leader, 10, "c");
            long end = cluster.status(leader).commitIndex();
            assertThat(store.objects()).isEmpty();
            close(leader);
            assertThat(ranges().getFirst().last().index()).isGreaterThanOrEqualTo(end);
        }
    }

    @Test
    void aStoreThatHangsStopsNeitherCommandsNorTheClose() {
        PeerId leader = start(1);
        store.setFaults((_, _) -> {
            node(leader).takes(Duration.ofDays(100));
            return Fault.FAIL;
        });
        run(40_000);
        writeAndCompact(leader);
        assertThat(advice(leader)).contains("s behind");
        close(leader);
        assertThat(warnings.take()).anyMatch(line -> line.contains("before its last entries are archived"));
    }

    @Test
    void theSnapshotOfALeaderThatDiffersIsNotArchived() throws IOException {
        PeerId leader = start(2);
        cluster.options(options.haltOnDivergence(true).build());
        cluster.peers().forEach(cluster::crash);
        cluster.peers().forEach(this::restart);
        lead(leader);
        run(2_000);
        hooks(leader).reply = _ -> Bytes.ofLong(-1);
        propose(leader, "differs");
        checkpoint(leader);
        run(30_000);
        assertThat(store.keys("/snapshots/")).isEmpty();
        assertComplete(leader);
    }

    @Test
    void notEachSnapshotIsArchivedAndOldOnesExpire() throws IOException {
        options.archiveRetention(Duration.ofMinutes(8));
        PeerId leader = startArchived();
        for (int i = 0; i < 50; i++) {
            propose(leader, "c" + i);
            checkpoint(leader);
            run(20_000);
        }
        assertThat(assertComplete(leader)).isPositive();
        assertThat(store.keys("/snapshots/")).hasSizeBetween(8, 18);
        RestorableRange kept = ranges().getFirst();
        assertThat(Duration.ofMillis(kept.last().timeMillis() - kept.first().timeMillis()))
                .isBetween(Duration.ofMinutes(8), Duration.ofMinutes(12));
        assertThat(warnings.take()).isEmpty();
    }

    @Test
    void aSnapshotIsArchivedInPlaceOfManySmallSegments() {
        options.archiveInterval(Duration.ofMillis(100));
        PeerId only = start(1);
        for (int archived : List.of(1, 1, 2)) {
            for (int i = 0; i < 600; i++) {
                propose(only, "c");
                run(100);
            }
            checkpoint(only);
            run(3_000);
            propose(only, "c");
            run(3_000);
            assertThat(store.keys("/snapshots/")).hasSize(archived);
        }
    }

    @Test
    void theFirstSnapshotOfANewVersionIsArchived() {
        PeerId only = start(1);
        for (int version : List.of(1, 2)) {
            cluster.options(options.version(version).build()).crash(only);
            restart(only);
            run(3_000);
            writeAndCompact(only);
            run(3_000);
            assertThat(store.keys("/snapshots/")).hasSize(version);
        }
        writeAndCompact(only);
        run(3_000);
        assertThat(store.keys("/snapshots/")).hasSize(2);
    }

    @Test
    void theSnapshotOfARestartIsArchivedOnce() {
        PeerId only = start(1);
        for (int i = 0; i < 2; i++) {
            writeAndCompact(only);
            run(3_000);
            assertThat(store.keys("/snapshots/")).hasSize(1);
        }
        for (int i = 0; i < 2; i++) {
            cluster.crash(only);
            restart(only);
            run(5_000);
            assertThat(store.keys("/snapshots/")).hasSize(2);
        }
    }

    @Test
    void anInvalidLocationFailsTheStart() {
        options.archive("nowhere://user:secret@host");
        prepare(1, 1);
        cluster.start();
        run(100);
        assertThat(cluster.halted().get(cluster.peer(1)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageNotContaining("secret");
    }

    @Test
    @Tag("slow")
    void partitionsAreArchivedWithoutTheirDirectory(@TempDir Path directory) throws IOException {
        try (var nodes = new PartitionedCluster(1, engine(), 32);
                ArchiveStore opened = ArchiveStore.open(directory.toString())) {
            nodes.options.archive(directory.toString());
            nodes.found(1, 2, 3);
            nodes.await(nodes.member(1).add(7));
            nodes.run(30_000);
            Archive archive = new Archive(opened);
            assertThat(archive.groups()).hasSize(32);
            for (String group : archive.groups()) {
                long end = archive.histories(group).getFirst().end().index();
                assertThat(nodes.replicasOf(group))
                        .hasSize(3)
                        .allMatch(replica -> replica.status().commitIndex() == end
                                && replica.advice().isEmpty());
            }
        }
    }
}
