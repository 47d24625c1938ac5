// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.tests.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.GroupCalls;
import io.consenso.Health;
import io.consenso.MappedFuture;
import io.consenso.PeerId;
import io.consenso.ReadMode;
import io.consenso.client.Client;
import io.consenso.internal.calls.CallTracing;
import io.consenso.runtime.Replica;
import io.consenso.runtime.ReplicaListener;
import io.consenso.tests.runtime.fixture.Warnings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Tests that the futures of a client and of a replica end at their deadlines, whatever their callbacks do. */
class BlockedCallbackTest extends RemoteTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final long DEADLINE_MILLIS = TIMEOUT.toMillis() + 300;
    private static final Duration FOR_EVER = Duration.ofHours(1);
    private static final Bytes COMMAND = Bytes.ofUtf8("command");

    /** More than there are lanes for callbacks. */
    private static final int TOO_MANY = 300;

    private final List<CompletableFuture<?>> futures = new ArrayList<>();
    private int blocked;
    private int blockedMax;
    private int returned;

    BlockedCallbackTest() {
        options.requestTimeout(TIMEOUT);
        limits = limits.withRequestTimeout(TIMEOUT);
    }

    private Client client() {
        return cluster.await(remotely(CompletableFuture::completedFuture), SOON);
    }

    private void block(PeerId peer, CompletableFuture<?> until, Duration atMost) {
        blockedMax = Math.max(blockedMax, ++blocked);
        node(peer).host().await(until, atMost.toNanos());
        blocked--;
        returned++;
    }

    private void blockForEver(PeerId peer) {
        block(peer, new CompletableFuture<>(), FOR_EVER);
    }

    private void submit(PeerId peer, int count, Supplier<CompletableFuture<?>> call, Runnable callback) {
        node(peer).run(() -> {
            for (int i = 0; i < count; i++) {
                CompletableFuture<?> future = call.get();
                futures.add(future);
                var _ = future.whenComplete((_, _) -> callback.run());
            }
        });
    }

    /** Returns a follower that no request leaves. */
    private PeerId cutOffFollower() {
        PeerId follower = others(start(3)).getFirst();
        simulation.network().isolate(follower);
        return follower;
    }

    @Test
    void aCallbackOfAClientThatWaitsForAnotherReplyCostsOneTimeout() {
        start(3);
        execute("opens the session");
        Client client = client();
        submit(REMOTE, 1, () -> client.query(Bytes.EMPTY), () -> block(REMOTE, client.propose(COMMAND), FOR_EVER));
        run(100);
        CompletableFuture<Bytes> unrelated = submit("unrelated");

        run(TIMEOUT.toMillis() - 200);
        assertThat(unrelated).as("one callback at a time until the deadline").isNotDone();
        run(400);

        assertThat(returned).isOne();
        assertThat(unrelated).isCompleted();
    }

    @Test
    void aClientWorksOnWhileACallbackNeverReturns() {
        start(3);
        Client client = client();
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> blockForEver(REMOTE));
        run(500);
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> {});
        submit(REMOTE, 1, () -> client.query(Bytes.EMPTY), () -> {});
        submit(REMOTE, 1, () -> client.admin().members(), () -> {});
        run(DEADLINE_MILLIS);
        assertThat(futures).allSatisfy(future -> assertThat(future).isCompleted());

        assertThat(cluster.await(submit("at once"), Duration.ofMillis(100)).toLong())
                .isEqualTo(3);
    }

    @Test
    void callbacksThatHaveLeftTheOrderOfAClientDelayNoLaterReply() {
        start(1);
        Client client = client();
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> block(REMOTE, futures.get(1), FOR_EVER));
        submit(REMOTE, 5, () -> client.propose(COMMAND), () -> blockForEver(REMOTE));
        run(DEADLINE_MILLIS);
        assertThat(returned).isOne();

        CompletableFuture<Bytes> later = submit("later");
        run(300);
        assertThat(later).isCompleted();
    }

    @Test
    void theCallbackThatIsInOrderMayCallItsClientWhile255OthersWaitForIt() {
        start(1);
        Client client = client();
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> {
            block(REMOTE, new CompletableFuture<>(), Duration.ofMillis(DEADLINE_MILLIS));
            var _ = client.propose(COMMAND).thenRun(() -> release.complete(true));
            block(REMOTE, release, FOR_EVER);
        });
        submit(REMOTE, 255, () -> client.propose(COMMAND), () -> block(REMOTE, release, FOR_EVER));
        run(DEADLINE_MILLIS + 500);
        assertThat(blockedMax).isEqualTo(256);
        assertThat(returned).isEqualTo(257);
    }

    @Test
    void requestsOfAClientFailInTimeWhileTheCallbacksOfTimeoutsBlock() {
        start(1);
        Client client = client();
        simulation.network().isolate(REMOTE);
        submit(REMOTE, 20, () -> client.propose(COMMAND), () -> blockForEver(REMOTE));
        submit(REMOTE, 20, () -> client.query(Bytes.EMPTY), () -> blockForEver(REMOTE));
        run(DEADLINE_MILLIS);
        assertThat(futures).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void quickCallbacksOfAClientTakeTurnsAlsoAfterTheirDeadlines() {
        start(1);
        Client client = client();
        simulation.network().isolate(REMOTE);
        Runnable quick = () -> block(REMOTE, new CompletableFuture<>(), Duration.ofMillis(20));
        submit(REMOTE, 40, () -> client.propose(COMMAND), quick);
        List<CompletableFuture<?>> plain = new ArrayList<>();
        node(REMOTE).run(() -> plain.add(client.propose(COMMAND)));
        run(DEADLINE_MILLIS);
        assertThat(plain.getFirst()).isCompletedExceptionally();
        run(1_000);
        assertThat(returned).isEqualTo(40);
        assertThat(blockedMax).isOne();
    }

    @Test
    @Tag("long")
    void slowCallbacksDoNotAddUp() {
        PeerId follower = cutOffFollower();
        Runnable slow = () -> block(follower, new CompletableFuture<>(), Duration.ofMillis(8));
        submit(follower, 200, () -> replica(follower).propose(COMMAND), slow);
        run(DEADLINE_MILLIS);
        assertThat(futures).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void moreCallbacksThanLanesMayWaitForRequestsOfTheirOwn() {
        PeerId follower = cutOffFollower();
        Replica replica = replica(follower);
        submit(
                follower,
                TOO_MANY,
                () -> replica.propose(COMMAND),
                () -> block(follower, replica.propose(COMMAND), FOR_EVER));
        run(DEADLINE_MILLIS);
        assertThat(futures).allMatch(CompletableFuture::isCompletedExceptionally);
        run(DEADLINE_MILLIS);
        assertThat(returned).isEqualTo(TOO_MANY);
    }

    @Test
    @Tag("long")
    void moreCallbacksThanLanesMayWaitForRequestsOfTheirClient() {
        start(1);
        execute("opens the session");
        Client client = client();
        submit(REMOTE, TOO_MANY, () -> client.propose(COMMAND), () -> block(REMOTE, client.propose(COMMAND), FOR_EVER));
        run(2 * DEADLINE_MILLIS);
        assertThat(returned).isEqualTo(TOO_MANY);
    }

    @Test
    @Tag("long")
    void newRequestsFailAtOnceWhileAllLanesBlock() {
        PeerId follower = cutOffFollower();
        Replica replica = replica(follower);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        submit(follower, TOO_MANY, () -> replica.propose(COMMAND), () -> block(follower, release, FOR_EVER));
        run(DEADLINE_MILLIS);
        assertThat(blockedMax).isEqualTo(256);

        assertThat(List.of(send(follower, "late"), ask(follower), cluster.checkpoint(follower)))
                .allSatisfy(late -> assertThat(failureOf(late))
                        .isInstanceOf(ConsensusException.Overloaded.class)
                        .hasMessageContaining("256 callbacks"));

        release.complete(true);
        simulation.network().heal();
        run(3_000);
        assertThat(returned).isEqualTo(TOO_MANY);
        propose(follower, "works again");
    }

    @Test
    @Tag("long")
    void futuresOfAReplicaWithoutCallbacksPassLanesThatAllBlock() {
        PeerId follower = cutOffFollower();
        Replica replica = replica(follower);
        passAllLanes(follower, replica, replica::health);
    }

    @Test
    @Tag("long")
    void futuresOfAClientWithoutCallbacksPassLanesThatAllBlock() {
        start(1);
        Client client = client();
        simulation.network().isolate(REMOTE);
        passAllLanes(REMOTE, client, client::health);
    }

    @Test
    @Tag("long")
    void tracedFuturesWithoutCallbacksPassLanesThatAllBlock() {
        PeerId follower = cutOffFollower();
        Replica replica = replica(follower);
        CallTracing.of(replica).setTracer((_, _) -> _ -> {});
        passAllLanes(follower, replica, replica::health);
    }

    private void passAllLanes(PeerId peer, GroupCalls group, Supplier<Health> health) {
        List<CompletableFuture<?>> plain = new ArrayList<>();
        Supplier<CompletableFuture<?>> typed = () -> MappedFuture.of(group.propose(COMMAND), Bytes::length);
        CompletableFuture<Boolean> release = new CompletableFuture<>();
        try (Warnings warnings = new Warnings()) {
            submit(peer, TOO_MANY, typed, () -> block(peer, release, FOR_EVER));
            node(peer).run(() -> {
                plain.add(typed.get());
                plain.add(group.propose(COMMAND));
                plain.add(group.query(COMMAND, ReadMode.LINEARIZABLE));
            });
            run(DEADLINE_MILLIS);
            assertThat(plain).allMatch(CompletableFuture::isCompletedExceptionally);
            run(500);
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("256 callbacks"))
                    .hasSize(1);
        }
        assertThat(blockedMax).as("a client also has its usual lane").isBetween(256, 257);
        assertThat(health.get().isLive()).isTrue();
        assertThat(health.get().problem().orElseThrow()).contains("256 callbacks", "executor of your own");

        release.complete(true);
        run(100);
        assertThat(returned).isEqualTo(TOO_MANY);
        assertThat(health.get().problem().orElse("")).doesNotContain("callbacks");
    }

    @Test
    void aCallbackMayCloseItsReplicaAndWaitForAQueryAndACheckpoint() {
        PeerId only = start(1);
        Replica replica = replica(only);
        submit(only, 1, () -> replica.propose(COMMAND), () -> {
            futures.add(replica.query(COMMAND));
            futures.add(replica.checkpoint());
            replica.close();
            block(only, futures.get(1), FOR_EVER);
            block(only, futures.get(2), FOR_EVER);
            block(only, replica.checkpoint(), FOR_EVER);
        });
        run(DEADLINE_MILLIS);
        assertThat(returned).isEqualTo(3);
    }

    @Test
    void theRepliesBehindACallbackArriveAlthoughTheReplicaCloses() {
        PeerId only = start(1);
        propose(only, "opens the session");
        Replica replica = replica(only);
        node(only)
                .run(() -> replica.batch(() -> {
                    var _ = replica.propose(COMMAND).thenRun(() -> block(only, futures.getFirst(), FOR_EVER));
                    futures.add(replica.propose(COMMAND));
                }));
        run(100);
        assertThat(blocked).isOne();
        CompletableFuture<Boolean> closed = node(only).call(() -> {
            replica.close();
            return CompletableFuture.completedFuture(true);
        });
        run(DEADLINE_MILLIS);
        assertThat(futures.getFirst()).isCompleted();
        assertThat(closed).isCompleted();
    }

    @Test
    void aCallbackMayCloseItsReplicaAndWaitForAnotherReply() {
        PeerId only = start(1);
        propose(only, "opens the session");
        Replica replica = replica(only);
        node(only)
                .run(() -> replica.batch(() -> {
                    var _ = replica.propose(COMMAND).thenRun(() -> {
                        replica.close();
                        block(only, futures.getFirst(), FOR_EVER);
                    });
                    futures.add(replica.propose(COMMAND));
                }));
        run(DEADLINE_MILLIS);
        assertThat(futures.getFirst()).isCompleted();
        assertThat(returned).isOne();
    }

    @Test
    void aCallbackMayCloseItsClientAndWaitForAnotherFuture() {
        start(1);
        execute("opens the session");
        Client client = client();
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> {
            client.close();
            block(REMOTE, futures.get(1), FOR_EVER);
        });
        submit(REMOTE, 1, () -> client.propose(COMMAND), () -> {});
        run(DEADLINE_MILLIS);
        assertThat(returned).isOne();
    }

    @Test
    void aCallbackThatBlocksIsLoggedOnceWithItsStack() {
        PeerId leader = start(3);
        PeerId follower = others(leader).get(0);
        PeerId cutOff = others(leader).get(1);
        simulation.network().isolate(cutOff);
        Client client = client();
        Logger logger = (Logger) LoggerFactory.getLogger("io.consenso.runtime.internal.node");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.addAppender(log);
        try (Warnings warnings = new Warnings()) {
            submit(REMOTE, 1, () -> client.query(Bytes.EMPTY), () -> blockForEver(REMOTE));
            run(500);
            submit(leader, 1, () -> replica(leader).propose(COMMAND), () -> blockForEver(leader));
            submit(follower, 1, () -> replica(follower).query(Bytes.EMPTY), () -> blockForEver(follower));
            submit(cutOff, 5, () -> replica(cutOff).propose(COMMAND), () -> blockForEver(cutOff));
            run(10_000);
            assertThat(warnings.take())
                    .filteredOn(line -> line.contains("has blocked"))
                    .hasSize(4);
        } finally {
            logger.detachAppender(log);
        }

        assertThat(log.list)
                .allMatch(line ->
                        ThrowableProxyUtil.asString(line.getThrowableProxy()).contains("blockForEver"))
                .extracting(line -> line.getFormattedMessage().split(": a callback has blocked", -1)[0])
                .containsExactlyInAnyOrder(
                        "client of " + GROUP, GROUP + "/" + leader, GROUP + "/" + follower, GROUP + "/" + cutOff);
    }

    @Test
    void aListenerThatBlocksIsLoggedAndAQuickOneIsNot() {
        prepare(3, 1);
        PeerId slow = cluster.peer(1);
        cluster.listener(peer -> new ReplicaListener() {
            @Override
            public void onLeader(Optional<PeerId> leader, long epoch) {
                block(peer, new CompletableFuture<>(), peer.equals(slow) ? FOR_EVER : Duration.ofMillis(900));
            }
        });
        try (Warnings warnings = new Warnings()) {
            cluster.start();
            run(10_000);
            assertThat(warnings.take())
                    .singleElement()
                    .asString()
                    .startsWith(GROUP + "/" + slow + ": a callback has blocked");
        }
    }
}
