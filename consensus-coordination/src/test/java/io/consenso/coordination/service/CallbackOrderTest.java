// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.coordination.service;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that callbacks keep their order and do not overlap, unless a single one is slow. */
class CallbackOrderTest {
    private final OneLog log = new OneLog();
    private final Coordination client = log.open("a");
    private final List<Long> order = new ArrayList<>();
    private int running;
    private int overlaps;

    @AfterEach
    void close() {
        log.close();
    }

    @ParameterizedTest
    @CsvSource({"1, 400", "20, 30", "90, 8"})
    void watchersTakeTurnsHoweverLongTheirBacklogIs(int millis, int count) {
        change(count, _ -> ofMillis(millis));
        log.simulation.run(ofSeconds(1));
        assertThat(overlaps).isZero();
        assertThat(order).hasSize(count).isSorted();
    }

    @Test
    void aWatcherTakesTurnsAgainAfterItsSlowCall() {
        change(100, number -> ofMillis(number == 0 ? 150 : 10));
        log.simulation.run(ofMillis(200));
        assertThat(overlaps).isPositive();
        overlaps = 0;
        log.simulation.run(ofSeconds(1));
        assertThat(overlaps).isZero();
        assertThat(order).hasSize(100);
        assertThat(order.stream().filter(number -> number % 2 == 0).toList()).isSorted();
    }

    @ParameterizedTest
    @ValueSource(ints = {110, 150, 300})
    void watchersThatStaySlowDoNotHoldUpOtherCallbacks(int millis) {
        change(100, _ -> ofMillis(millis));
        log.simulation.run(ofMillis(500));
        CompletableFuture<Void> called =
                log.ask(() -> client.counter("counter").add(1).thenRun(() -> {}));
        log.simulation.run(ofMillis(200));
        assertThat(called).isDone();
    }

    @Test
    void watchersTakeTurnsBehindACallbackThatNeverReturns() {
        log.run(() -> {
            var _ = client.counter("counter").add(1).thenRun(() -> log.block(ofHours(1)));
        });
        change(50, _ -> ofMillis(10));
        log.simulation.run(ofSeconds(1));
        assertThat(overlaps).isZero();
        assertThat(order).hasSize(50).isSorted();
    }

    @Test
    void aNewLeaderHearsOfEarlierChangesFirst() {
        LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
        List<Integer> heardBefore = new ArrayList<>();
        log.run(() -> latch.listen(leader -> leader.ifPresent(_ -> heardBefore.add(order.size()))));
        change(50, _ -> ofMillis(10));
        log.simulation.run(ofMillis(5));
        log.run(latch::campaign);
        log.simulation.run(ofSeconds(1));
        assertThat(heardBefore).containsExactly(50);
    }

    @Test
    void theEndOfALeadershipPassesWatchersButNotItsBeginning() {
        LeaderLatch latch = log.ask(() -> client.leaderLatch("boss"));
        List<Boolean> leads = new ArrayList<>();
        log.run(() -> latch.listen(leader -> call(-1, Duration.ZERO, () -> leads.add(leader.isPresent()))));
        change(100, _ -> ofMillis(20));
        log.run(latch::campaign);
        log.simulation.run(ofMillis(20));
        log.run(client::close);
        log.simulation.run(ofMillis(150));
        assertThat(leads).containsExactly(false, true, false);
        assertThat(overlaps).isZero();
    }

    @Test
    void callbacksOfLossesDoNotAddUp() {
        Grant held = log.await(() -> client.lock("held").acquire(ofSeconds(1)));
        log.run(() -> IntStream.range(0, 30).forEach(i -> {
            var _ = held.lost().thenRun(() -> call(i, ofMillis(90), () -> {}));
        }));
        CompletableFuture<Void> closed = log.ask(client::closeAsync);
        log.simulation.run(ofMillis(500));
        assertThat(order).hasSize(30);
        assertThat(closed).isDone();
    }

    /** Changes two keys in turns. Each has a watcher. */
    private void change(int count, LongFunction<Duration> time) {
        SharedMap map = client.map("map");
        for (String key : List.of("0", "1")) {
            log.run(() -> map.watch(key, new MapWatcher() {
                @Override
                public void onChange(MapChange change) {
                    long number = change.value().orElseThrow().toLong();
                    call(number, time.apply(number), () -> {});
                }

                @Override
                public void onMissedChanges() {}
            }));
        }
        log.run(() -> IntStream.range(0, count).forEach(i -> {
            var _ = map.put(String.valueOf(i % 2), Bytes.ofLong(i));
        }));
    }

    private void call(long number, Duration time, Runnable action) {
        overlaps += running++;
        order.add(number);
        action.run();
        log.block(time);
        running--;
    }
}
