// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.PeerId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how damage to the files of a snapshot is found and repaired. */
class DirectoryDamageTest extends DirectoryTest {
    private PeerId startWithSnapshots(int size, Duration checkInterval) {
        prepare(size);
        cluster.peers().forEach(peer -> disk(peer).checkInterval = checkInterval);
        PeerId leader = cluster.start().awaitLeader(SOON);
        append(leader, 9, 100);
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(this::compact);
        return leader;
    }

    /** Lets the members take snapshots with a segment that is too large to be read at each start. */
    private PeerId startWithLargeFile() {
        prepare(3);
        cluster.options(
                options.snapshotChunkBytes(1 << 20).commandBytesMax(2 << 20).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        append(leader, 4, 1_100_000);
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(this::compact);
        return others(leader).getFirst();
    }

    @Test
    void aChangedLinkedFileIsFoundInTheBackgroundAndTheStateIsReplaced() throws IOException {
        PeerId leader = startWithSnapshots(3, Duration.ofSeconds(1));
        for (PeerId peer : List.of(others(leader).getFirst(), others(leader).getFirst(), leader)) {
            changeFirstByte(stored(peer, "c0"));

            runUntil(() -> damage(peer).isPresent());

            assertThat(damage(peer).orElseThrow()).contains("segments/1000", "has changed");
            assertIntact();
        }
        append(cluster.awaitLeader(SOON), 1, 10);
        assertIntact();
    }

    @Test
    void oneOfTwoVotersIsRepairedAlthoughNothingCanBeCommitted() throws IOException {
        PeerId leader = startWithSnapshots(2, Duration.ofSeconds(1));
        append(leader, 2, 10);
        changeFirstByte(stored(leader, "c0"));

        runUntil(() -> damage(leader).isPresent());

        assertIntact();
    }

    @Test
    void aDamagedStateIsNeverCaptured() throws IOException {
        PeerId leader = startWithSnapshots(3, Duration.ofSeconds(1));
        simulation.network().isolate(leader);
        changeFirstByte(stored(leader, "c0"));
        runUntil(() -> damage(leader).isPresent());

        assertThatThrownBy(() -> checkpoint(leader)).hasStackTraceContaining("the state is damaged");

        simulation.network().heal();
        assertIntact();
    }

    @Test
    void aLinkedFileThatHasGrownIsFoundByTheNextSnapshot() throws IOException {
        PeerId leader = startWithSnapshots(3, Duration.ZERO);
        Files.writeString(cluster.machine(leader).segments().getFirst(), "more\n", StandardOpenOption.APPEND);

        assertThatThrownBy(() -> checkpoint(leader)).hasStackTraceContaining("has changed");

        assertIntact();
    }

    @Test
    void aFileThatIsDamagedBeforeItsFirstCaptureIsNotStored() throws IOException {
        PeerId leader = start(3);
        append(leader, 5, 10);
        changeFirstByte(cluster.machine(leader).segments().getFirst());

        assertThatThrownBy(() -> checkpoint(leader)).hasStackTraceContaining("segments/1000 of the state is damaged");

        runUntil(() -> damage(leader).isEmpty());
        assertIntact();
    }

    @Test
    void theOnlyMemberRebuildsAFileThatIsDamagedBeforeItsFirstCapture() throws IOException {
        PeerId only = startWithSnapshots(1, Duration.ZERO);
        append(only, 4, 10);
        changeFirstByte(cluster.machine(only).segments().get(2));

        var _ = cluster.checkpoint(only);
        runUntil(() -> cluster.halted().containsKey(only));

        assertThat(cluster.halted().get(only)).hasMessageContaining("segments/1002");
        restart(only);
        assertIntact();
    }

    @Test
    void theOnlyMemberHaltsIfALinkedFileHasChanged() throws IOException {
        PeerId only = startWithSnapshots(1, Duration.ofSeconds(1));
        changeFirstByte(stored(only, "c0"));

        runUntil(() -> cluster.halted().containsKey(only));

        assertThat(cluster.halted().get(only)).hasMessageContaining("segments/1000");
        restart(only);
        runUntil(() -> cluster.isHalted(only));
        assertThat(cluster.halted().get(only)).hasMessageContaining("no other member can replace it");
    }

    @Test
    void aDamagedCopyOrAMissingFileIsReplacedFromTheOwnState() throws IOException {
        PeerId only = startWithSnapshots(1, Duration.ofSeconds(1));
        changeFirstByte(stored(only, "c8"));
        runUntil(() -> damage(only).isPresent());
        assertIntact();

        Files.delete(stored(only, "c0"));
        runUntil(() -> damage(only).isPresent());

        assertIntact();
        assertThat(parts(only)).containsExactly("files", "live");
    }

    @Test
    void aDamagedFileIsNotSent() throws IOException {
        PeerId leader = start(3);
        PeerId follower = leaveBehind(leader, 9);
        changeFirstByte(stored(leader, "c4"));
        simulation.network().cut(follower, others(leader, follower).getFirst());

        restart(follower);

        runUntil(() -> damage(leader).isPresent());
        simulation.network().heal();
        assertIntact();
    }

    @Test
    void aFetchedFileWithAWrongChecksumIsFetchedAgain() throws IOException {
        PeerId follower = leaveBehind(start(3), 20);
        restart(follower);
        Supplier<Optional<Path>> part = () -> RecordingDisk.filesIn(root(follower)).stream()
                .filter(file -> file.toString().endsWith(".part"))
                .findFirst();
        runUntil(() -> part.get().isPresent());
        node(follower).kill();
        changeFirstByte(part.get().orElseThrow());
        List<Path> damaged = new ArrayList<>();
        disk(follower).step = (_, path) -> {
            if (Files.isRegularFile(path) && Files.readString(path).startsWith("?")) {
                damaged.add(path);
            }
        };

        restart(follower);

        assertIntact();
        assertThat(damaged).isEmpty();
    }

    @Test
    @Tag("slow")
    void damageAtAStartIsRepairedAndOnlyDamagedFilesAreFetched() throws IOException {
        PeerId leader = start(3);
        PeerId follower = leaveBehind(leader, 81);
        // Only the member from which a file has come knows it by the same name.
        simulation.network().cut(follower, others(leader, follower).getFirst());
        restart(follower);
        assertIntact();
        node(follower).kill();
        Files.delete(stored(follower, "c0x"));
        changeFirstByte(stored(follower, "c40x"));
        fetchedBytes = 0;

        restart(follower);

        assertThat(damage(follower).orElseThrow()).contains("is missing");
        assertIntact();
        assertThat(fetchedBytes).isLessThan(25_000);
    }

    @Test
    void aDamagedSnapshotIsNotReplacedByAnOlderOne() throws IOException {
        prepare(3);
        cluster.options(options.trailingEntries(8).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId follower = others(leader).getFirst();
        append(leader, 9, 10);
        cluster.awaitConverged(SOON);
        others(follower).forEach(this::checkpoint);
        append(leader, 2, 10);
        cluster.awaitConverged(SOON);
        long index = checkpoint(follower).index();
        append(leader, 1, 10);
        run(100);
        node(follower).kill();
        changeFirstByte(stored(follower, "c0"));

        restart(follower);

        assertIntact();
        assertThat(cluster.status(follower).snapshotIndex()).isGreaterThanOrEqualTo(index);
    }

    @Test
    void aCompleteLogReplacesADamagedSnapshot() throws IOException {
        prepare(1);
        cluster.options(options.trailingEntries(100).build());
        PeerId only = cluster.start().awaitLeader(SOON);
        append(only, 5, 10);
        checkpoint(only);
        node(only).kill();
        changeFirstByte(stored(only, "c0"));

        restart(only);

        assertIntact();
    }

    @Test
    void aDamagedHeadIsRepaired() throws IOException {
        PeerId follower = others(startWithSnapshots(3, Duration.ZERO)).getFirst();
        node(follower).kill();
        node(follower).disk().damageSnapshot(GROUP);

        restart(follower);

        assertIntact();
        assertThat(stored(follower)).hasSize(3);
    }

    @Test
    @Tag("long")
    void aStartReadsLargeFilesOnlyAfterAHalt() throws IOException {
        PeerId follower = startWithLargeFile();
        node(follower).kill();
        changeFirstByte(stored(follower, "c0"));
        restart(follower);
        assertThat(damage(follower)).isEmpty();
        hooks(follower).step = (_, _) -> {
            throw new IOException("wrong checksum in a segment");
        };
        append(cluster.awaitLeader(SOON), 1, 10);
        runUntil(() -> cluster.isHalted(follower));
        hooks(follower).step = (_, _) -> {};

        restart(follower);

        assertThat(damage(follower)).isPresent();
        assertIntact();
    }

    @Test
    @Tag("long")
    void aStartReadsLargeFilesIfTheStateDoesNotOpen() throws IOException {
        PeerId follower = startWithLargeFile();
        node(follower).kill();
        changeFirstByte(stored(follower, "c0"));
        hooks(follower).step = (call, live) -> {
            Path segment = live.resolve("segments/1000");
            if (call.equals("open")
                    && Files.exists(segment)
                    && Files.readString(segment).startsWith("?")) {
                throw new IOException("wrong checksum in a segment");
            }
        };

        restart(follower);

        assertIntact();
    }
}
