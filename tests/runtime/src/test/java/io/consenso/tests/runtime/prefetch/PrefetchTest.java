// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.prefetch;

import static io.consenso.tests.runtime.prefetch.Catalog.ARTICLES;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.Codec;
import io.consenso.Command;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.StateMachine;
import io.consenso.forwarding.ForwardingState;
import io.consenso.runtime.Replica;
import io.consenso.runtime.internal.core.AuditingHost;
import io.consenso.spi.Host;
import io.consenso.storage.rocksdb.NativeLibrary;
import io.consenso.storage.rocksdb.state.Table;
import io.consenso.storage.rocksdb.state.TablePrefetcher;
import io.consenso.storage.rocksdb.state.TableView;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.tests.runtime.fixture.ClusterTest;
import io.consenso.tests.runtime.fixture.Warnings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDB;

/** Tests prefetching in the simulator. RocksDB is real, and counts the blocks that each command reads from its files. */
@Tag("process")
class PrefetchTest extends ClusterTest<StateMachine> {
    private static final int ARTICLE_COUNT = 1_024;

    /** Only gives access to the counters that RocksDB keeps for each thread. */
    private static RocksDB counters;

    private final Map<PeerId, BiConsumer<String, TablePrefetcher>> hints = new HashMap<>();
    private final Map<PeerId, AtomicInteger> openLanes = new HashMap<>();

    /** For each member, whether each command has had to read a block. */
    private final Map<PeerId, List<Boolean>> misses = new HashMap<>();

    private boolean isSlow = true;
    private boolean offersCodec = true;

    @BeforeAll
    static void openCounters(@TempDir Path directory) throws Exception {
        NativeLibrary.require(directory);
        counters = RocksDB.open(directory.toString());
    }

    @AfterAll
    static void closeCounters() {
        counters.close();
    }

    private final class AuditedHost extends SlowHost implements AuditingHost {
        AuditedHost(PeerId peer, Host host) {
            super(host, () -> isSlow, openLanes.computeIfAbsent(peer, _ -> new AtomicInteger()));
        }
    }

    @Override
    public StateMachine machine(PeerId peer) {
        var catalog = new Catalog();
        catalog.hint =
                (command, rows) -> hints.getOrDefault(peer, Catalog::nameRows).accept(command, rows);
        return new ForwardingState(catalog) {
            @Override
            public Bytes apply(Command command) {
                long before = counters.getPerfContext().getBlockReadCount();
                try {
                    return super.apply(command);
                } finally {
                    misses(peer).add(counters.getPerfContext().getBlockReadCount() > before);
                    // Only now do other lanes run.
                    node(peer).takes(Duration.ofMillis(1));
                }
            }

            @Override
            public Optional<Codec<?>> admissionCodec() {
                return offersCodec ? catalog.admissionCodec() : super.admissionCodec();
            }
        };
    }

    @Override
    public void forget() {}

    @Override
    public void prepare(int size, long seed) {
        super.prepare(size, seed);
        cluster.host((node, host) -> new AuditedHost(node.peer(), host));
    }

    private List<Boolean> misses(PeerId peer) {
        return misses.computeIfAbsent(peer, _ -> new ArrayList<>());
    }

    /** Sends a command for every so many articles, all at once, and waits until each member has applied them. */
    private void sendAll(int step, LongFunction<String> command) {
        PeerId leader = cluster.awaitLeader(SOON);
        LongStream.iterate(0, id -> id < ARTICLE_COUNT, id -> id + step)
                .mapToObj(id -> send(leader, command.apply(id)))
                .toList()
                .forEach(reply -> cluster.await(reply, SOON));
        run(3_000);
    }

    /** Leaves all rows in files, and none in a cache. */
    private void emptyCaches() {
        cluster.peers().forEach(this::checkpoint);
        cluster.peers().forEach(peer -> node(peer).kill());
        cluster.peers().forEach(cluster::restart);
        cluster.awaitLeader(SOON);
        run(1_000);
        misses.clear();
    }

    private void startWithArticles(int size) {
        start(size, 1);
        sendAll(1, id -> "add " + id);
        emptyCaches();
    }

    /** A burst begins with misses, because the apply lane never waits for the reads that it has just asked for. */
    private void assertFewMisses(PeerId peer, int commands) {
        assertThat(misses(peer)).hasSize(commands);
        assertThat(misses(peer)).filteredOn(miss -> miss).hasSizeLessThanOrEqualTo(commands / 16);
    }

    private void assertManyMisses(PeerId peer) {
        assertThat(misses(peer))
                .filteredOn(miss -> miss)
                .hasSizeGreaterThan(misses(peer).size() / 3);
    }

    @ParameterizedTest
    @ValueSource(strings = {"get", "follow", "code", "first", "shelf", "range"})
    void eachMemberWithAHintFindsItsRowsInTheCache(String verb) {
        startWithArticles(3);
        PeerId without = others(cluster.awaitLeader(SOON)).getFirst();
        hints.put(without, (_, _) -> {});

        sendAll(9, id -> verb + " " + id);

        others(without).forEach(peer -> assertFewMisses(peer, 114));
        assertManyMisses(without);
    }

    @Test
    void aScanInAHintReadsTheSameBatchesAsTheCommand() {
        startWithArticles(1);

        sendAll(48, id -> "page " + id);

        assertFewMisses(cluster.peers().getFirst(), 22);
    }

    @Test
    void largeCommandsArePrefetchedAsFarAheadAsSmallOnes() {
        PeerId only = start(1, 1);
        List<Integer> distances = new ArrayList<>();
        hints.put(
                only,
                (command, _) -> distances.add(Integer.parseInt(command.split(" ", -1)[1])
                        - misses(only).size()));

        sendAll(1, id -> "nothing " + id + (id < 200 ? " key" + id + " " + "x".repeat(32 << 10) : ""));

        assertThat(distances.subList(0, 100)).anyMatch(distance -> distance > 20);
    }

    @Test
    void wideHintsAreBoundedToo() {
        PeerId only = start(1, 1);
        sendAll(ARTICLE_COUNT, _ -> "add 0");
        List<Integer> distances = new ArrayList<>();
        hints.put(only, (command, rows) -> {
            distances.add(
                    Integer.parseInt(command.split(" ", -1)[1]) - misses(only).size());
            LongStream.range(0, 500).forEach(id -> rows.get(ARTICLES, id));
        });

        sendAll(1, id -> "nothing " + id);

        // The width of the hints is unknown at the beginning.
        assertThat(distances).hasSizeGreaterThan(1_000).allMatch(distance -> distance <= 200);
        assertThat(distances.subList(500, 1_000)).allMatch(distance -> distance <= 8);
    }

    /** Starts a node with further groups, and sends each of those commands whose hints get to {@code hang}. */
    private List<SimulatedCluster<StateMachine>> startHangingGroups(int count, Consumer<TablePrefetcher> hang) {
        prepare(1, 1);
        PeerId only = cluster.peers().getFirst();
        List<SimulatedCluster<StateMachine>> groups = IntStream.range(0, count)
                .mapToObj(number -> cluster.furtherGroup("group-" + number, engine(), this::machine))
                .toList();
        hints.put(only, (_, _) -> {});
        cluster.start();
        for (SimulatedCluster<StateMachine> group : groups) {
            group.awaitLeader(SOON);
            cluster.await(group.propose(only, Bytes.ofUtf8("add 0")), SOON);
            cluster.await(group.checkpoint(only), SOON);
        }
        hints.put(only, (_, rows) -> hang.accept(rows));
        List<CompletableFuture<Bytes>> replies = groups.stream()
                .flatMap(group -> IntStream.range(0, 100).mapToObj(_ -> group.propose(only, Bytes.ofUtf8("get 0"))))
                .toList();
        run(1_000);
        assertThat(replies).allMatch(reply -> reply.isDone() && !reply.isCompletedExceptionally());
        hints.remove(only);
        return groups;
    }

    private void hangForAMinute() {
        node(cluster.peers().getFirst()).takes(Duration.ofMinutes(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aHangingHintTakesOneThreadAndLeavesTheOtherGroupsAlone(boolean hangsAfterARead) {
        var hanging = new AtomicInteger();
        Runnable hang = () -> {
            hanging.incrementAndGet();
            hangForAMinute();
        };
        startHangingGroups(3, hangsAfterARead ? rows -> rows.get(ARTICLES, 0L, _ -> hang.run()) : _ -> hang.run());
        PeerId only = cluster.peers().getFirst();
        sendAll(ARTICLE_COUNT, _ -> "add 0");
        checkpoint(only);
        var rowsRead = new AtomicInteger();
        hints.put(only, (_, rows) -> rows.get(ARTICLES, 0L, _ -> rowsRead.incrementAndGet()));

        sendAll(8, _ -> "get 0");

        assertThat(rowsRead).hasValueGreaterThan(100);
        assertThat(hanging).hasValue(3);
        isSlow = false;
        run(61_000);
        assertThat(openLanes.get(only)).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aHangingHintIsReportedUntilItReturns(boolean staysSlow) {
        SimulatedCluster<StateMachine> hanging =
                startHangingGroups(1, _ -> hangForAMinute()).getFirst();
        try (var warnings = new Warnings()) {
            PeerId only = cluster.peers().getFirst();
            Replica replica = hanging.replica(only).orElseThrow();
            isSlow = staysSlow;
            assertThat(replica.advice()).isEmpty();

            run(30_000);

            assertThat(warnings.take()).singleElement().asString().contains("group-0/", "prefetch()", "not returned");
            assertThat(replica.advice()).get().asString().contains("prefetch()", "not returned");
            assertThat(replica(only).advice()).isEmpty();

            run(31_000);

            assertThat(replica.advice()).isEmpty();
        }
    }

    @Test
    void aReplicaClosesWhileItsHintHangs() {
        SimulatedCluster<StateMachine> hanging =
                startHangingGroups(1, _ -> hangForAMinute()).getFirst();
        PeerId only = cluster.peers().getFirst();

        CompletableFuture<Boolean> closed = hanging.call(only, replica -> {
            replica.close();
            return CompletableFuture.completedFuture(true);
        });

        assertThat(cluster.await(closed, Duration.ofSeconds(10))).isTrue();
        run(61_000);
        assertThat(openLanes.get(only)).hasValue(0);
    }

    @Test
    void aHintStartsNoLaneOnItsOwnStackWhichMayOverflow() {
        PeerId only = start(1, 1);
        List<Integer> startedLanes = new ArrayList<>();
        hints.put(only, (_, rows) -> {
            int before = openLanes.get(only).get();
            LongStream.range(0, 100).forEach(id -> rows.get(ARTICLES, id));
            startedLanes.add(openLanes.get(only).get() - before);
        });

        sendAll(8, id -> "nothing " + id);

        assertThat(startedLanes).isNotEmpty().containsOnly(0);
    }

    @Test
    void aFunctionAlsoGetsALargeRow() {
        PeerId only = start(1, 1);
        sendAll(ARTICLE_COUNT, _ -> "large 0");
        checkpoint(only);
        List<String> found = new ArrayList<>();
        hints.put(only, (_, rows) -> rows.get(ARTICLES, 0L, found::add));

        sendAll(8, _ -> "get 0");

        assertThat(found).isNotEmpty().allMatch(article -> article.length() == 100_000);
    }

    @Test
    void theReadsBeginBeforeTheCommit() {
        startWithArticles(3);
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.await(send(leader, "nothing 0"), SOON);
        delayMessages(20, 0);

        cluster.await(send(leader, "follow 100"), SOON);

        assertThat(misses(leader)).containsExactly(false, false);
    }

    @Test
    void aReplayAndACatchUpPrefetch() {
        startWithArticles(3);
        List<PeerId> followers = others(cluster.awaitLeader(SOON));
        node(followers.get(0)).kill();
        sendAll(4, id -> "follow " + id);
        node(followers.get(1)).kill();
        misses.clear();

        followers.forEach(cluster::restart);
        run(5_000);

        followers.forEach(peer -> assertFewMisses(peer, ARTICLE_COUNT / 4));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void idempotencyKeysNeedNoHint(boolean prefetches) {
        PeerId only = start(1, 1);
        sendAll(1, id -> "nothing 0 key" + id);
        hints.put(only, (_, _) -> {});
        isSlow = prefetches;
        emptyCaches();

        sendAll(16, id -> "nothing 0 key" + id);

        if (prefetches) {
            assertFewMisses(only, ARTICLE_COUNT / 16);
        } else {
            assertManyMisses(only);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"remind", "lease"})
    void theCommandsOfDueTimersArePrefetched(String verb) {
        startWithArticles(3);
        sendAll(2, id -> verb + " " + id);
        emptyCaches();
        PeerId without = cluster.peers().getFirst();
        hints.put(without, (_, _) -> {});

        run(Duration.ofMinutes(5).toMillis());

        others(without).forEach(peer -> assertFewMisses(peer, ARTICLE_COUNT / 2));
        assertManyMisses(without);
    }

    @Test
    void aHintCanNameATimer() {
        start(3, 1);
        sendAll(1, id -> "remind " + id);
        emptyCaches();
        PeerId without = cluster.peers().getFirst();
        hints.put(without, (_, _) -> {});

        sendAll(8, id -> "cancel " + id);

        others(without).forEach(peer -> assertFewMisses(peer, ARTICLE_COUNT / 8));
        assertManyMisses(without);
    }

    private void misbehave(PeerId peer, Random random, TablePrefetcher rows) {
        switch (random.nextInt(7)) {
            case 0 -> throw new IllegalStateException("a bug");
            case 1 -> throw new OutOfMemoryError("a large bug");
            case 2 -> rows.get(Table.of("undeclared", Long.class, Codec.LONG), 1L);
            case 3 -> node(peer).takes(Duration.ofSeconds(random.nextInt(3)));
            case 4 ->
                rows.scan(
                        ARTICLES.all().descending(),
                        random.nextInt(),
                        _ -> Thread.currentThread().interrupt());
            case 5 -> rows.get(ARTICLES, 1L, article -> Long.parseLong(article));
            default -> readForEver(rows, () -> {});
        }
    }

    private static void readForEver(TablePrefetcher rows, Runnable onRead) {
        rows.get(ARTICLES, 0L, _ -> {
            onRead.run();
            readForEver(rows, onRead);
        });
    }

    @Test
    void noHintARightOneAndAHostileOneGiveEqualDigests() {
        startWithArticles(3);
        List<PeerId> peers = cluster.peers();
        var random = new Random(1);
        var calls = new AtomicInteger();
        hints.put(peers.get(0), (_, _) -> {});
        hints.put(peers.get(1), (_, rows) -> {
            calls.incrementAndGet();
            misbehave(peers.get(1), random, rows);
        });
        List<String> verbs = List.of("add", "get", "follow", "code", "shelf", "remind", "lease", "cancel", "keyless");

        try (var warnings = new Warnings()) {
            for (int round = 0; round < 15; round++) {
                for (int count = 0; count < 30; count++) {
                    String key = random.nextBoolean() ? "" : " key" + random.nextInt(200);
                    String verb = verbs.get(random.nextInt(verbs.size()));
                    var _ = send(peers.get(count % 3), verb + " " + random.nextInt(2 * ARTICLE_COUNT) + key);
                }
                run(30_000);
            }
            run(Duration.ofMinutes(3).toMillis());
            assertThat(warnings.take()).singleElement().asString().contains(peers.get(1) + ": ", "prefetch() threw");
        }

        assertThat(calls).hasValueGreaterThan(200);
        assertThat(cluster.halted()).isEmpty();
        assertThat(peers)
                .allSatisfy(peer -> assertThat(replica(peer).divergences()).isEmpty());
        assertThat(peers.stream().map(this::rowsOf).distinct()).hasSize(1);
    }

    private Replica replica(PeerId peer) {
        return cluster.replica(peer).orElseThrow();
    }

    private Bytes rowsOf(PeerId peer) {
        return cluster.await(
                node(peer).call(() -> replica(peer).read(TableView.class, ReadMode.LINEARIZABLE, Catalog::rowsOf)),
                SOON);
    }

    @Test
    void aChainOfReadsEndsAlthoughItsCommandIsNeverCommitted() {
        startWithArticles(3);
        PeerId leader = cluster.awaitLeader(SOON);
        cluster.await(send(leader, "nothing 0"), SOON);
        var reads = new AtomicInteger();
        hints.put(leader, (_, rows) -> readForEver(rows, reads::incrementAndGet));
        deafen(leader);

        var _ = send(leader, "get 1");
        run(500);

        assertThat(reads).hasValueBetween(1_000, 4_096);
    }

    @Test
    void aLongLogIsReadOnlyABoundedDistanceAhead() {
        PeerId only = start(1, 1);
        List<Integer> distances = new ArrayList<>();
        hints.put(
                only,
                (command, _) -> distances.add(Integer.parseInt(command.split(" ", -1)[1])
                        - misses(only).size()));

        IntStream.range(0, 3_000)
                .mapToObj(number -> send(only, "nothing " + number))
                .toList()
                .forEach(reply -> cluster.await(reply, SOON));

        assertThat(distances)
                .hasSizeGreaterThan(2_900)
                .allMatch(distance -> distance <= 2_048)
                .anyMatch(distance -> distance > 200);
    }

    @Test
    void nothingIsPrefetchedWhileReadsAreFast() {
        isSlow = false;
        PeerId only = start(1, 1);
        List<String> named = new ArrayList<>();
        hints.put(only, (command, _) -> named.add(command));
        sendAll(8, id -> "add " + id);
        assertThat(named).isEmpty();

        isSlow = true;
        sendAll(8, id -> "get " + id);
        assertThat(named).hasSizeGreaterThan(100);

        isSlow = false;
        run(1_000);
        named.clear();
        sendAll(8, id -> "get " + id);
        assertThat(named).isEmpty();
        assertThat(openLanes.get(only)).hasValue(0);
    }

    @Test
    void aWrapperThatMayChangeThePayloadsKeepsThemFromTheHint() {
        offersCodec = false;
        PeerId only = start(1, 1);
        List<String> named = new ArrayList<>();
        hints.put(only, (command, _) -> named.add(command));

        sendAll(8, id -> "add " + id);

        assertThat(named).isEmpty();
    }
}
