// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.ConsensusException;
import io.consenso.coordination.service.proto.CoordinationCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** Callbacks of the application block or are slow, and a client that cannot continue says so. */
class BlockingCallbackTest {
    private static final Duration LONG = Duration.ofHours(1);

    private final OneLog log = new OneLog();
    private final Coordination client = log.open("a");
    private final Logger logger = (Logger) LoggerFactory.getLogger("io.consenso.coordination");
    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();
    private int blocked;

    @BeforeEach
    void listen() {
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.WARN);
        logger.setAdditive(false);
    }

    @AfterEach
    void close() {
        logger.detachAppender(lines);
        logger.setLevel(null);
        logger.setAdditive(true);
        log.close();
    }

    private void block() {
        blocked++;
        log.block(LONG);
    }

    private void blockAfter(CompletableFuture<?> future) {
        var _ = future.whenComplete((_, _) -> block());
    }

    private Grant lock(String name) {
        return log.await(() -> client.lock(name).acquire(LONG));
    }

    private List<String> logged(String part) {
        return lines.list.stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(line -> line.contains(part))
                .toList();
    }

    private void watch(Consumer<String> event) {
        log.run(() -> client.map("map").watchPrefix("", new MapWatcher() {
            @Override
            public void onChange(MapChange change) {
                event.accept(change.key());
            }

            @Override
            public void onMissedChanges() {
                event.accept("missed");
            }
        }));
    }

    private void put(int from, int to, Bytes value) {
        for (int key = from; key < to; key++) {
            String name = String.valueOf(key);
            var _ = log.ask(() -> client.map("map").put(name, value));
        }
    }

    @Test
    void noKindOfCallbackDelaysTheKeepAlives() {
        Grant held = lock("held");
        Grant released = lock("released");
        watch(_ -> block());
        log.run(() -> {
            blockAfter(client.lock("x").acquire(LONG));
            blockAfter(client.lock("held").tryAcquire(LONG));
            blockAfter(client.lock("held").acquire(Duration.ofMillis(10)));
            blockAfter(client.semaphore("x", 1).acquire(1, LONG));
            blockAfter(client.barrier("x", 1).await(LONG));
            blockAfter(client.map("map").put("key", Bytes.EMPTY));
            blockAfter(released.release());
            client.leaderLatch("boss").listen(_ -> block());
            blockAfter(client.leaderLatch("boss").resign());
        });
        log.runLeases(3);
        assertThat(blocked).isEqualTo(10);
        assertThat(log.ask(held::isHeld)).isTrue();
    }

    @Test
    void lossesAndDeadlinesPassAnyNumberOfCallbacksThatBlock() {
        Grant held = lock("held");
        LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
        List<Boolean> leads = new ArrayList<>();
        log.run(() -> {
            latch.listen(_ -> block());
            latch.listen(leader -> leads.add(leader.isPresent()));
            latch.campaign();
            IntStream.range(0, 50).forEach(_ -> blockAfter(held.lost()));
        });
        CompletableFuture<Void> lost = log.ask(held::lost);
        log.run(() -> IntStream.range(0, 50).forEach(_ -> blockAfter(held.lost())));
        log.runLeases(0.1);

        log.isRefused = _ -> true;
        CompletableFuture<Grant> late = log.ask(() -> client.lock("other").acquire(OneLog.LEASE));
        log.runLeases(1.15);
        assertThat(blocked).isEqualTo(101);
        assertThat(lost).isDone();
        assertThat(late).isCompletedExceptionally();
        assertThat(leads).containsExactly(false, true, false);
    }

    @Test
    @Tag("long")
    void atTheLimitOfLanesLossesAndFuturesWithoutCallbacksStillPass() {
        Grant held = lock("held");
        List<Boolean> leads = campaign();
        CompletableFuture<Void> revoked = log.ask(() -> held.lost().thenRun(() -> {}));
        CompletableFuture<Grant> late = log.ask(() -> client.lock("held").acquire(OneLog.LEASE));
        log.run(() -> IntStream.range(0, 300).forEach(_ -> {
            var _ = client.counter("counter").add(1).thenRun(() -> {
                blocked++;
                log.block(OneLog.LEASE.multipliedBy(3));
            });
        }));
        CompletableFuture<Long> behind = log.ask(() -> client.counter("counter").add(1));
        log.runLeases(1.1);
        assertThat(blocked).isEqualTo(256);
        assertThat(behind).isCompletedWithValue(301L);
        assertThat(late).isCompletedExceptionally();
        assertThat(log.ask(held::isHeld)).isTrue();
        assertThat(logged("256 callbacks")).hasSize(1);
        assertThat(client.health().problem().orElseThrow()).contains("256 callbacks");
        assertThat(List.of(
                        log.ask(() -> client.counter("counter").add(1)),
                        log.ask(() -> client.lock("other").acquire(LONG))))
                .allSatisfy(refused ->
                        assertThatThrownBy(() -> refused.getNow(null)).hasMessageContaining("256 callbacks"));

        log.isRefused = _ -> true;
        log.runLeases(1.1);
        assertThat(revoked).isDone();
        assertThat(leads).containsExactly(false, true, false);

        log.isRefused = _ -> false;
        log.runLeases(2);
        assertThat(blocked).isEqualTo(300);
        assertThat(client.health().isReady()).isTrue();
        assertThat(leads).containsExactly(false, true, false, true);
    }

    @Test
    @Tag("long")
    void requestsAreTakenAgainAlthoughTheLastCallbackStillBlocks() {
        log.run(() -> IntStream.range(0, 255).forEach(_ -> {
            var _ = client.counter("counter").add(1).thenRun(() -> log.block(OneLog.LEASE));
        }));
        log.run(() -> blockAfter(client.counter("counter").add(1)));
        CompletableFuture<Long> behind =
                log.ask(() -> client.counter("counter").add(1).thenApply(count -> count));
        log.runLeases(0.5);
        assertThat(client.health().isReady()).isFalse();

        log.runLeases(2);

        assertThat(behind).isCompletedWithValue(257L);
        assertThat(log.await(() -> client.counter("counter").add(1))).isEqualTo(258);
    }

    @Test
    void theListenerOfALatchPassesTheBacklogOfFuturesWhoseCallbacksAreShort() {
        List<Boolean> leads = campaign();
        log.run(() -> IntStream.range(0, 500).forEach(_ -> {
            var _ = client.counter("counter").add(1).thenRun(() -> log.block(Duration.ofMillis(1)));
        }));
        log.simulation.run(Duration.ofMillis(10));
        log.run(client::close);
        log.simulation.run(Duration.ofMillis(200));
        assertThat(leads).containsExactly(false, true, false);
    }

    @Test
    void aSlowWatcherGetsItsChangesInOrderAndDelaysNoGrant() {
        List<String> seen = new ArrayList<>();
        watch(key -> {
            seen.add(key);
            log.block(Duration.ofMillis(50));
            seen.add(key);
        });
        put(0, 100, Bytes.EMPTY);
        lock("x");
        assertThat(seen).hasSizeLessThan(20);
        log.runLeases(2);
        assertThat(seen)
                .isEqualTo(IntStream.range(0, 200)
                        .mapToObj(i -> String.valueOf(i / 2))
                        .toList());
    }

    @Test
    void aDeadlinePassesTheBacklogOfWatchersWhoseCallsAreShort() {
        lock("held");
        watch(_ -> log.block(Duration.ofMillis(1)));
        watch(_ -> log.block(Duration.ofMillis(1)));
        put(0, 500, Bytes.EMPTY);
        CompletableFuture<Grant> late = log.ask(() -> client.lock("held").acquire(Duration.ofMillis(50)));
        log.simulation.run(Duration.ofMillis(400));
        assertThat(late).isCompletedExceptionally();
    }

    @Test
    void aDeadlineAndAGrantPassTheBacklogOfFuturesWhoseCallbacksAreShort() {
        lock("held");
        List<Integer> order = new ArrayList<>();
        log.run(() -> IntStream.range(0, 900).forEach(i -> {
            var _ = client.counter("counter").add(1).thenRun(() -> {
                log.block(Duration.ofMillis(1));
                order.add(i);
            });
        }));
        CompletableFuture<Boolean> hasFailed = log.ask(
                () -> client.lock("held").acquire(Duration.ofMillis(50)).handle((_, failure) -> failure != null));
        CompletableFuture<Grant> free = log.ask(() -> client.lock("free").acquire(Duration.ofMillis(50)));

        log.simulation.run(Duration.ofMillis(350));
        assertThat(hasFailed).isCompletedWithValue(true);
        assertThat(free).isCompleted();
        log.simulation.run(Duration.ofSeconds(2));
        assertThat(order).hasSize(900).isSorted();
    }

    @Test
    void aLossPassesTheBacklogOfFuturesWhoseCallbacksAreShort() {
        Grant held = lock("held");
        CompletableFuture<Void> lost = log.ask(held::lost);
        log.run(() -> IntStream.range(0, 500).forEach(_ -> {
            var _ = client.counter("counter").add(1).thenRun(() -> log.block(Duration.ofMillis(1)));
        }));
        log.simulation.run(Duration.ofMillis(10));
        log.run(client::close);
        log.simulation.run(Duration.ofMillis(200));
        assertThat(lost).isDone();
    }

    @Test
    void aWatcherThatIsTooFarBehindIsToldThatItMissedChanges() {
        List<String> seen = new ArrayList<>();
        watch(key -> {
            seen.add(key);
            if (seen.size() == 1) {
                log.block(OneLog.LEASE);
            }
        });
        Bytes large = Bytes.wrap(new byte[1 << 16]);
        for (int i = 0; i < 1_100; i++) {
            put(0, 1, large);
        }
        log.runLeases(2);
        put(1, 2, Bytes.EMPTY);
        log.runLeases(0.1);
        assertThat(seen).hasSizeBetween(1_000, 1_050).endsWith("0", "missed", "1");
        assertThat(logged("is too slow")).hasSize(1);
    }

    @Test
    void aCallbackThatBlocksIsLoggedOnceWithItsStack() {
        log.run(() -> blockAfter(client.lock("x").acquire(LONG)));
        log.runLeases(3);
        assertThat(lines.list)
                .singleElement()
                .satisfies(line -> assertThat(ThrowableProxyUtil.asString(line.getThrowableProxy()))
                        .contains("BlockingCallbackTest.block"));
    }

    @Test
    void aClientWithoutAGroupSaysSoOnceUntilItAnswers() {
        lock("two\nlines");
        log.isRefused = _ -> true;
        log.run(() -> client.leaderLatch("boss").campaign());
        log.runLeases(3);
        assertThat(logged("has lost all its grants")).hasSize(1);
        assertThat(logged("lines")).as("the name of a lock is data").isEmpty();
        assertThat(logged("no lock or role can be granted")).hasSize(1);
        assertThat(client.health().problem().orElseThrow()).contains("refused by the test");
        assertThat(client.health().isLive()).isTrue();

        log.isRefused = _ -> false;
        log.runLeases(1);
        assertThat(client.health().isReady()).isTrue();
    }

    @Test
    void aCandidateThatIsRefusedSaysSoOnceAndTriesAgain() {
        log.isRefused = CoordinationCommand::hasEnter;
        log.refusal = new ConsensusException.Rejected("refused by the test");
        LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
        log.run(latch::campaign);
        log.runLeases(2);
        assertThat(logged("is no candidate for 'boss'")).hasSize(1);

        log.isRefused = _ -> false;
        log.runLeases(1);
        assertThat(log.ask(latch::leadership)).isPresent();
    }

    @Test
    void healthNamesARefusedCandidateUntilItWaitsOrResigns() {
        Coordination other = log.open("b");
        log.run(() -> other.leaderLatch("boss").campaign());
        log.runLeases(0.1);
        log.isRefused = CoordinationCommand::hasEnter;
        log.refusal = new ConsensusException.Rejected("refused by the test");
        LeaderLatch resigning = log.ask(() -> client.leaderLatch("another"));
        log.run(resigning::campaign);
        log.run(() -> client.leaderLatch("boss").campaign());
        log.runLeases(1);
        assertThat(client.health().isLive()).isTrue();
        assertThat(client.health().problem().orElseThrow()).contains("'another'", "refused by the test");

        log.await(resigning::resign);
        assertThat(client.health().problem().orElseThrow()).contains("'boss'");
        log.isRefused = _ -> false;
        log.runLeases(1);
        assertThat(client.health().isReady()).isTrue();
    }

    @Test
    void aCandidateOnAClosedClientSaysSo() {
        log.await(client::closeAsync);
        log.runLeases(0.1);
        log.run(() -> client.leaderLatch("boss").campaign());
        assertThat(logged("will not lead 'boss'")).singleElement().asString().contains("closed");
        assertThat(client.health().isLive()).isFalse();
    }

    /** Campaigns in a latch. Returns for each call of its listener whether there was a leader. */
    private List<Boolean> campaign() {
        LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
        List<Boolean> leads = new ArrayList<>();
        log.run(() -> {
            latch.listen(leader -> leads.add(leader.isPresent()));
            latch.campaign();
        });
        log.runLeases(0.1);
        return leads;
    }
}
