// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.ConsensusException.Overloaded;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.forwarding.ForwardingTransport;
import io.consenso.runtime.NodeOptions;
import io.consenso.spi.MemoryBudget;
import io.consenso.spi.MemoryBudget.Use;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.tests.runtime.fixture.HookedMachine;
import io.consenso.tests.runtime.fixture.ReplicaTest;
import java.io.IOException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the memory budget that the groups and clients of a node share, and the requests that free their places. */
class NodeBudgetTest extends ReplicaTest {
    private static final int ITEM_BYTES = 100_000;
    private static final Bytes ITEM = Bytes.wrap(new byte[ITEM_BYTES]);
    private static final Bytes SMALL = Bytes.ofUtf8("small");
    private static final NodeOptions LIMITS =
            NodeOptions.builder().memoryBytesMax(5_000_000).build();

    private final List<SimulatedCluster<HookedMachine>> groups = new ArrayList<>();
    private boolean clientsHaveRoom = true;

    /** Starts groups that all have the first node as their leader, and returns it. */
    private PeerId startGroups(int size, int count) {
        PeerId first = PeerId.of("n1");
        options.servesClients(true).preferredLeaders(List.of(first)).batchBytesMax(ITEM_BYTES);
        prepare(size, 1);
        groups.add(cluster);
        for (int i = 1; i < count; i++) {
            groups.add(cluster.furtherGroup("group" + i, engine(), this::machine));
        }
        groups.forEach(group -> group.options(options.build()).nodeOptions(LIMITS));
        cluster.transport((_, transport) -> new ForwardingTransport(transport) {
            @Override
            public boolean hasRoom(PeerId to, long frameBytes) {
                return clientsHaveRoom;
            }
        });
        cluster.start();
        for (SimulatedCluster<HookedMachine> group : groups) {
            runUntil(() -> group.leader().filter(first::equals).isPresent());
            group.await(group.propose(first, SMALL), SOON);
        }
        return first;
    }

    private MemoryBudget budget(PeerId peer) {
        return replica(peer).node().budget();
    }

    private List<CompletableFuture<Bytes>> many(int count, Supplier<CompletableFuture<Bytes>> request) {
        List<CompletableFuture<Bytes>> futures =
                Stream.generate(request).limit(count).toList();
        run(10);
        return futures;
    }

    private long refused(List<CompletableFuture<Bytes>> futures) {
        return futures.stream()
                .filter(future -> future.isCompletedExceptionally() && failureOf(future) instanceof Overloaded)
                .count();
    }

    /** A remote client in a process of its own. */
    private record Remote(SimulatedNode process, Client client) {
        CompletableFuture<Bytes> call(Function<Client, CompletableFuture<Bytes>> request) {
            return process.call(() -> request.apply(client));
        }
    }

    private Remote remote(String name) {
        SimulatedNode process = node(PeerId.of(name));
        process.start();
        run(1);
        List<Client> opened = new ArrayList<>();
        process.run(
                () -> opened.add(Client.open(process.transport(), GROUP, ClientOptions.defaults(), process.host())));
        Remote remote = new Remote(process, opened.getFirst());
        cluster.await(remote.call(client -> client.propose(SMALL)), SOON);
        return remote;
    }

    private void assertIdle(PeerId peer) {
        runUntil(() -> budget(peer).usedBytes()
                == budget(peer).usedBytes(Use.CACHE) + budget(peer).usedBytes(Use.STORED_REPLIES));
    }

    @Test
    void aBusyGroupIsRefusedAtOnceAndLeavesRoomForAnother() {
        PeerId leader = startGroups(1, 2);
        node(leader).disk().stall(Duration.ofSeconds(1));

        var commands = many(50, () -> cluster.propose(leader, ITEM));
        var other = groups.get(1).propose(leader, ITEM);

        assertThat(refused(commands)).isEqualTo(41);
        assertThat(failureOf(commands.get(49))).hasMessageContaining("memoryBytesMax");
        assertThat(cluster.await(other, SOON).toLong()).isEqualTo(2);
        assertThat(cluster.await(commands.get(8), SOON).toLong()).isEqualTo(10);
        assertIdle(leader);
    }

    @Test
    @Tag("slow")
    void commandsLongerThanTheBudgetPassAloneFromEverywhere() {
        options.commandBytesMax(6_000_000);
        PeerId leader = startGroups(3, 1);
        Bytes huge = Bytes.wrap(new byte[6_000_000]);

        cluster.await(cluster.propose(others(leader).getFirst(), huge), SOON);
        cluster.await(remote("remote").call(client -> client.propose(huge)), SOON);

        cluster.peers().forEach(this::assertIdle);
    }

    @Test
    void aSnapshotArrivesAlthoughEachChunkIsLongerThanItsShare() {
        options.trailingEntries(0).snapshotChunkBytes(8_000);
        prepare(3, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(64 << 10).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        propose(leader, "x".repeat(30_000));
        others(behind).forEach(this::checkpoint);

        restart(behind);

        assertAllAgree();
        assertThat(hooks(behind).restores).isEqualTo(1);
    }

    @Test
    void aReplicaDropsNoChunkThatItHasRequested() {
        options.trailingEntries(0);
        prepare(3, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(64 << 10).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        PeerId behind = others(leader).getFirst();
        cluster.crash(behind);
        propose(leader, "x".repeat(300_000));
        others(behind).forEach(this::checkpoint);
        restart(behind);
        assertAllAgree();
        assertThat(cluster.status(behind).framesDropped()).isZero();
    }

    @Test
    void theQueriesOfAClientDoNotDisplaceItsCommands() {
        options.servesClients(true);
        prepare(1, 1);
        cluster.nodeOptions(NodeOptions.builder().memoryBytesMax(64 << 10).build());
        PeerId leader = cluster.start().awaitLeader(SOON);
        Remote remote = remote("remote");
        var queries = many(30, () -> remote.call(client -> client.query(SMALL, ReadMode.atLeast(1_000))));
        assertThat(refused(queries)).isPositive();
        cluster.await(remote.call(client -> client.propose(SMALL)), Duration.ofMillis(100));
        assertThat(texts(leader)).hasSize(2);
    }

    @Test
    void theUnsyncedEntriesOfAllGroupsShareOneLimit() {
        PeerId leader = startGroups(1, 10);
        node(leader).disk().stall(Duration.ofSeconds(3));

        var commands = groups.stream().map(group -> group.propose(leader, ITEM)).toList();
        run(2_500);

        long unsynced = groups.stream()
                .mapToLong(group -> group.status(leader).unsyncedBytes())
                .sum();
        assertThat(unsynced).isBetween(4L * ITEM_BYTES, budget(leader).bytesMax(Use.UNSYNCED) + ITEM_BYTES);
        commands.forEach(command -> cluster.await(command, Duration.ofSeconds(1)));
        assertIdle(leader);
    }

    @Test
    void aLeaderThatWaitsForMemoryHandsOverIfItsDiskHangs() {
        PeerId leader = startGroups(3, 2);
        node(leader).disk().stall(Duration.ofMinutes(1));
        var _ = groups.get(1).propose(leader, Bytes.wrap(new byte[6 * ITEM_BYTES]));
        run(10);

        var waiting = cluster.propose(leader, ITEM);
        run(500);
        assertThat(cluster.status(leader).unsyncedBytes()).isZero();
        assertThat(waiting).isNotDone();

        run(4_000);
        assertThat(cluster.leader().orElseThrow()).isNotEqualTo(leader);
    }

    @Test
    void aFollowerForwardsNoMoreThanItsLeaderTakes() {
        PeerId leader = startGroups(3, 1);
        PeerId follower = others(leader).getFirst();
        propose(follower, "opens the session");
        var forwards = recordForwards(follower);
        Bytes command = Bytes.wrap(new byte[ITEM_BYTES / 2]);

        many(18, () -> cluster.propose(follower, command))
                .forEach(answer -> cluster.await(answer, Duration.ofMillis(90)));

        assertThat(forwards).hasSize(18);
    }

    @Test
    void remoteWritersWaitAndDisplaceNeitherAModestClientNorLocalCallers() {
        PeerId leader = startGroups(1, 1);
        List<Remote> writers =
                IntStream.range(0, 4).mapToObj(i -> remote("writer" + i)).toList();
        Remote modest = remote("modest");
        node(leader).disk().stall(Duration.ofMillis(500));

        List<CompletableFuture<Bytes>> commands = new ArrayList<>();
        writers.forEach(writer -> commands.addAll(many(6, () -> writer.call(client -> client.propose(ITEM)))));
        var small = modest.call(client -> client.propose(SMALL));
        var local = cluster.propose(leader, ITEM);

        assertThat(budget(leader).usedBytes(Use.CLIENT_REQUESTS))
                .isBetween(3L * ITEM_BYTES, budget(leader).bytesMax(Use.CLIENT_REQUESTS));
        cluster.await(small, Duration.ofMillis(500));
        cluster.await(local, Duration.ofMillis(100));
        commands.forEach(command -> cluster.await(command, SOON));
        assertIdle(leader);
    }

    @Test
    void remoteQueriesPastTheBudgetFailAtOnceAndTakeNoPlaceOfLocalOnes() {
        options.pendingMax(10, 64 << 20);
        PeerId leader = startGroups(1, 1);
        Remote remote = remote("remote");
        hooks(leader).query = _ -> node(leader).takes(Duration.ofMillis(100));

        var large = many(8, () -> remote.call(client -> client.query(ITEM)));
        var local = many(10, () -> ask(leader));

        assertThat(refused(large)).isEqualTo(5);
        local.forEach(query -> cluster.await(query, SOON));
        assertIdle(leader);
    }

    @Test
    void remoteQueriesForABlockedStateMachineStayBoundedAfterTheirDeadlines() {
        options.requestTimeout(Duration.ofMillis(200));
        PeerId leader = startGroups(1, 1);
        Remote remote = remote("remote");
        hooks(leader).apply = _ -> node(leader).takes(Duration.ofSeconds(15));
        var _ = send(leader, "blocks");

        for (int i = 0; i < 20; i++) {
            many(1, () -> remote.call(client -> client.query(ITEM, ReadMode.LOCAL)));
            run(300);
        }

        assertThat(cluster.status(leader).pending()).isLessThan(6);
        assertIdle(leader);
    }

    @Test
    void anAnswerWithoutRoomIsAskedForAgainOrRefused() {
        PeerId leader = startGroups(1, 1);
        hooks(leader).answer = _ -> ITEM;
        Remote remote = remote("remote");
        clientsHaveRoom = false;
        var repeated = remote.call(client -> client.query(SMALL));
        run(50);
        assertThat(repeated).isNotDone();
        clientsHaveRoom = true;
        assertThat(cluster.await(repeated, SOON)).isEqualTo(ITEM);

        clientsHaveRoom = false;
        budget(leader).open(Use.CLIENT_OUTPUT).acquire(budget(leader).bytesMax(Use.CLIENT_OUTPUT));
        assertThat(refused(many(1, () -> remote.call(client -> client.query(SMALL)))))
                .isEqualTo(1);
    }

    @Test
    void queriesWhoseAnswersFindNoRoomDoNotKeepTheStateMachineBusy() {
        PeerId leader = startGroups(1, 1);
        hooks(leader).answer = _ -> ITEM;
        Remote remote = remote("remote");
        clientsHaveRoom = false;
        budget(leader).open(Use.CLIENT_OUTPUT).acquire(budget(leader).bytesMax(Use.CLIENT_OUTPUT));
        int before = hooks(leader).queries;

        assertThat(refused(many(30, () -> remote.call(client -> client.query(SMALL)))))
                .isEqualTo(30);
        assertThat(hooks(leader).queries - before).isBetween(1, 2);

        hooks(leader).answer = _ -> SMALL;
        run(100);
        assertThat(cluster.await(remote.call(client -> client.query(SMALL)), SOON))
                .isEqualTo(SMALL);
    }

    @Test
    void aHaltedLeaderReturnsTheMemoryOfAllWaitingRequests() {
        PeerId leader = startGroups(1, 1);
        Remote remote = remote("remote");
        node(leader).disk().stall(Duration.ofMillis(200));
        many(5, () -> remote.call(client -> client.propose(ITEM)));
        many(5, () -> cluster.propose(leader, ITEM));
        many(5, () -> cluster.query(leader, ITEM, ReadMode.atLeast(1_000)));
        assertThat(budget(leader).usedBytes(Use.CLIENT_REQUESTS)).isGreaterThan(ITEM_BYTES);

        node(leader).disk().failNextSync(new IOException("broken"));
        runUntil(() -> cluster.isHalted(leader));
        run(100);

        assertThat(budget(leader).usedBytes()).isEqualTo(budget(leader).usedBytes(Use.STORED_REPLIES));
        node(leader).run(replica(leader)::close);
        assertThat(budget(leader).usedBytes()).isZero();
    }

    @Test
    void cancelledCommandsFreeTheirPlacesAndTheOthersKeepTheirOrder() {
        options.pendingMax(4, 1 << 20);
        PeerId leader = startGroups(1, 1);
        List<CompletableFuture<Bytes>> answers = new ArrayList<>();

        node(leader)
                .run(() -> replica(leader).batch(() -> {
                    for (String text : List.of("a", "cancelled", "b", "cancelled", "c", "d")) {
                        answers.add(replica(leader).propose(Bytes.ofUtf8(text)));
                        if (text.equals("cancelled")) {
                            answers.removeLast().cancel(true);
                        }
                    }
                }));

        assertThat(answers).map(answer -> cluster.await(answer, SOON).toLong()).containsExactly(2L, 3L, 4L, 5L);
        assertThat(texts(leader)).containsExactly("small", "a", "b", "c", "d");
        assertIdle(leader);
    }

    @Test
    void cancelledCommandsThatWereSentFreeTheirPlaces() {
        options.pendingMax(2, 1 << 20);
        PeerId leader = startGroups(1, 1);
        node(leader).disk().stall(Duration.ofSeconds(1));
        List<CompletableFuture<Bytes>> sent = new ArrayList<>();
        node(leader)
                .run(() -> Stream.of(SMALL, SMALL).map(replica(leader)::propose).forEach(sent::add));
        run(10);

        sent.forEach(future -> future.cancel(true));

        assertThat(propose(leader, "after")).isEqualTo(4);
    }

    @Test
    void cancelledQueriesFreeTheirPlacesWhereverTheyWait() {
        options.pendingMax(2, 1 << 20);
        PeerId leader = startGroups(3, 1);
        deafen(leader);

        node(leader).run(() -> {
            replica(leader).query(SMALL).cancel(true);
            replica(leader).query(SMALL, ReadMode.atLeast(1_000)).cancel(true);
        });
        run(200);

        assertThat(cluster.status(leader).pending()).isZero();
        assertThat(budget(leader).usedBytes(Use.LOCAL_REQUESTS)).isZero();
    }

    @Test
    void theLongestDurationsWork() {
        Duration forever = ChronoUnit.FOREVER.getDuration();
        options.requestTimeout(forever).sessionTtl(forever).sleepAfter(forever).snapshotEvery(100, 1 << 20, forever);
        PeerId leader = start(3);
        PeerId follower = others(leader).getFirst();
        propose(follower, "a");

        cluster.crash(leader);

        assertThat(propose(follower, "b")).isEqualTo(2);
        assertThat(cluster.await(ask(follower), SOON).toLong()).isEqualTo(2);
    }
}
