// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.Replica;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how a state in files is opened, captured, transferred and backed up. */
class DirectorySnapshotTest extends DirectoryTest {
    @Test
    void aStartBuildsTheStateFromTheSnapshotAndTheLog() throws IOException {
        PeerId only = start(1);
        append(only, 2, 10);
        restart(only);
        assertIntact();
        compact(only);
        restart(only);
        append(only, 8, 10);
        compact(only);
        append(only, 3, 10);

        restart(only);

        assertIntact();
        assertThat(parts(only)).containsExactly("files", "live");
        assertThat(Files.isSameFile(cluster.machine(only).segments().getFirst(), stored(only, "c0")))
                .isTrue();
    }

    @Test
    void aSnapshotSyncsOnlyNewFilesAndDeletesOldOnes() throws IOException {
        PeerId only = start(1);
        append(only, 9, 10);
        compact(only);
        List<Path> synced = new ArrayList<>();
        disk(only).step = (_, path) -> synced.add(path.getFileName());
        append(only, 1, 10);

        compact(only);

        assertThat(synced).containsOnly(Path.of("tail"), Path.of("files"));
        // Old files are deleted in a later task.
        run(10);
        assertThat(stored(only)).hasSize(3);
    }

    @Test
    void anotherFileWithTheSameNameAndLengthIsNotTakenForTheOldOne() throws IOException {
        PeerId only = start(1);
        append(only, 4, 10);
        compact(only);
        sent.replaceAll(text -> text.toUpperCase(Locale.ROOT));
        append(only, "upper");
        compact(only);

        restart(only);

        assertIntact();
    }

    @Test
    void aLinkToAFileThatChangesIsReplacedByACopy() throws IOException {
        PeerId only = start(1);
        hooks(only).linksTail = true;
        append(only, 1, 10);
        compact(only);
        append(only, 1, 10);

        restart(only);

        assertIntact();
    }

    @Test
    void aFailedCaptureLeavesNothingAndIsRepeated() throws IOException {
        PeerId only = start(1);
        append(only, 5, 10);
        Map<String, FileJournal.Step> mistakes = new TreeMap<>();
        mistakes.put("symbolic link", (_, target) -> Files.createSymbolicLink(target.resolve("link"), target));
        mistakes.put("printable ASCII", (_, target) -> Files.createFile(target.resolve("a\nb")));
        mistakes.put("No space", (_, _) -> {
            throw new IOException("No space left on device");
        });
        mistakes.forEach((message, mistake) -> {
            hooks(only).step = mistake;
            assertThatThrownBy(() -> checkpoint(only)).hasStackTraceContaining(message);
        });
        hooks(only).step = (_, _) -> {};
        disk(only).step = (_, path) -> {
            if (path.endsWith("files")) {
                throw new IOException("Input/output error");
            }
        };
        assertThatThrownBy(() -> checkpoint(only)).hasStackTraceContaining("Input/output error");
        run(100);
        assertThat(parts(only)).containsExactly("files", "live");
        assertThat(stored(only)).isEmpty();
        disk(only).step = (_, _) -> {};

        simulation.run(Duration.ofMinutes(2));

        assertThat(cluster.status(only).snapshotIndex()).isPositive();
        restart(only);
        assertIntact();
    }

    @Test
    void commandsRunWhileACaptureIsPrepared() throws IOException {
        PeerId only = start(1);
        append(only, 1, 10);
        List<String> steps = new ArrayList<>();
        hooks(only).prepares = true;
        hooks(only).step = (call, _) -> steps.add(call);

        var snapshot = cluster.replica(only).orElseThrow().checkpoint();
        append(only, 2, 10);
        assertThat(snapshot).isNotDone();
        run(300);

        assertThat(snapshot).isCompleted();
        assertThat(steps).filteredOn(List.of("prepare", "capture")::contains).containsExactly("prepare", "capture");
        hooks(only).step = (call, _) -> {
            if (call.equals("prepare")) {
                throw new IOException("no thread");
            }
        };
        append(only, 1, 10);
        compact(only);
        restart(only);
        assertIntact();
    }

    @Test
    void aPreparationThatRunsOutOfMemoryHaltsNothing() throws IOException {
        PeerId only = start(1);
        append(only, 1, 10);
        hooks(only).prepares = true;
        hooks(only).step = (call, _) -> {
            if (call.equals("prepare")) {
                throw new OutOfMemoryError("in a test");
            }
        };
        compact(only);
        append(only, 1, 10);
        assertIntact();
    }

    @Test
    void linkedFilesDoNotDelayTheNextSnapshot() {
        options.largeSnapshotBytes(1_000);
        prepare(1);
        cluster.options(options.snapshotEvery(4, 1 << 30, Duration.ofDays(1)).build());
        PeerId only = cluster.start().awaitLeader(SOON);
        append(only, 4, 50_000);
        compact(only);
        long before = cluster.status(only).snapshotIndex();

        append(only, 8, 10);

        runUntil(() -> cluster.status(only).snapshotIndex() > before);
    }

    @Test
    void aSnapshotIsReplacedIfTheStateHasDeletedMuchOfIt() throws IOException {
        PeerId only = start(1);
        Path large = cluster.machine(only).live().resolve("segments/large");
        append(only, 1, 10);
        try (RandomAccessFile file = new RandomAccessFile(large.toFile(), "rw")) {
            file.setLength(16 << 20);
        }
        compact(only);
        run(10_000);
        assertThat(hooks(only).calls).containsExactly("open", "capture");

        Files.delete(large);

        runUntil(() -> stored(only).size() == 1);
    }

    @Test
    void eachOpeningIsClosedOnceAndItsDirectoryDeleted() throws IOException {
        PeerId follower = leaveBehind(start(3), 9);
        restart(follower);
        hooks(follower).calls.clear();
        assertIntact();
        hooks(follower).step = (_, _) -> {
            throw new IOException("Input/output error");
        };
        append(cluster.awaitLeader(SOON), 1, 10);
        runUntil(() -> cluster.isHalted(follower));

        Replica replica = cluster.replica(follower).orElseThrow();
        node(follower).run(replica::close);
        run(5_000);

        assertThat(hooks(follower).calls).containsExactly("close", "open", "close");
        assertThat(parts(follower)).containsExactly("CHECK", "files");
    }

    @Test
    void aStateThatDoesNotReportTheErrorOfItsDiskIsOutvoted() {
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        append(leader, 1, 10);
        cluster.awaitConverged(SOON);
        hooks(follower).reportsErrors = false;
        hooks(follower).step = (_, _) -> {
            throw new IOException("Input/output error");
        };

        append(leader, 1, 10);

        runUntil(() -> cluster.halted().containsKey(follower));
        assertThat(cluster.halted()).containsOnlyKeys(follower);
    }

    /** Lets a member write streams slowly. Returns for each one whether its live directory was there until the end. */
    private List<Boolean> writeStreamsSlowly(PeerId peer) {
        List<Boolean> hadFiles = new ArrayList<>();
        cluster.peers().forEach(each -> hooks(each).directoriesFrom = 2);
        hooks(peer).step = (call, live) -> {
            if (call.equals("write")) {
                node(peer).host().await(new CompletableFuture<>(), 100_000_000);
                hadFiles.add(Files.exists(live));
            }
        };
        return hadFiles;
    }

    @Test
    void closingWaitsForAStreamOfTheState() {
        PeerId only = start(1);
        List<Boolean> hadFiles = writeStreamsSlowly(only);
        append(only, 1, 10);
        var _ = cluster.checkpoint(only);
        run(10);

        node(only).run(cluster.replica(only).orElseThrow()::close);
        run(1_000);

        assertThat(hadFiles).containsExactly(true);
        assertThat(hooks(only).calls).endsWith("close");
    }

    @Test
    void installingWaitsForAStreamOfTheState() throws IOException {
        PeerId leader = start(3);
        append(leader, 1, 10);
        List<Boolean> hadFiles = writeStreamsSlowly(others(leader).getFirst());
        PeerId follower = leaveBehind(leader, 6);
        onChunk = () -> {
            var _ = cluster.checkpoint(follower);
        };

        restart(follower);
        run(2_000);

        assertIntact();
        assertThat(hadFiles).containsOnly(true);
    }

    @Test
    void aFailedStartClosesTheState() {
        prepare(1);
        PeerId only = cluster.peer(1);
        hooks(only).directoriesFrom = 2;
        append(cluster.start().awaitLeader(SOON), 1, 10);
        compact(only);
        node(only).kill();
        hooks(only).calls.clear();
        // The stream cannot be restored into this.
        hooks(only).step = (call, live) -> {
            if (call.equals("open")) {
                Files.createDirectory(live.resolve("tail"));
            }
        };

        restart(only);
        run(100);

        assertThat(cluster.halted()).containsKey(only);
        assertThat(hooks(only).calls).containsExactly("open", "restore", "close");
        assertThat(parts(only)).containsExactly("files");
    }

    @Test
    void aStorageWithoutDirectoriesIsRefused() {
        prepare(1);
        cluster.storage((_, storage) -> new ForwardingStorage(storage) {
            @Override
            public Optional<Path> stateDirectory(String group) {
                return Optional.empty();
            }
        });

        cluster.start();
        run(100);

        assertThat(cluster.halted().get(cluster.peer(1))).hasMessageContaining("has no stateDirectory()");
    }

    @Test
    void aStateInMemoryRefusesADirectoryAndLosesNothing() throws IOException {
        PeerId only = start(1);
        append(only, 5, 10);
        compact(only);
        hooks(only).isDiskState = false;

        restart(only);
        run(100);

        assertThat(cluster.halted().get(only)).hasMessageContainingAll("is a directory", "DiskState");
        hooks(only).isDiskState = true;
        restart(only);
        assertIntact();
    }

    @Test
    @Tag("slow")
    void aRestartedFetchSkipsWhatItHasEvenOfAnOlderSnapshot() throws IOException {
        PeerId leader = start(3);
        PeerId follower = leaveBehind(leader, 80);
        restart(follower);
        runUntil(() -> fetchedBytes > 30_000);
        node(follower).kill();
        append(leader, 4, 10);
        run(11_000);
        others(follower).forEach(this::compact);
        fetchedBytes = 0;

        restart(follower);

        assertIntact();
        assertThat(fetchedBytes).isLessThan(25_000);
        assertThat(parts(follower)).containsExactly("files", "live");
    }

    @Test
    void aRestartedFetchContinuesWithinAFile() throws IOException {
        PeerId leader = start(3);
        node(others(leader).getFirst()).kill();
        append(leader, 4, 10_000);
        run(100);
        PeerId follower = others(leader).getFirst();
        others(follower).forEach(this::compact);
        restart(follower);
        runUntil(() -> fetchedBytes > 30_000);
        fetchedBytes = 0;

        restart(follower);

        assertIntact();
        assertThat(fetchedBytes).isLessThan(25_000);
    }

    @Test
    @Tag("slow")
    void aFetchSkipsTheFilesOfTheOwnSnapshot() throws IOException {
        PeerId leader = start(3);
        restart(leaveBehind(leader, 80));
        assertIntact();
        run(15_000);
        fetchedBytes = 0;

        restart(leaveBehind(leader, 4));

        assertIntact();
        assertThat(fetchedBytes).isBetween(2_000L, 12_000L);
    }

    @Test
    @Tag("slow")
    void aLargeDirectoryIsNotReplacedWhileItIsFetched() throws IOException {
        options.largeSnapshotBytes(1_000).catchUpBytesMax(5_000);
        PeerId leader = start(3);
        PeerId follower = leaveBehind(leader, 80);
        long fetched = cluster.status(leader).snapshotIndex();
        restart(follower);
        runUntil(() -> fetchedBytes > 5_000);
        simulation.network().isolate(follower);
        append(leader, 20, 500);

        CompletableFuture<SnapshotMeta> next = cluster.checkpoint(leader);
        run(500);

        assertThat(cluster.status(leader).snapshotIndex()).isEqualTo(fetched);
        simulation.network().heal();
        cluster.await(next, SOON);
        assertIntact();
    }

    @Test
    void aFetchWaitsForSpace() throws IOException {
        PeerId follower = leaveBehind(start(3), 20);
        disk(follower).availableBytes = 5_000;
        restart(follower);
        run(3_000);
        assertThat(RecordingDisk.filesIn(root(follower).resolve("fetch"))).hasSize(2);

        disk(follower).availableBytes = 20_000;

        assertIntact();
    }

    @Test
    void aGroupSwitchesFromStreamsNodeByNode() throws IOException {
        prepare(3);
        Set<PeerId> upgraded = new HashSet<>();
        cluster.options(peer -> options.version(upgraded.contains(peer) ? 2 : 1).build());
        cluster.peers().forEach(peer -> hooks(peer).directoriesFrom = 2);
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId follower = leaveBehind(leader, 6);
        restart(follower);
        assertIntact();
        assertThat(hooks(follower).calls).endsWith("close", "open", "restore");
        assertThat(stored(leader)).isEmpty();
        for (PeerId peer : cluster.peers()) {
            upgraded.add(peer);
            restart(peer);
            assertIntact();
        }
        runUntil(() ->
                cluster.peers().stream().allMatch(peer -> hooks(peer).calls.contains("version 2")));
        run(11_000);

        PeerId last = leaveBehind(cluster.awaitLeader(SOON), 6);
        restart(last);

        assertIntact();
        assertThat(stored(last)).hasSize(3);
        node(last).kill();
        hooks(last).calls.clear();
        restart(last);
        assertIntact();
        assertThat(hooks(last).calls).containsExactly("open", "version 2", "close", "open");
    }
}
