// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Addresses;
import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.CommandContext;
import io.consenso.ConsensusException.Rejected;
import io.consenso.GroupAdmin;
import io.consenso.GroupCalls;
import io.consenso.PeerId;
import io.consenso.Schema;
import io.consenso.StateMachine;
import io.consenso.TypedStateMachine;
import io.consenso.engine.EngineFactory;
import io.consenso.paxos.Paxos;
import io.consenso.raft.Raft;
import io.consenso.runtime.Node;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.spi.Host;
import io.consenso.storage.rocksdb.RocksOptions;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.state.RocksStateMachine;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TableIndex;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.storage.rocksdb.state.Tables;
import io.consenso.tests.fixtures.FreePorts;
import io.consenso.transport.netty.NettyTransport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.ColumnFamilyOptions;

/** Plants random texts on real nodes, erases them, and searches all files. */
@Tag("process")
final class EraseCommandTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static final List<String> PLACES =
            List.of("command", "key", "value", "index", "range", "stale", "blob", "timer", "alarm", "reply");

    /** These texts are in idempotency keys and events, which expire. */
    private static final List<String> EXPIRING = List.of("token", "answer", "refusal", "event");

    @TempDir
    Path work;

    private final Map<String, String> secrets = new TreeMap<>();
    private final Map<PeerId, InetSocketAddress> peers = new TreeMap<>();
    private final Map<String, Node> nodes = new TreeMap<>();
    private final Map<String, Replica> replicas = new TreeMap<>();
    private EngineFactory<?> engine = Raft.engine();
    private volatile long clockAheadMillis;
    private Supplier<StateMachine> machine = People::new;
    private final ReplicaOptions.Builder options = ReplicaOptions.builder();

    private static final class People extends RocksStateMachine<String, Bytes, String, Bytes> {
        /** A codec that can fail, so that snapshots keep examples of the commands of timers. */
        static final Codec<String> TEXT = Codec.of(
                text -> Bytes.ofUtf8(text).toArray(), bytes -> Bytes.wrap(bytes).toUtf8());

        static final Table<String, String> ROWS = Table.of("rows", Codec.UTF8, Codec.UTF8);
        static final Table<String, String> BLOBS = Table.of("blobs", Codec.UTF8, Codec.UTF8);
        static final Table<String, String> NAMED = Table.of("named", Codec.UTF8, Codec.UTF8);
        static final TableIndex<String, String, String> BY_NAME = NAMED.index("by-name", String.class, name -> name);

        People() {
            super(Schema.of(TEXT, Codec.UTF8), List.of(ROWS, BLOBS, NAMED), List.of(BY_NAME));
        }

        @Override
        protected void tuneTable(Table<?, ?> table, ColumnFamilyOptions options) {
            options.setEnableBlobFiles(table.name().equals("blobs"));
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, Bytes> context) {
            String[] words = command.split(" ", -1);
            switch (words[0]) {
                case "put" -> tables.put(ROWS, words[1], words[2]);
                case "delete" -> tables.delete(ROWS, words[1]);
                case "blob" -> tables.put(BLOBS, words[1], words[2]);
                case "name" -> tables.put(NAMED, words[1], words[2]);
                case "fill" -> IntStream.range(0, 12_000).forEach(row -> tables.put(NAMED, words[1] + row, words[2]));
                case "clear" -> tables.deleteRange(NAMED.all().from(words[1]).until(words[1] + "~"));
                case "schedule" -> context.schedule(words[1], context.timeMillis() + 3_600_000, "echo " + words[2]);
                case "cancel" -> context.cancel(words[1]);
                case "get" -> {
                    return tables.get(ROWS, words[1]).orElse("none");
                }
                default -> {}
            }
            return "done";
        }
    }

    /** A command is a verb and a text. Those that begin with {@code keyed} have the third word as their idempotency key. */
    private static final class Orders extends RocksStateMachine<String, Bytes, String, String> {
        static final Schema<String, Bytes, String, String> SCHEMA =
                Schema.of(Codec.UTF8, Codec.UTF8).withEvents(Codec.UTF8);

        Orders() {
            super(SCHEMA);
        }

        @Override
        protected Optional<String> idempotencyKey(String command, int version) {
            return command.startsWith("keyed") ? Optional.of(command.split(" ", -1)[2]) : Optional.empty();
        }

        @Override
        protected String apply(String command, Tables tables, CommandContext<String, String> context) {
            return run(command, context);
        }

        static String run(String command, CommandContext<String, String> context) {
            String[] words = command.split(" ", -1);
            if (words[0].equals("keyed-refusal")) {
                throw new Rejected(words[1]);
            } else if (words[0].equals("emit")) {
                context.emit(words[1]);
            }
            return words[1];
        }
    }

    private static final class OrdersInHeap extends TypedStateMachine<String, Bytes, String, String> {
        OrdersInHeap() {
            super(Orders.SCHEMA);
        }

        @Override
        protected String apply(String command, CommandContext<String, String> context) {
            return Orders.run(command, context);
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(1);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.skipNBytes(1);
        }
    }

    /** The host of all nodes, with a wall clock that a test can move ahead. */
    private final class JumpingClock implements Host {
        @Override
        public long nanoTime() {
            return Host.system().nanoTime();
        }

        @Override
        public long wallMillis() {
            return Host.system().wallMillis() + clockAheadMillis;
        }

        @Override
        public RandomGenerator random() {
            return Host.system().random();
        }

        @Override
        public Lane lane(String name) {
            return Host.system().lane(name);
        }
    }

    EraseCommandTest() {
        Stream.concat(PLACES.stream(), EXPIRING.stream())
                .forEach(
                        place -> secrets.put(place, UUID.randomUUID().toString().replace("-", "")));
    }

    /** Runs commands, in which {@code $place} stands for the text of that place. */
    private void run(GroupCalls group, String... commands) {
        for (String command : commands) {
            String filled = command;
            for (String place : secrets.keySet()) {
                filled = filled.replace("$" + place, secrets.get(place));
            }
            group.propose(Bytes.ofUtf8(filled)).join();
        }
    }

    private void plant(GroupCalls group) {
        run(group, "echo $command", "put $key x", "put v $value", "put kept yes", "put r $reply", "name n $index");
        run(group, "name a live", "name z live", "fill m$range $stale", "blob b $blob", "blob c live");
        run(group, "schedule $timer $alarm", "schedule other live");
    }

    private void delete(GroupCalls group) {
        run(group, "delete $key", "put v new", "name n new", "clear m$range", "blob b new", "cancel $timer");
        run(group, "get r", "echo $command");
    }

    /**
     * Returns the places whose texts a file contains, with that file. LZ4 needs no decoder here: it stores the first
     * occurrence in each block as it is, except for short matches by chance. So any third of a text counts.
     */
    private Map<String, Path> search(Path root) throws IOException {
        return search(root, "");
    }

    private Map<String, Path> search(Path root, String suffix) throws IOException {
        Map<String, Path> found = new TreeMap<>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                try {
                    boolean isSearched =
                            attributes.isRegularFile() && file.toString().endsWith(suffix);
                    String content = isSearched ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
                    secrets.forEach((place, text) -> {
                        if (IntStream.of(0, 10, 20).anyMatch(at -> content.contains(text.substring(at, at + 12)))) {
                            found.put(place, file);
                        }
                    });
                } catch (NoSuchFileException _) {
                    // The node is running.
                }
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFileFailed(Path file, IOException failure) throws IOException {
                return failure instanceof NoSuchFileException
                        ? FileVisitResult.CONTINUE
                        : super.visitFileFailed(file, failure);
            }
        });
        return found;
    }

    private Replica start(String id) throws IOException {
        PeerId self = PeerId.of(id);
        // A small journal, so that its files are used again and entries move to RocksDB.
        RocksOptions small = RocksOptions.builder().journalBytesMax(1 << 20).build();
        Node node = Node.start(
                NettyTransport.bind(self, peers),
                RocksStorage.at(work.resolve("data/" + id), small),
                new JumpingClock());
        nodes.put(id, node);
        Replica.Builder builder = node.replica("people")
                .engine(engine)
                .stateMachine(machine.get())
                .options(options.servesClients(true)
                        .requestTimeout(LONG)
                        .archive(work.resolve("archive").toString())
                        .build());
        if (id.compareTo("c") > 0) {
            builder.join();
        } else {
            builder.voters(Stream.of("a", "b", "c").map(PeerId::of).toList()).witnesses(List.of(PeerId.of("c")));
        }
        replicas.put(id, builder.start());
        return replicas.get(id);
    }

    /** Starts two voters with a state, and a witness. */
    private Replica startGroup() throws IOException {
        Files.createDirectories(work.resolve("archive"));
        for (String id : List.of("a", "b", "c", "d", "e")) {
            peers.put(PeerId.of(id), FreePorts.nextAddress());
        }
        start("b");
        start("c");
        return start("a");
    }

    private void addLearner(String id) throws Exception {
        Replica learner = start(id);
        GroupAdmin admin = replicas.get("a").admin();
        PeerId peer = PeerId.of(id);
        admin.changeMembership(admin.members().join().withLearner(peer, Addresses.format(peers.get(peer))))
                .join();
        learner.awaitReady(LONG);
        assertThat(get(learner, "kept")).isEqualTo("yes");
    }

    private static String get(GroupCalls group, String key) {
        return group.propose(Bytes.ofUtf8("get " + key)).join().toUtf8();
    }

    private String consenso(int expected, String... arguments) {
        StringWriter output = new StringWriter();
        PrintWriter writer = new PrintWriter(output, true);
        String at = Addresses.format(peers.get(PeerId.of("a")));
        int exitCode = Consenso.commandLine(Map.of("CONSENSO_AT", at, "CONSENSO_GROUP", "people"))
                .setOut(writer)
                .setErr(writer)
                .execute(arguments);
        assertThat(exitCode).as(output.toString()).isEqualTo(expected);
        return output.toString();
    }

    @AfterEach
    void stop() throws IOException {
        for (Node node : nodes.values()) {
            node.close();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noFileOfAnyMemberAndNoLaterBackupContainsDeletedData(boolean isRaft) throws Exception {
        engine = isRaft ? Raft.engine() : Paxos.engine();
        Replica a = startGroup();
        plant(a);
        addLearner("d");
        for (int i = 0; i < 150; i++) {
            run(a, "put filler" + i + " " + "x".repeat(8_000));
        }
        Stream.of("a", "b", "d").forEach(id -> replicas.get(id).checkpoint().join());
        // The journal has all texts as they are. The search must also find them in the files that are compressed.
        assertThat(search(work.resolve("data/a"), ".sst")).containsKeys("key", "value", "index", "range", "stale");
        assertThat(search(work.resolve("data/a"), ".blob")).containsKey("blob");
        consenso(0, "backup", work.resolve("earlier").toString());
        assertThat(search(work.resolve("earlier")))
                .containsKeys("key", "value", "index", "range", "stale", "blob", "timer", "alarm");
        delete(a);
        // The session of this replica keeps its last reply.
        assertThat(get(replicas.get("b"), "r")).isEqualTo(secrets.get("reply"));
        run(a, "delete r");
        a.checkpoint().join();
        assertThat(search(work.resolve("data/a")).keySet()).containsAll(PLACES);

        CompletableFuture<String> erased = CompletableFuture.supplyAsync(() -> consenso(0, "erase-deleted"));
        int written = 0;
        while (!erased.isDone()) {
            run(a, "put count " + ++written);
        }

        assertThat(erased.join()).startsWith("all members have erased");
        assertThat(search(work.resolve("data"))).isEmpty();
        consenso(0, "backup", work.resolve("data/backup").toString());
        addLearner("e");
        stop();
        assertThat(search(work.resolve("data"))).isEmpty();
        start("b");
        start("c");
        assertThat(get(start("a"), "count")).isEqualTo(Integer.toString(written));
    }

    @Test
    void noFileContainsAKeyThatHadExpiredBehindABacklog() throws Exception {
        machine = Orders::new;
        Replica a = startGroup();
        for (int round = 0; round < 20; round++) {
            String prefix = "keyed x " + round + "-";
            IntStream.range(0, 5_000)
                    .mapToObj(number -> a.propose(Bytes.ofUtf8(prefix + number)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        run(a, "keyed x $token", "keyed $answer reply");
        assertThatThrownBy(() -> run(a, "keyed-refusal $refusal rejection")).hasCauseInstanceOf(Rejected.class);
        a.checkpoint().join();
        assertThat(search(work.resolve("data/a"), ".sst")).containsKeys("token", "answer", "refusal");

        // The log time stands still, so all keys expire with the first entry after the jump.
        clockAheadMillis = Duration.ofDays(2).toMillis();

        assertErased();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noFileContainsAnEventThatHadExpiredBeforeLaterOnes(boolean isOnDisk) throws Exception {
        machine = isOnDisk ? Orders::new : OrdersInHeap::new;
        options.feedRetention(Duration.ofDays(32)).feedBytesMax(isOnDisk ? 1_000 : 1 << 20);
        Replica a = startGroup();
        IntStream.range(0, 200).forEach(_ -> run(a, "emit " + "x".repeat(500)));
        run(a, "emit $event");
        clockAheadMillis = Duration.ofHours(1).toMillis();
        run(a, "emit $value");
        IntStream.range(0, 20).forEach(_ -> run(a, "emit " + "y".repeat(100)));
        a.checkpoint().join();
        assertThat(search(work.resolve("data/a"), isOnDisk ? ".sst" : "")).containsKeys("event", "value");

        clockAheadMillis = Duration.ofDays(32).plusMinutes(30).toMillis();
        consenso(0, "erase-deleted");

        consenso(0, "backup", work.resolve("data/backup").toString());
        assertThat(search(work.resolve("data"))).containsOnlyKeys("value");
        assertThat(search(work.resolve("data/backup"))).containsOnlyKeys("value");
    }

    /** The seal of a command repeats a short reply, and comes in a later entry. */
    @Test
    void noFileContainsTheReplyOfTheLastCommand() throws Exception {
        machine = OrdersInHeap::new;
        Replica a = startGroup();
        run(a, "echo first");
        a.admin().eraseDeleted().join();

        run(a, "echo $answer");
        a.admin().eraseDeleted().join();

        assertThat(search(work.resolve("data"))).isEmpty();
    }

    private void assertErased() throws IOException {
        assertThat(consenso(0, "erase-deleted")).startsWith("all members have erased");
        consenso(0, "backup", work.resolve("data/backup").toString());
        assertThat(search(work.resolve("data"))).isEmpty();
    }

    @Test
    void anIdleGroupDoesNotWaitForTheViewOfAFinishedQuery() throws Exception {
        Replica a = startGroup();
        run(a, "put kept yes", "put v $value", "delete v");

        // An entry releases the view, and the seal of the last command may arrive during the first rounds.
        for (int round = 0; round < 4; round++) {
            assertThat(a.read(TableView.class, view -> view.get(People.ROWS, "kept"))
                            .join())
                    .contains("yes");
            assertThat(a.admin().eraseDeleted()).succeedsWithin(Duration.ofSeconds(30));
        }

        assertThat(search(work.resolve("data"))).isEmpty();
    }

    @Test
    void theArchiveLosesErasedDataWhenItsEarlierSnapshotsExpire() throws Exception {
        options.archiveRetention(Duration.ofSeconds(2));
        Path archive = work.resolve("archive");
        Replica a = startGroup();
        plant(a);
        checkpointUntil(a, () -> search(archive, "/0").containsKey("stale"));
        delete(a);
        run(a, "delete r");

        a.admin().eraseDeleted().join();

        checkpointUntil(a, () -> search(archive).isEmpty());
    }

    /** An archive copies and expires snapshots only while the group is active. */
    private void checkpointUntil(Replica a, Callable<Boolean> isDone) throws Exception {
        long deadline = System.nanoTime() + LONG.toNanos();
        while (!isDone.call()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            run(a, "put tick " + System.nanoTime());
            Stream.of("a", "b").forEach(id -> replicas.get(id).checkpoint().join());
        }
    }

    @Test
    void namesEachMemberThatDoesNotFinishAndCanBeRepeated() throws Exception {
        Replica a = startGroup();
        plant(a);
        a.checkpoint().join();
        delete(a);
        run(a, "delete r");
        addLearner("d");
        nodes.remove("d").close();
        assertThat(consenso(1, "erase-deleted", "--timeout=2")).contains("nothing is erased; member d: not reached");

        start("d").awaitReady(LONG);
        Path aside = Files.createDirectories(work.resolve("data/b/aside/log"));
        assertThat(consenso(3, "erase-deleted"))
                .contains("member b:", "moved aside")
                .doesNotContain("member a");
        Files.delete(aside);

        // An open view keeps the member in the middle of its erasure.
        CompletableFuture<Boolean> isOpen = new CompletableFuture<>();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        var _ = replicas.get("d").read(TableView.class, _ -> isOpen.complete(true) && release.join());
        isOpen.join();
        run(a, "put later yes");
        long before = a.status().snapshotIndex();
        CompletableFuture<Long> interrupted = a.admin().eraseDeleted();
        PartitionedNodes.until(() -> a.status().snapshotIndex() > before);
        assertThat(interrupted).isNotDone();
        nodes.remove("b").close();
        start("b").awaitReady(LONG);
        release.complete(true);
        assertThatThrownBy(interrupted::join).hasMessageContaining("member b:");

        a.admin().eraseDeleted().join();
        assertThat(search(work.resolve("data"))).isEmpty();
        assertThat(get(replicas.get("b"), "later")).isEqualTo("yes");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void erasesAllPartitions(boolean usesCommandLine) throws IOException {
        try (var cluster = new PartitionedNodes(work)) {
            cluster.machine = People::new;
            cluster.copies = 1;
            cluster.found("a", "b");
            for (int number : List.of(0, PartitionedNodes.COUNT - 1)) {
                GroupCalls partition = cluster.on("a").partition(number);
                plant(partition);
                delete(partition);
                run(partition, "delete r");
            }
            assertThat(search(work).keySet()).containsAll(PLACES);

            if (usesCommandLine) {
                assertThat(cluster.run(0, "erase-deleted @a --group=orders")).contains("all members have erased");
            } else {
                cluster.on("b").eraseDeleted().join();
            }

            assertThat(search(work)).isEmpty();
            assertThat(get(cluster.on("b").partition(0), "kept")).isEqualTo("yes");
        }
    }

    /** A node that is leaving still has its copies, but no longer reads from them. */
    @Test
    void aNodeWhosePartitionsMoveAwayNeedsNoCertificate() throws IOException {
        try (var cluster = new PartitionedNodes(work)) {
            cluster.copies = 1;
            cluster.interval = Duration.ofMillis(300);
            cluster.found("a");
            cluster.want("b");
            cluster.start("b");

            List<CompletableFuture<String>> outcomes = new ArrayList<>();
            PartitionedNodes.until(() -> {
                outcomes.add(cluster.on("a").eraseDeleted().handle((_, failure) -> String.valueOf(failure)));
                return cluster.on("b").placement().join().nodes().size() == 1 && outcomes.size() > 20;
            });

            assertThat(outcomes.stream().map(outcome -> outcome.getNow("running")))
                    .filteredOn(outcome -> outcome.contains("certificate"))
                    .isEmpty();
        }
    }
}
