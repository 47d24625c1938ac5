// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.coordination;

import static io.consenso.tests.coordination.ClientGroup.LEASE;
import static io.consenso.tests.coordination.ClientGroup.REQUEST_TIMEOUT;
import static io.consenso.tests.coordination.ClientGroup.SOON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.coordination.election.Leadership;
import io.consenso.coordination.election.ReplicatedElection;
import io.consenso.coordination.mutex.MutexException;
import io.consenso.coordination.mutex.MutexGrant;
import io.consenso.coordination.mutex.ReplicatedMutex;
import io.consenso.coordination.service.Coordination;
import io.consenso.coordination.service.CoordinationException;
import io.consenso.coordination.service.Grant;
import io.consenso.coordination.service.MapChange;
import io.consenso.coordination.service.MapWatcher;
import io.consenso.tests.runtime.fixture.Protocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the coordination clients of three processes with both engines. */
class CoordinationTest {
    private static final PeerId A = PeerId.of("n1");
    private static final PeerId B = PeerId.of("n2");
    private static final PeerId C = PeerId.of("n3");

    @ParameterizedTest
    @EnumSource
    void aLockGoesFromOneToTheNextInOrder(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            Grant first = group.await(group.at(A, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            CompletableFuture<Grant> second =
                    group.at(B, client -> client.lock("x").acquire(REQUEST_TIMEOUT));
            group.simulation.run(SOON);
            CompletableFuture<Grant> third =
                    group.at(C, client -> client.lock("x").acquire(REQUEST_TIMEOUT));
            group.simulation.run(LEASE.multipliedBy(3));
            assertThat(first.isHeld()).isTrue();
            assertThat(second).isNotDone();
            assertThat(group.done(group.at(C, client -> client.lock("x").tryAcquire(SOON))))
                    .isCompletedWithValueMatching(Optional::isEmpty);
            group.await(group.cluster.node(A).call(first::release));
            assertThat(first.isHeld()).isFalse();
            assertThat(group.await(second).token()).isGreaterThan(first.token());
            assertThat(third).isNotDone();
            group.await(group.cluster.node(B).call(() -> second.join().release()));
            assertThat(group.await(third).token()).isGreaterThan(second.join().token());
        }
    }

    @Test
    void aCallbackOfAClosedClientMayWaitForACounter() {
        try (ClientGroup group = new ClientGroup(Protocol.RAFT)) {
            group.await(group.at(A, Coordination::closeAsync));
            group.simulation.run(SOON);
            CompletableFuture<Long> second = group.at(
                    A,
                    client -> client.counter("c").add(1).thenApply(first -> {
                        CompletableFuture<Long> inner = client.counter("c").add(1);
                        group.cluster.node(A).host().await(inner, REQUEST_TIMEOUT.toNanos());
                        return inner.getNow(first);
                    }));
            group.simulation.run(SOON);
            assertThat(second).isCompletedWithValue(2L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aCancelledRequestIsSkipped(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            Grant first = group.await(group.at(A, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            CompletableFuture<Grant> impatient =
                    group.at(B, client -> client.lock("x").acquire(SOON));
            assertThatThrownBy(() -> group.await(impatient)).isInstanceOf(CoordinationException.DeadlinePassed.class);
            CompletableFuture<Grant> third =
                    group.at(C, client -> client.lock("x").acquire(REQUEST_TIMEOUT));
            group.await(group.cluster.node(A).call(first::release));
            assertThat(group.await(third).isHeld()).isTrue();
        }
    }

    @ParameterizedTest
    @EnumSource
    void whoIsCutOffStopsBeforeTheNextIsGrantedIt(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            PeerId holder = group.leader();
            PeerId next = group.followers().getFirst();
            Grant held = group.await(group.at(holder, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            CompletableFuture<Grant> waits =
                    group.at(next, client -> client.lock("x").acquire(REQUEST_TIMEOUT));
            group.simulation.run(SOON);
            long[] lostAt = new long[1];
            CompletableFuture<Void> _ = held.lost().thenRun(() -> lostAt[0] = group.simulation.now());
            group.simulation.network().isolate(holder);
            Grant granted = group.await(waits);
            assertThat(lostAt[0]).isPositive().isLessThan(group.simulation.now());
            assertThat(held.isHeld()).isFalse();
            assertThat(granted.token()).isGreaterThan(held.token());
        }
    }

    @ParameterizedTest
    @EnumSource
    void theLockOfACrashedProcessIsGivenOnWhateverTheWallClocksSay(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            PeerId holder = group.followers().get(0);
            PeerId next = group.followers().get(1);
            Grant held = group.await(group.at(holder, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            group.cluster.nodes().forEach(node -> node.clock().stepWall(Duration.ofHours(-2)));
            group.cluster.node(holder).kill();
            Grant granted =
                    group.await(group.at(next, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            assertThat(granted.token()).isGreaterThan(held.token());
        }
    }

    /** A process checks its lock, is paused, and then uses an old result. Only the resource can detect this. */
    @ParameterizedTest
    @EnumSource
    void aProcessThatStandsStillAfterItLookedIsRefusedByTheResource(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            PeerId holder = group.followers().get(0);
            PeerId next = group.followers().get(1);
            long[] highest = new long[1];
            Grant old = group.await(group.at(holder, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            boolean hasLooked = old.isHeld();
            group.cluster.node(holder).pause(LEASE.multipliedBy(4));
            Grant current =
                    group.await(group.at(next, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            assertThat(current.isHeld()).isTrue();
            assertThat(accepts(highest, current.token())).isTrue();
            // Two processes now believe that they hold the lock.
            assertThat(hasLooked).isTrue();
            assertThat(accepts(highest, old.token())).isFalse();
            assertThat(accepts(highest, current.token())).isTrue();
        }
    }

    private static boolean accepts(long[] highest, long token) {
        highest[0] = Math.max(highest[0], token);
        return token == highest[0];
    }

    @ParameterizedTest
    @EnumSource
    void aClosedDoorGivesEverythingBackAtOnce(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            Grant held = group.await(group.at(A, client -> client.lock("x").acquire(REQUEST_TIMEOUT)));
            CompletableFuture<Grant> waits =
                    group.at(A, client -> client.lock("x").acquire(REQUEST_TIMEOUT));
            CompletableFuture<Grant> next =
                    group.at(B, client -> client.lock("x").acquire(SOON));
            group.simulation.run(Duration.ofMillis(100));
            group.await(group.at(A, client -> client.closeAsync()));
            assertThat(held.isHeld()).isFalse();
            assertThatThrownBy(() -> group.await(waits)).isInstanceOf(CoordinationException.Closed.class);
            assertThat(group.await(next).isHeld()).isTrue();
            assertThatThrownBy(() ->
                            group.await(group.at(A, client -> client.lock("y").acquire(SOON))))
                    .isInstanceOf(CoordinationException.Closed.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void readersShareAndAWriterIsAlone(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            Grant one = group.await(
                    group.at(A, client -> client.readWriteLock("x").read().acquire(SOON)));
            Grant two = group.await(
                    group.at(B, client -> client.readWriteLock("x").read().acquire(SOON)));
            CompletableFuture<Grant> writer =
                    group.at(C, client -> client.readWriteLock("x").write().acquire(REQUEST_TIMEOUT));
            group.simulation.run(SOON);
            CompletableFuture<Grant> late =
                    group.at(A, client -> client.readWriteLock("x").read().acquire(REQUEST_TIMEOUT));
            group.await(group.cluster.node(A).call(one::release));
            group.simulation.run(SOON);
            assertThat(writer).isNotDone();
            group.await(group.cluster.node(B).call(two::release));
            Grant alone = group.await(writer);
            assertThat(late).isNotDone();
            group.await(group.cluster.node(C).call(alone::release));
            assertThat(group.await(late).token()).isGreaterThan(alone.token());
        }
    }

    @ParameterizedTest
    @EnumSource
    void aSemaphoreOfAnotherSizeIsRefused(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            group.await(group.at(A, client -> client.semaphore("x", 3).acquire(2, SOON)));
            assertThatThrownBy(() -> group.await(
                            group.at(B, client -> client.semaphore("x", 4).acquire(1, SOON))))
                    .isInstanceOf(CoordinationException.Refused.class);
            assertThat(group.done(group.at(B, client -> client.semaphore("x", 3).tryAcquire(2, SOON))))
                    .isCompletedWithValueMatching(Optional::isEmpty);
            assertThat(group.done(group.at(B, client -> client.semaphore("x", 3).tryAcquire(1, SOON))))
                    .isCompletedWithValueMatching(Optional::isPresent);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aBarrierLetsAllPassTogetherAgainAndAgainAndBreaksForAll(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            long before = 0;
            for (int round = 0; round < 3; round++) {
                List<CompletableFuture<Long>> parties = group.cluster.peers().stream()
                        .map(peer ->
                                group.at(peer, client -> client.barrier("x", 3).await(REQUEST_TIMEOUT)))
                        .toList();
                long generation = group.await(parties.get(0));
                assertThat(generation).isGreaterThan(before);
                assertThat(group.done(parties.get(1))).isCompletedWithValue(generation);
                assertThat(group.done(parties.get(2))).isCompletedWithValue(generation);
                before = generation;
            }
            CompletableFuture<Long> patient =
                    group.at(A, client -> client.barrier("x", 3).await(REQUEST_TIMEOUT));
            CompletableFuture<Long> impatient =
                    group.at(B, client -> client.barrier("x", 3).await(SOON));
            assertThatThrownBy(() -> group.await(impatient)).isInstanceOf(CoordinationException.DeadlinePassed.class);
            assertThatThrownBy(() -> group.await(patient)).isInstanceOf(CoordinationException.Broken.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void countersAndMapsAreSharedAndAMapTellsOfChanges(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            assertThat(group.done(group.at(A, client -> client.counter("x").add(3))))
                    .isCompletedWithValue(3L);
            assertThat(group.done(group.at(B, client -> client.counter("x").compareAndSet(3, 5))))
                    .isCompletedWithValue(true);
            assertThat(group.done(group.at(C, client -> client.counter("x").compareAndSet(3, 6))))
                    .isCompletedWithValue(false);
            assertThat(group.done(group.at(C, client -> client.counter("x").get())))
                    .isCompletedWithValue(5L);

            List<String> changes = new ArrayList<>();
            group.cluster.node(C).run(() -> group.client(C).map("m").watchPrefix("a", watcher(changes)));
            long version = group.await(group.at(A, client -> client.map("m").put("a1", Bytes.ofUtf8("one"))));
            group.await(group.at(A, client -> client.map("m").put("b1", Bytes.ofUtf8("other"))));
            assertThat(group.done(
                            group.at(B, client -> client.map("m").compareAndSet("a1", version, Bytes.ofUtf8("two")))))
                    .isCompletedWithValueMatching(Optional::isPresent);
            assertThat(group.done(group.at(B, client -> client.map("m").removeIf("a1", version))))
                    .isCompletedWithValue(false);
            assertThat(group.await(group.at(B, client -> client.map("m").get("a1")))
                            .orElseThrow()
                            .value()
                            .toUtf8())
                    .isEqualTo("two");
            assertThat(group.done(group.at(B, client -> client.map("m").remove("a1"))))
                    .isCompletedWithValueMatching(Optional::isPresent);
            group.simulation.run(SOON);
            assertThat(changes).containsExactly("a1=one", "a1=two", "a1 gone");
        }
    }

    private static MapWatcher watcher(List<String> changes) {
        return new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                changes.add(change.key()
                        + change.value().map(value -> "=" + value.toUtf8()).orElse(" gone"));
            }

            @Override
            public void onMissedChanges() {
                changes.add("jump");
            }
        };
    }

    /** A replica that was down for a long time installs a snapshot. Its watchers must read again. */
    @ParameterizedTest
    @EnumSource
    void aWatcherIsNotifiedOfMissedChanges(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            PeerId late = group.followers().get(0);
            PeerId busy = group.leader();
            List<String> changes = new ArrayList<>();
            group.cluster.node(late).run(() -> group.client(late).map("m").watch("k", watcher(changes)));
            group.simulation.network().isolate(late);
            for (int i = 0; i < 1_500; i++) {
                group.await(group.at(busy, client -> client.map("m").put("k", Bytes.ofUtf8("v"))));
            }
            group.await(group.cluster.checkpoint(busy));
            group.await(group.cluster.checkpoint(group.followers().get(1)));
            group.simulation.network().heal();
            group.cluster.awaitConverged(REQUEST_TIMEOUT);
            group.await(group.at(busy, client -> client.map("m").put("k", Bytes.ofUtf8("last"))));
            group.simulation.run(SOON);
            assertThat(changes).contains("jump").endsWith("k=last");
        }
    }

    @ParameterizedTest
    @EnumSource
    void aMutexOnTheServiceIsHeldByOneAndTimesOut(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            ReplicatedMutex mine = new ReplicatedMutex(group.client(A), A);
            ReplicatedMutex other = new ReplicatedMutex(group.client(B), B);
            MutexGrant grant = group.await(group.cluster.node(A).call(() -> mine.acquire("x", SOON)));
            assertThat(grant.holder()).isEqualTo(A);
            assertThatThrownBy(() -> group.await(group.cluster.node(B).call(() -> other.acquire("x", SOON))))
                    .isInstanceOf(MutexException.TimedOut.class);
            assertThat(mine.isHeld(grant)).isTrue();
            group.await(group.cluster.node(A).call(() -> mine.release(grant)));
            assertThat(mine.isHeld(grant)).isFalse();
            assertThat(group.await(group.cluster.node(B).call(() -> other.acquire("x", SOON)))
                            .token())
                    .isGreaterThan(grant.token());
            group.cluster.node(B).run(other::close);
            assertThat(group.await(group.cluster.node(A).call(() -> mine.acquire("x", SOON)))
                            .holder())
                    .isEqualTo(A);
        }
    }

    @ParameterizedTest
    @EnumSource
    void anElectionHasOneLeaderAndAnotherOneWhenItResignsOrCrashes(Protocol protocol) {
        try (ClientGroup group = new ClientGroup(protocol)) {
            List<ReplicatedElection> elections = new ArrayList<>();
            for (PeerId peer : group.cluster.peers()) {
                group.cluster.node(peer).run(() -> elections.add(new ReplicatedElection(group.client(peer), "boss")));
                group.simulation.run(SOON);
            }
            List<Optional<Leadership>> heard = new ArrayList<>();
            group.cluster.node(C).run(() -> elections.get(2).listen(heard::add));
            group.simulation.run(SOON);
            Leadership first = elections.get(2).current().orElseThrow();
            assertThat(first.leader()).isEqualTo(A);
            assertThat(elections.getFirst().current()).contains(first);
            group.await(group.cluster.node(A).call(() -> elections.getFirst().stepDown()));
            group.simulation.run(SOON);
            Leadership second = elections.get(2).current().orElseThrow();
            assertThat(second.leader()).isEqualTo(B);
            assertThat(second.epoch()).isGreaterThan(first.epoch());
            group.cluster.node(B).kill();
            group.simulation.run(LEASE.multipliedBy(4));
            Leadership third = elections.get(2).current().orElseThrow();
            assertThat(third.leader()).isEqualTo(C);
            assertThat(third.epoch()).isGreaterThan(second.epoch());
            assertThat(heard).contains(Optional.of(first), Optional.of(second), Optional.of(third));
        }
    }
}
