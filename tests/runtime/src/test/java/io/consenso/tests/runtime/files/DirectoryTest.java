// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.PeerId;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.StoredFiles;
import io.consenso.spi.StateDisk;
import io.consenso.spi.Storage;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The common part of the tests whose state is in files. */
abstract class DirectoryTest extends ClusterTest<FileJournal> {
    static final int CHUNK_BYTES = 1_000;

    /** The commands that were acknowledged. */
    final List<String> sent = new ArrayList<>();

    private final Map<PeerId, FileJournal.Hooks> hooks = new HashMap<>();
    private final Map<PeerId, RecordingDisk> disks = new HashMap<>();

    /** The length of all frames with chunks of snapshots. */
    long fetchedBytes;

    private int chunks;
    Runnable onChunk = () -> {};

    @Override
    public FileJournal machine(PeerId peer) {
        return new FileJournal(hooks(peer));
    }

    @Override
    public void forget() {
        hooks.clear();
        disks.clear();
        sent.clear();
        fetchedBytes = 0;
        chunks = 0;
        onChunk = () -> {};
    }

    FileJournal.Hooks hooks(PeerId peer) {
        return hooks.computeIfAbsent(peer, _ -> new FileJournal.Hooks());
    }

    RecordingDisk disk(PeerId peer) {
        return disks.computeIfAbsent(peer, _ -> new RecordingDisk());
    }

    /** Creates a cluster that takes snapshots only on request, and keeps no log before them. */
    void prepare(int size) {
        prepareWithSeed(size, 1);
    }

    void prepareWithSeed(int size, long seed) {
        options.snapshotEvery(1 << 30, 1 << 30, Duration.ofDays(1))
                .trailingEntries(0)
                .snapshotChunkBytes(CHUNK_BYTES);
        prepare(size, seed);
        cluster.storage((node, storage) -> recorded(node.peer(), storage));
        simulation.network().filter((_, _, _, frame) -> {
            if (SNAPSHOT_CHUNK.isOf(frame)) {
                fetchedBytes += frame.length();
                assertThat(++chunks).as("chunks of a fetch that never ends").isLessThan(500);
                onChunk.run();
            }
            return Verdict.DELIVER;
        });
    }

    Storage recorded(PeerId peer, Storage storage) {
        return new ForwardingStorage(storage) {
            @Override
            public StateDisk stateDisk() {
                return disk(peer);
            }
        };
    }

    PeerId start(int size) {
        prepare(size);
        return cluster.start().awaitLeader(SOON);
    }

    /** Applies commands of this length, and checks their replies. */
    void append(PeerId peer, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            String number = "c" + sent.size();
            append(peer, number + "x".repeat(Math.max(0, bytes - number.length())));
        }
    }

    void append(PeerId peer, String text) {
        sent.add(text);
        assertThat(cluster.await(send(peer, text), SOON).toLong()).isEqualTo(sent.size());
    }

    /** Takes a snapshot, and waits until the log and the older files are deleted. */
    void compact(PeerId peer) {
        long index = checkpoint(peer).index();
        runUntil(() -> node(peer).storage().log(GROUP).floor().index() == index);
    }

    /** Stops a follower, and lets the others replace so many new commands by snapshots. Returns the follower. */
    PeerId leaveBehind(PeerId leader, int commands) {
        PeerId follower = others(leader).getFirst();
        cluster.awaitConverged(SOON);
        node(follower).kill();
        append(leader, commands, CHUNK_BYTES / 2);
        run(100);
        others(follower).forEach(this::compact);
        return follower;
    }

    void restart(PeerId peer) {
        if (node(peer).isUp()) {
            node(peer).kill();
        }
        cluster.restart(peer);
        simulation.run(Duration.ofNanos(1));
    }

    Path root(PeerId peer) {
        return node(peer).disk().stateDirectory(GROUP);
    }

    List<Path> stored(PeerId peer) {
        return RecordingDisk.filesIn(root(peer).resolve("files"));
    }

    /** Returns the file of the snapshot that begins with this text. */
    Path stored(PeerId peer, String beginning) throws IOException {
        for (Path file : stored(peer)) {
            if (Files.readString(file).startsWith(beginning)) {
                return file;
            }
        }
        throw new AssertionError("no file begins with " + beginning);
    }

    static void changeFirstByte(Path file) throws IOException {
        try (RandomAccessFile changed = new RandomAccessFile(file.toFile(), "rw")) {
            changed.write('?');
        }
    }

    /** Returns the names in the state directory, without their random parts. */
    List<String> parts(PeerId peer) {
        return Stream.of(root(peer).toFile().list())
                .map(name -> name.replaceAll("-.*", ""))
                .sorted()
                .toList();
    }

    Optional<String> damage(PeerId peer) {
        return cluster.replica(peer).orElseThrow().damage();
    }

    /** Checks that each member has applied each acknowledged command once, and that its snapshot is intact. */
    void assertIntact() throws IOException {
        simulation.runUntil(
                () -> cluster.peers().stream().anyMatch(cluster::isHalted) || isSettled(), Duration.ofMinutes(1));
        assertThat(cluster.peers()).as("%s", cluster.halted()).noneMatch(cluster::isHalted);
        cluster.awaitConverged(SOON);
        run(100);
        for (PeerId peer : cluster.peers()) {
            assertThat(damage(peer)).isEmpty();
            assertThat(cluster.machine(peer).texts().equals(sent))
                    .as("%s has all %d commands once", peer, sent.size())
                    .isTrue();
            assertThat(StoredFiles.damage(node(peer).storage(), GROUP)).isEmpty();
        }
    }

    private boolean isSettled() {
        return cluster.leader().isPresent()
                && cluster.peers().stream()
                        .allMatch(peer -> cluster.replica(peer).isPresent()
                                && damage(peer).isEmpty());
    }
}
