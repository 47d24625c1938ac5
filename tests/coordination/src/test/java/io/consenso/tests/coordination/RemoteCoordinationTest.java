// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.Command;
import io.consenso.ConsensusException;
import io.consenso.PeerId;
import io.consenso.StateMachine;
import io.consenso.client.Client;
import io.consenso.client.ClientOptions;
import io.consenso.client.StateDigest;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationMachine;
import io.consenso.coordination.service.CoordinationOptions;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.LeaderLatch;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.coordination.service.proto.ChangesQuery;
import io.consenso.coordination.service.proto.CoordinationQuery;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.testkit.simulation.LinkOptions;
import io.consenso.testkit.simulation.SimulatedCluster;
import io.consenso.testkit.simulation.SimulatedNode;
import io.consenso.testkit.simulation.Simulation;
import io.consenso.tests.runtime.fixture.Protocol;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the coordination service in processes that are not members. No member has a {@link Coordination} for long. */
class RemoteCoordinationTest {
    private static final Duration LIMIT = Duration.ofSeconds(20);
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final Duration SOON = Duration.ofMillis(100);
    private static final Bytes LARGE = Bytes.wrap(new byte[1 << 16]);

    private final Simulation simulation = new Simulation(1);
    private final List<String> written = new ArrayList<>();
    private SimulatedCluster<Wrapper> cluster;
    private boolean knowsNoQuery;
    private int queries;
    private long answeredBytes;

    /** Forwards only what a state machine must have. */
    private final class Wrapper implements StateMachine {
        private final CoordinationMachine machine = new CoordinationMachine();

        @Override
        public Bytes apply(Command command) {
            return machine.apply(command);
        }

        @Override
        public Bytes query(Bytes query) {
            Bytes answer = machine.query(knowsNoQuery ? Bytes.EMPTY : query);
            queries++;
            answeredBytes += answer.length();
            return answer;
        }

        @Override
        public Snapshot snapshot() {
            return machine.snapshot();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            machine.restore(in);
        }
    }

    private static final class Seen implements MapWatcher {
        private final List<String> values = new ArrayList<>();

        @Override
        public void onChange(MapChange change) {
            values.add(change.value()
                    .map(value -> value.length() > 100 ? change.key() : value.toUtf8())
                    .orElse("removed"));
        }

        @Override
        public void onMissedChanges() {
            values.add("missed");
        }
    }

    private final class Remote {
        private final SimulatedNode process;
        private final Client client;
        private final Coordination coordination;

        Remote(String name) {
            this(name, ClientOptions.defaults());
        }

        Remote(String name, ClientOptions options) {
            process = cluster.node(PeerId.of(name));
            process.start();
            simulation.run(Duration.ofMillis(1));
            client = await(process.call(() -> CompletableFuture.completedFuture(
                    Client.open(process.transport(), "default", options, process.host()))));
            coordination = await(process.call(() -> CompletableFuture.completedFuture(Coordination.on(
                    client, CoordinationOptions.of(process.peer()).withLease(LEASE), process.host()))));
            simulation.run(Duration.ofSeconds(1));
        }

        <T> CompletableFuture<T> call(Function<Coordination, CompletableFuture<T>> call) {
            return process.call(() -> call.apply(coordination));
        }

        <T> T get(Function<Coordination, CompletableFuture<T>> call) {
            return await(call(call));
        }

        void run(Consumer<Coordination> action) {
            process.run(() -> action.accept(coordination));
        }

        CompletableFuture<Grant> lock() {
            return call(open -> open.lock("lock").acquire(Duration.ofMinutes(5)));
        }

        Optional<Grant> tryLock() {
            return await(call(open -> open.lock("lock").tryAcquire(LIMIT)));
        }

        List<String> watch(String map, String prefix) {
            Seen seen = new Seen();
            run(open -> open.map(map).watchPrefix(prefix, seen));
            return seen.values;
        }

        List<String> listen(String latch) {
            List<String> leaders = new ArrayList<>();
            run(open -> open.leaderLatch(latch)
                    .listen(leader ->
                            leaders.add(leader.map(LeaderLatch.Leader::owner).orElse("none"))));
            return leaders;
        }

        CompletableFuture<Long> put() {
            String value = "value " + written.size();
            written.add(value);
            return call(open -> open.map("map").put("key", Bytes.ofUtf8(value)));
        }

        /** Writes several entries with several commands each. */
        void write() {
            for (int entry = 0; entry < 5; entry++) {
                IntStream.range(0, 4).mapToObj(_ -> put()).toList().forEach(RemoteCoordinationTest.this::await);
            }
            simulation.run(Duration.ofSeconds(1));
        }

        /** Writes this many values of 64 KiB, to this many keys. */
        void writeLarge(int values, int keys) {
            for (int i = 0; i < values; i++) {
                String key = "key " + i % keys;
                await(call(open -> open.map("large").put(key, LARGE)));
            }
        }
    }

    @AfterEach
    void close() {
        simulation.close();
    }

    private void start() {
        start(Protocol.RAFT, options -> options);
    }

    private void start(Protocol protocol, UnaryOperator<ReplicaOptions.Builder> options) {
        cluster = SimulatedCluster.ofEach(simulation, protocol.engine(Protocol.ELECTION_TIMEOUT), 3, _ -> new Wrapper())
                .options(options.apply(ReplicaOptions.builder().servesClients(true))
                        .build())
                .start();
        cluster.awaitLeader(LIMIT);
    }

    /** The replicas would refuse to start with such frames, but the entries of these tests fit. */
    private void startWithFramesOf(int bytes) {
        start();
        simulation.network().frameBytesMax(bytes);
    }

    private <T> T await(CompletableFuture<T> future) {
        return cluster.await(future, LIMIT);
    }

    /** Runs the action each millisecond, with the number of the turn. */
    private void repeat(int turns, IntConsumer action) {
        for (int turn = 0; turn < turns; turn++) {
            action.accept(turn);
            simulation.run(Duration.ofMillis(1));
        }
    }

    private void delayFrames(Duration delay) {
        simulation.network().options(LinkOptions.reliable().withDelay(delay, Duration.ofNanos(1_000)));
    }

    @Test
    void aStateThatIsLargerThanAFrameServesLocksAndNoValueIsSent() {
        startWithFramesOf(1 << 20);
        Remote early = new Remote("early");
        List<String> seen = early.watch("large", "other");
        new Remote("writer").writeLarge(40, 40);

        Grant held = await(new Remote("late").lock());

        assertThat(held.token()).isPositive();
        assertThat(seen).isEmpty();
        assertThat(answeredBytes).isLessThan(10_000);
    }

    @Test
    void aProcessReceivesNoLocksAndNoLatchesOfOthersWhenItStarts() {
        start();
        Remote owner = new Remote("owner");
        IntStream.range(0, 2_000)
                .mapToObj(i -> owner.call(open -> open.lock("lock " + i).acquire(LIMIT)))
                .toList()
                .forEach(this::await);
        owner.run(open -> IntStream.range(0, 500)
                .forEach(i -> open.leaderLatch("latch " + i).campaign()));
        simulation.run(Duration.ofSeconds(1));
        answeredBytes = 0;

        await(new Remote("late").lock());

        assertThat(answeredBytes).isLessThan(2_000);
    }

    @ParameterizedTest
    @EnumSource
    void aWatcherSeesEachChangeAlsoAfterAFailOver(Protocol protocol) {
        start(protocol, options -> options);
        List<String> seen = new Remote("watcher").watch("map", "key");
        Remote writer = new Remote("writer");
        List<String> own = writer.watch("map", "");

        writer.write();
        cluster.crash(cluster.awaitLeader(LIMIT));
        writer.write();
        simulation.run(Duration.ofSeconds(5));

        assertThat(seen).isEqualTo(written);
        assertThat(own).isEqualTo(written);
    }

    @Test
    void aCommandCompletesAtOnceAndAfterItsChangeHasArrived() {
        start();
        Remote remote = new Remote("remote");
        List<String> seen = remote.watch("map", "key");
        for (int i = 0; i < 5; i++) {
            cluster.await(remote.put(), Duration.ofMillis(200));
            // The watcher runs on another lane, so it may be a moment late. It must not need the network.
            simulation.network().isolate(remote.process.peer());
            simulation.run(Duration.ofMillis(20));
            assertThat(seen).isEqualTo(written);
            simulation.network().heal();
            simulation.run(Duration.ofSeconds(2));
        }
    }

    @Test
    void aWaiterLearnsOfItsGrantAsSoonAsTheHolderLearnsOfTheRelease() {
        start();
        Remote holder = new Remote("holder");
        Remote waiter = new Remote("waiter");
        delayFrames(Duration.ofMillis(10));
        Grant held = await(holder.lock());
        CompletableFuture<Grant> next = waiter.lock();
        simulation.run(Duration.ofMillis(300));

        // To the leader, to a follower and back, and to the waiter.
        var _ = holder.call(_ -> held.release());
        simulation.run(Duration.ofMillis(49));

        assertThat(next).isCompleted();
    }

    @Test
    void theLeaseOfADeadProcessExpires() {
        start();
        Remote dead = new Remote("dead");
        await(dead.lock());
        dead.run(open -> open.leaderLatch("latch").campaign());
        simulation.run(SOON);
        simulation.network().isolate(dead.process.peer());
        Remote late = new Remote("late");
        List<String> leaders = late.listen("latch");

        assertThat(late.tryLock()).isEmpty();
        simulation.run(LEASE);

        assertThat(leaders).endsWith("dead", "none");
        assertThat(late.tryLock()).isPresent();
    }

    @Test
    void aNewLatchLearnsTheLeaderInAnIdleGroupAndLeavesNoQueriesBehind() {
        start();
        Remote remote = new Remote("remote");
        Remote leader = new Remote("leader");
        leader.run(_ -> Coordination.on(
                        leader.client,
                        CoordinationOptions.of(leader.process.peer()).withLease(Duration.ofHours(1)),
                        leader.process.host())
                .leaderLatch("latch")
                .campaign());
        await(remote.put());
        simulation.run(Duration.ofSeconds(1));

        repeat(200, turn -> remote.listen("latch " + turn));
        List<String> leaders = remote.listen("latch");
        simulation.run(SOON);
        assertThat(leaders).containsExactly("leader");

        queries = 0;
        await(remote.put());
        simulation.run(SOON);
        assertThat(queries).as("three for the entry, and three for its seal").isEqualTo(6);
    }

    @Test
    void watchersThatComeAndGoFasterThanAQueryMissNothingAndDelayNoLock() {
        start();
        Remote remote = new Remote("remote");
        Remote writer = new Remote("writer");
        delayFrames(Duration.ofMillis(5));
        List<List<String>> seen = new ArrayList<>();
        CompletableFuture<Grant> grant = remote.lock();

        repeat(300, turn -> {
            seen.add(remote.watch("map " + turn, ""));
            remote.listen("latch " + turn);
            var _ = writer.call(open -> open.map("map " + turn).put("key", Bytes.ofUtf8("value")));
            var _ = writer.call(open -> open.map("unwatched").put("key", Bytes.EMPTY));
        });

        assertThat(grant).isCompleted();
        simulation.run(SOON);
        assertThat(seen).allSatisfy(values -> assertThat(values).containsExactly("value"));
    }

    @Test
    void keysThatShareHalfACharacterAreWatched() {
        start();
        Remote remote = new Remote("remote");
        List<String> grinning = remote.watch("map", "\uD83D\uDE00");
        remote.watch("map", "\uD83D\uDE01");
        await(remote.put());

        await(remote.call(open -> open.map("map").put("\uD83D\uDE00", Bytes.ofUtf8("value"))));
        simulation.run(SOON);

        assertThat(grinning).containsExactly("value");
    }

    @Test
    void aLatchWhoseNameHasHalfACharacterLearnsItsLeaderOnce() {
        start();
        Remote remote = new Remote("remote");
        remote.run(open -> open.leaderLatch("cut \uD83D").campaign());
        simulation.run(SOON);
        queries = 0;

        List<String> leaders = remote.listen("cut \uD83D");
        simulation.run(SOON);

        assertThat(queries).isZero();
        assertThat(leaders).containsExactly("remote");
    }

    @Test
    void aProcessThatWatchesManyMapsKeepsItsGrantAndSeesTheChanges() {
        startWithFramesOf(64 << 10);
        Remote remote = new Remote("remote");
        Grant held = await(remote.lock());
        IntStream.range(0, 2_000).forEach(i -> remote.watch("settings of tenant " + new UUID(i, i), ""));
        List<String> seen = remote.watch("map", "key");

        simulation.run(LEASE.multipliedBy(2));
        assertThat(held.lost()).isNotDone();
        remote.write();
        assertThat(seen).isEqualTo(written);
    }

    @Test
    void latchesWithLongNamesStopNoOtherRequest() {
        startWithFramesOf(64 << 10);
        Remote remote = new Remote("remote");
        await(remote.put());
        delayFrames(Duration.ofMillis(1));

        List<List<String>> leaders = new ArrayList<>();
        leaders.add(remote.listen("far too long ".repeat(10_000)));
        IntStream.range(0, 600).forEach(i -> leaders.add(remote.listen("x".repeat(256 - 3) + (100 + i))));
        simulation.run(SOON);

        assertThat(leaders).containsOnly(List.of("none"));
        assertThat(await(remote.lock()).token()).isPositive();
    }

    @Test
    void aNewWatcherGetsNoChangesThatWereSelectedForOthers() {
        start();
        Remote remote = new Remote("remote");
        Remote writer = new Remote("writer");
        Seen wide = new Seen();
        CompletableFuture<MapChange> first = new CompletableFuture<>();
        remote.run(open -> open.map("map").watchPrefix("a", new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                if (first.complete(change)) {
                    open.map("map").watchPrefix("", wide);
                }
            }

            @Override
            public void onMissedChanges() {}
        }));
        await(writer.put());
        simulation.run(SOON);
        List<String> keys = List.of("a1", "a2", "b3", "a4", "b5");
        Consumer<String> put = key -> writer.get(open -> open.map("map").put(key, Bytes.ofUtf8(key)));

        simulation.network().isolate(remote.process.peer());
        await(writer.call(open -> open.counter("answers the waiting query").add(1)));
        keys.subList(0, 4).forEach(put);
        simulation.network().heal();
        await(first);
        put.accept(keys.get(4));
        simulation.run(SOON);

        assertThat(wide.values).isNotEmpty();
        assertThat(keys).endsWith(wide.values.toArray(String[]::new));
    }

    @Test
    void aWatcherThatWasCutOffCatchesUpInSeveralFrames() {
        startWithFramesOf(1 << 20);
        Remote watcher = new Remote("watcher");
        List<String> seen = watcher.watch("large", "");
        simulation.network().isolate(watcher.process.peer());
        new Remote("writer").writeLarge(40, 40);

        simulation.network().heal();
        simulation.run(Duration.ofSeconds(5));

        assertThat(seen)
                .isEqualTo(IntStream.range(0, 40).mapToObj(i -> "key " + i).toList());
    }

    @Test
    void eventsThatFitIntoNoFrameAreReportedAsMissed() {
        startWithFramesOf(180 << 10);
        Remote watcher = new Remote("watcher");
        List<String> seen = watcher.watch("large", "");
        simulation.network().isolate(watcher.process.peer());
        new Remote("writer").writeLarge(5, 5);

        simulation.network().heal();
        simulation.run(Duration.ofSeconds(5));

        assertThat(seen).endsWith("missed");
        assertThat(await(watcher.lock()).token()).isPositive();
    }

    @Test
    void aProcessThatHasMissedEventsFindsItsGrantAndTheLeaderAndTellsItsWatcher() {
        start();
        Remote holder = new Remote("holder");
        Remote waiter = new Remote("waiter");
        Grant held = await(holder.lock());
        CompletableFuture<Grant> next = waiter.lock();
        List<String> seen = waiter.watch("map", "");
        List<String> leaders = waiter.listen("latch");
        simulation.run(SOON);

        simulation.network().isolate(waiter.process.peer());
        await(holder.call(_ -> held.release()));
        holder.run(open -> open.leaderLatch("latch").campaign());
        holder.writeLarge(270, 1);
        simulation.network().heal();

        assertThat(await(next).token()).isGreaterThan(held.token());
        simulation.run(SOON);
        assertThat(seen).containsExactly("missed");
        assertThat(leaders).containsExactly("none", "holder");
    }

    /** The stored reply says that the request is granted, and the state no longer contains it. */
    @Test
    void aGrantThatCameAndExpiredWhileEventsWereMissedIsRequestedAgain() {
        start();
        Remote other = new Remote("other");
        Remote remote = new Remote("remote");
        await(remote.put());
        delayFrames(Duration.ofMillis(10));
        CompletableFuture<Grant> grant = remote.lock();
        simulation.run(Duration.ofMillis(15));
        simulation.network().isolate(remote.process.peer());
        delayFrames(Duration.ofNanos(100_000));
        simulation.run(SOON);
        assertThat(other.tryLock()).isEmpty();
        simulation.run(LEASE.multipliedBy(2));
        other.writeLarge(270, 1);

        simulation.network().heal();

        assertThat(await(grant).token()).isPositive();
    }

    @Test
    void aListenerIsCalledAlsoIfTheLeaderOfItsLatchCannotBeLearned() {
        start();
        Remote remote = new Remote("remote");
        simulation.network().isolate(remote.process.peer());

        List<String> leaders = remote.listen("latch");
        simulation.run(LEASE);

        assertThat(leaders).containsExactly("none");
    }

    @Test
    void partiesThatArriveBeforeTheFirstStatePass() {
        start();
        Remote remote = new Remote("remote");
        CoordinationOptions options = CoordinationOptions.of(remote.process.peer());

        List<CompletableFuture<Long>> parties = IntStream.range(0, 2)
                .mapToObj(_ -> remote.call(_ -> Coordination.on(remote.client, options, remote.process.host())
                        .barrier("barrier", 2)
                        .await(LIMIT)))
                .toList();

        assertThat(await(parties.get(0))).isEqualTo(await(parties.get(1)));
    }

    @Test
    void aCallbackThatBlocksTheRemoteClientCostsNoGrant() {
        start();
        Remote remote = new Remote("worker");
        Grant held = await(remote.call(open -> open.lock("file").acquire(LIMIT)));
        remote.process.run(() -> {
            var _ = remote.client
                    .admin()
                    .status()
                    .thenRun(() -> remote.process.host().await(new CompletableFuture<>(), LIMIT.toNanos()));
        });
        simulation.run(SOON);
        var behind = remote.process.call(() -> remote.client.admin().status());
        simulation.run(LEASE.multipliedBy(2));
        assertThat(held.lost()).isNotDone();
        assertThat(behind).isNotDone();
    }

    @Test
    void repliesThatFillTheClientBehindACallbackCostNoGrant() {
        start();
        Remote remote = new Remote("worker", new ClientOptions(LIMIT, Duration.ofHours(1), 8, 1 << 20));
        Grant held = await(remote.lock());
        blockAfter(remote.process, 1, () -> remote.client.admin().status());
        for (int i = 0; i < 40; i++) {
            simulation.run(SOON);
            blockAfter(remote.process, 8, () -> remote.client.admin().status());
        }
        assertThat(held.lost()).isNotDone();
    }

    @Test
    @Tag("long")
    void callbacksThatBlockAllLanesOfTheClientCostNoGrant() {
        start();
        Remote remote = new Remote("worker", ClientOptions.defaults().withRequestTimeout(Duration.ofSeconds(1)));
        Grant held = await(remote.lock());
        blockAfter(remote.process, 300, () -> remote.client.admin().status());
        simulation.run(LEASE.multipliedBy(3));
        assertThat(held.lost()).isNotDone();
    }

    @Test
    @Tag("long")
    void callbacksThatBlockAllLanesOfTheReplicaCostNoGrant() {
        SimulatedCluster<CoordinationMachine> members = SimulatedCluster.ofEach(
                        simulation, Protocol.RAFT.engine(Protocol.ELECTION_TIMEOUT), 1, _ -> new CoordinationMachine())
                .start();
        PeerId only = members.awaitLeader(LIMIT);
        Replica replica = members.replica(only).orElseThrow();
        SimulatedNode process = members.node(only);
        CoordinationOptions options = CoordinationOptions.of(only).withLease(LEASE);
        Grant held = members.await(
                process.call(() -> Coordination.on(replica, members.machine(only), options, process.host())
                        .lock("lock")
                        .acquire(LIMIT)),
                LIMIT);
        blockAfter(process, 300, () -> replica.checkpoint());
        simulation.run(LEASE.multipliedBy(2));
        assertThat(held.lost()).isNotDone();
        assertThat(replica.health().problem().orElseThrow()).contains("256 callbacks");
    }

    /** The callbacks of requests that are refused at once do not block. */
    private static void blockAfter(SimulatedNode process, int count, Supplier<CompletableFuture<?>> call) {
        process.run(() -> IntStream.range(0, count).forEach(_ -> {
            var _ = call.get().thenRun(() -> process.host().await(new CompletableFuture<>(), LIMIT.toNanos()));
        }));
    }

    @Test
    void aProcessWhoseClientIsAlwaysFullKeepsItsGrant() {
        start();
        Remote remote = new Remote("remote", new ClientOptions(LIMIT, Duration.ofHours(1), 8, 1 << 20));
        delayFrames(Duration.ofMillis(5));
        Grant held = await(remote.lock());
        Runnable[] flood = new Runnable[1];
        flood[0] = () -> {
            var _ = remote.call(open -> open.counter("counter").add(1));
            simulation.after(Duration.ofNanos(100_000), flood[0]);
        };

        flood[0].run();
        simulation.run(LEASE.multipliedBy(2));

        assertThat(held.lost()).isNotDone();
    }

    @Test
    void aClientThatAsksForNoEventsIsToldToUpgrade() {
        CoordinationQuery query = CoordinationQuery.newBuilder()
                .setChanges(ChangesQuery.getDefaultInstance())
                .build();
        assertThatThrownBy(() -> new CoordinationMachine().query(Bytes.wrap(query.toByteArray())))
                .hasMessageContaining("upgrade it to 0.8");
    }

    @Test
    void aClientEndsIfAMemberSendsNoEvents() {
        start();
        knowsNoQuery = true;
        Remote remote = new Remote("remote");
        simulation.run(LEASE);
        assertThatThrownBy(() -> await(remote.lock())).hasStackTraceContaining("CoordinationMachine of 0.8 or newer");
    }

    @Test
    void keysAreListedAndCountedOrRefusedByAMemberThatCannot() {
        start();
        Remote remote = new Remote("remote");
        assertThat(remote.<Integer>get(open -> open.map("large").count())).isZero();
        assertThat(remote.<List<String>>get(open -> open.map("large").keys("", 2)))
                .isEmpty();
        new Remote("writer").writeLarge(3, 3);

        assertThat(remote.<Integer>get(open -> open.map("large").count("key"))).isEqualTo(3);
        assertThat(remote.<List<String>>get(open -> open.map("large").keysAfter("key", "key 0", 5)))
                .containsExactly("key 1", "key 2");

        knowsNoQuery = true;
        assertThatThrownBy(() -> remote.get(open -> open.map("large").count()))
                .isInstanceOf(ConsensusException.NotSupported.class)
                .hasMessageContaining("upgrade all members");
        assertThatThrownBy(() -> remote.get(open -> open.map("large").keys("", 1)))
                .isInstanceOf(ConsensusException.NotSupported.class);
    }

    @Test
    void aReplicaThatHasInstalledASnapshotHasTheSameRepliesAndState() {
        start(Protocol.RAFT, options -> options.trailingEntries(0));
        PeerId leader = cluster.awaitLeader(LIMIT);
        PeerId late = cluster.peers().stream()
                .filter(peer -> !peer.equals(leader))
                .findFirst()
                .orElseThrow();
        cluster.crash(late);
        Remote remote = new Remote("remote");
        await(remote.lock());
        remote.write();
        await(cluster.checkpoint(leader));
        cluster.restart(late);
        cluster.awaitConverged(LIMIT);
        remote.write();

        long index = await(remote.process.call(() -> remote.client.admin().check()));
        simulation.run(Duration.ofSeconds(3));
        List<StateDigest> digests = cluster.peers().stream()
                .map(peer ->
                        await(remote.process.call(() -> remote.client.admin().checked(peer, index))))
                .distinct()
                .toList();
        assertThat(digests)
                .singleElement()
                .satisfies(digest -> assertThat(digest.value()).isPresent());
        assertThat(cluster.peers())
                .allSatisfy(
                        peer -> assertThat(cluster.replica(peer).orElseThrow().divergences())
                                .isEmpty());
    }
}
