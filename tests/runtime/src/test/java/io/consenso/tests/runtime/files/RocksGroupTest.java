// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.files;

import static io.consenso.runtime.internal.wire.Envelope.Kind.SNAPSHOT_CHUNK;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.EventPosition;
import io.consenso.FeedEvent;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.Schema;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingStorage;
import io.consenso.runtime.Backup;
import io.consenso.runtime.Node;
import io.consenso.runtime.SurvivingReplica;
import io.consenso.spi.StateDisk;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableReader;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.testkit.simulation.FrameFilter.Verdict;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.ClusterTest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests groups whose state is in RocksDB, with timers and a feed. */
class RocksGroupTest extends ClusterTest<RocksGroupTest.Diary> {
    private static final Table<Long, String> LINES = Table.of("lines", Codec.LONG, Codec.UTF8);
    private static final long TIMER_MILLIS = 30_000;

    private final List<Diary> created = new ArrayList<>();
    private int directoriesFrom = 1;

    /** Appends and emits each command. One that begins with {@code @} is applied later. */
    final class Diary extends RocksStateMachine<String, String, String, String> {
        Diary() {
            super(Schema.of(Codec.UTF8, Codec.UTF8).withQueries(Codec.UTF8).withEvents(Codec.UTF8), LINES);
        }

        @Override
        protected String apply(String text, Tables tables, CommandContext<String, String> context) {
            if (text.startsWith("@")) {
                context.schedule(text, context.timeMillis() + TIMER_MILLIS, text.substring(1));
            } else {
                append(tables, text);
                context.emit(text);
            }
            return "";
        }

        @Override
        protected void versionRaised(int raised, Tables tables) {
            append(tables, "v" + raised);
        }

        @Override
        protected String answer(String query, TableView view) {
            return lines(view);
        }

        @Override
        public int directoriesFrom() {
            return directoriesFrom;
        }
    }

    private static void append(Tables tables, String text) {
        tables.put(LINES, tables.scan(LINES.all()).count(), text);
    }

    private static String lines(TableReader tables) {
        return tables.scan(LINES.all()).map(Map.Entry::getValue).collect(Collectors.joining(" "));
    }

    RocksGroupTest() {
        options.servesClients(true).trailingEntries(0);
    }

    @Override
    public Diary machine(PeerId peer) {
        Diary diary = new Diary();
        created.add(diary);
        return diary;
    }

    @Override
    public void forget() {}

    @AfterEach
    void closeMachines() {
        created.forEach(Diary::close);
    }

    private void write(PeerId peer, String... texts) {
        for (String text : texts) {
            cluster.await(send(peer, text), SOON);
        }
    }

    private void assertLines(PeerId peer, String expected) {
        Bytes reply = cluster.await(cluster.query(peer, Bytes.EMPTY, ReadMode.LINEARIZABLE), SOON);
        assertThat(reply.toUtf8()).isEqualTo(expected);
    }

    private String feed(PeerId peer) {
        List<String> events = new ArrayList<>();
        Flow.Subscriber<FeedEvent<Bytes>> subscriber = new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(FeedEvent<Bytes> event) {
                events.add(event.value().toUtf8());
            }

            @Override
            public void onError(Throwable failure) {
                events.add(failure.toString());
            }

            @Override
            public void onComplete() {}
        };
        var replica = cluster.replica(peer).orElseThrow();
        node(peer).run(() -> replica.events(EventPosition.FIRST).subscribe(subscriber));
        run(100);
        return String.join(" ", events);
    }

    /** Adds a member to a group of one that has the lines a and b, and a timer for t. */
    private void assertContinuesWith(PeerId first, PeerId added) {
        runUntil(() -> cluster.leader().isPresent());
        write(first, "c");
        cluster.await(cluster.changeMembership(first, members -> members.withVoter(added, "")), SOON);
        run(TIMER_MILLIS);
        for (PeerId peer : List.of(first, added)) {
            assertLines(peer, "a b c t");
            assertThat(feed(peer)).isEqualTo("a b c t");
            assertThat(cluster.replica(peer).orElseThrow().divergences()).isEmpty();
        }
    }

    @Test
    void aPlannedStopKeepsRowsTimersAndEventsInASnapshot() {
        PeerId only = start(1, 1);
        write(only, "a", "@later", "b");
        long applied = cluster.status(only).appliedIndex();

        node(only).run(cluster.replica(only).orElseThrow()::close);
        node(only).kill();
        cluster.restart(only);
        run(TIMER_MILLIS + 5_000);

        assertThat(cluster.status(only).snapshotIndex()).isGreaterThanOrEqualTo(applied);
        assertLines(only, "a b later");
        assertThat(feed(only)).isEqualTo("a b later");
    }

    @Test
    @Tag("slow")
    void aRestoredGroupPassesRowsTimersAndEventsToANewMember() {
        write(start(1, 1), "a", "@t", "b");
        SimulatedNode remote = node(PeerId.of("remote"));
        remote.start();
        run(1);
        var backup = new ByteArrayOutputStream();
        cluster.await(
                remote.call(() -> Client.open(remote.transport(), GROUP, ClientOptions.defaults(), remote.host())
                        .admin()
                        .backup(backup)),
                SOON);

        prepare(2, 2);
        PeerId first = cluster.peer(1);
        cluster.storage((node, storage) -> {
            try {
                if (node.peer().equals(first)) {
                    Backup.restore(new ByteArrayInputStream(backup.toByteArray()), storage, GROUP, first);
                }
                return storage;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        cluster.voters(_ -> List.of(first)).joining(List.of(cluster.peer(2))).start();

        assertContinuesWith(first, cluster.peer(2));
    }

    @Test
    @Tag("slow")
    void aRecoveredGroupPassesRowsTimersAndEventsToANewMember() {
        prepare(3, 1);
        PeerId first = cluster.peer(1);
        List<PeerId> founders = List.of(first, cluster.peer(2));
        cluster.voters(_ -> founders).joining(List.of(cluster.peer(3))).start();
        runUntil(() -> cluster.leader().isPresent());
        write(first, "a", "@t");
        checkpoint(first);
        write(first, "b");
        founders.forEach(cluster::crash);

        SimulatedNode node = node(first);
        node.program(_ -> {});
        node.restart();
        cluster.await(
                node.call(() -> {
                    try (Node opened = Node.start(node.transport(), _ -> node.storage(), node.host())) {
                        return CompletableFuture.completedFuture(
                                new SurvivingReplica(opened, GROUP, engine()).continueAlone("alice"));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }),
                SOON);
        node.crash();
        cluster.programReplica(first);
        cluster.restart(first);

        assertContinuesWith(first, cluster.peer(3));
    }

    @Test
    @Tag("slow")
    void aMemberThatHasOnlyAStreamFetchesTheFirstDirectory() {
        directoriesFrom = 2;
        PeerId leader = start(3, 1);
        write(leader, "a");
        cluster.awaitConverged(SOON);
        cluster.peers().forEach(this::checkpoint);
        cluster.options(options.version(2).build());
        for (PeerId peer : cluster.peers()) {
            node(peer).kill();
            cluster.restart(peer);
            cluster.awaitLeader(SOON);
        }
        runUntil(() -> cluster.status(leader).version().application() == 2);
        PeerId behind = others(leader).getFirst();
        node(behind).kill();
        write(leader, "b");
        cluster.awaitLeader(SOON);
        run(100);
        others(behind).forEach(this::checkpoint);
        run(100);
        cluster.restart(behind);
        run(1);

        cluster.peers().forEach(peer -> assertLines(peer, "a v2 b"));
        assertThat(stored(behind)).isNotEmpty();
    }

    private List<Path> stored(PeerId peer) {
        return RecordingDisk.filesIn(node(peer).disk().stateDirectory(GROUP).resolve("files"));
    }

    @Test
    void ownSnapshotsDuringAFetchLoseNothing() {
        options.snapshotChunkBytes(200);
        PeerId leader = start(3, 1);
        PeerId behind = others(leader).getFirst();
        write(behind, "a");
        simulation.network().isolate(behind);
        write(leader, "b");
        run(100);
        others(behind).forEach(this::checkpoint);
        run(100);
        List<CompletableFuture<?>> own = new ArrayList<>();
        simulation.network().filter((_, _, _, frame) -> {
            if (SNAPSHOT_CHUNK.isOf(frame)) {
                own.add(cluster.checkpoint(behind));
            }
            return Verdict.DELIVER;
        });
        simulation.network().heal();

        assertLines(behind, "a b");
        run(1_000);
        assertThat(own).hasSizeGreaterThan(2).allMatch(taken -> taken.isDone() && !taken.isCompletedExceptionally());
        node(behind).kill();
        cluster.restart(behind);
        run(1);
        assertLines(behind, "a b");
    }

    /** Returns the files of the open database whose names match. */
    private List<Path> live(PeerId peer, String name) {
        return RecordingDisk.filesIn(node(peer).disk().stateDirectory(GROUP)).stream()
                .filter(file -> file.getFileName().toString().matches(name))
                .toList();
    }

    @Test
    @Tag("slow")
    void aManifestThatIsDamagedBeforeItsCaptureIsNotStored() throws IOException {
        PeerId damaged = others(start(3, 1)).getFirst();
        write(damaged, "a");
        // The first byte is part of a checksum of random data, so it can have any value.
        try (var manifest =
                new RandomAccessFile(live(damaged, "MANIFEST-.*").getFirst().toFile(), "rw")) {
            int first = manifest.read();
            manifest.seek(0);
            manifest.write(~first);
        }

        CompletableFuture<?> taken = cluster.checkpoint(damaged);
        runUntil(taken::isDone);
        run(5_000);
        node(damaged).kill();
        cluster.restart(damaged);
        run(1);

        assertThat(cluster.halted()).isEmpty();
        assertThat(taken).isCompletedExceptionally();
        assertLines(damaged, "a");
    }

    @Test
    void aRepairWaitsForAnOpenView() throws IOException {
        prepare(3, 1);
        RecordingDisk disk = new RecordingDisk();
        disk.checkInterval = Duration.ofSeconds(1);
        cluster.storage((_, storage) -> new ForwardingStorage(storage) {
            @Override
            public StateDisk stateDisk() {
                return disk;
            }
        });
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId damaged = others(leader).getFirst();
        write(damaged, "a");
        checkpoint(damaged);
        for (Path file : stored(damaged)) {
            Files.write(file, new byte[1], StandardOpenOption.APPEND);
        }
        SimulatedNode node = node(damaged);
        var replica = cluster.replica(damaged).orElseThrow();
        CompletableFuture<String> read = node.call(() -> replica.read(TableView.class, ReadMode.LINEARIZABLE, view -> {
            node.host().await(new CompletableFuture<>(), Duration.ofSeconds(5).toNanos());
            return lines(view) + " " + replica.damage().isPresent();
        }));

        assertThat(cluster.await(read, SOON)).isEqualTo("a true");
        runUntil(() -> replica.damage().isEmpty());
        write(leader, "b");
        assertLines(damaged, "a b");
    }
}
