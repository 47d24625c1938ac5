// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.examples.kv.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExpiryTickerTest {
    private static final long HOUR_MILLIS = 3_600_000;
    private static final long PERIOD_MILLIS = 20;

    private final Keyspace keys = new Keyspace(new SnapshotRoom(Long.MAX_VALUE));
    private final ExpiryTicker ticker = new ExpiryTicker(keys.gauges());
    private long groupMillis = 1_000 * HOUR_MILLIS;
    private long wallMillis = groupMillis;
    private long nanos = -5_000_000_000L;
    private boolean leads = true;
    private int ticks;

    private void set(String key, long liveMillis) {
        keys.setTime(groupMillis);
        keys.put(Bytes.ofUtf8(key), Bytes.EMPTY, OptionalLong.of(groupMillis + liveMillis));
        keys.publish();
    }

    private CompletableFuture<Bytes> propose(Bytes tick) {
        assertThat(tick).isEqualTo(ExpiryTicker.TICK);
        ticks++;
        keys.setTime(groupMillis);
        keys.removeExpired(1);
        keys.publish();
        return CompletableFuture.completedFuture(Bytes.EMPTY);
    }

    private void run(long millis) {
        for (long passed = 0; passed < millis; passed += PERIOD_MILLIS) {
            groupMillis += PERIOD_MILLIS;
            wallMillis += PERIOD_MILLIS;
            nanos += PERIOD_MILLIS * 1_000_000;
            ticker.poll(nanos, wallMillis, () -> leads, this::propose);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {0, -HOUR_MILLIS, HOUR_MILLIS})
    void aKeyExpiresOnTimeWithFewTicksWhateverTheClockOfTheLeaderShows(long errorMillis) {
        wallMillis += errorMillis;
        set("k", 10_000);
        run(5_000);
        wallMillis += errorMillis;
        run(5_000 - PERIOD_MILLIS);
        assertThat(keys.size()).isOne();
        run(PERIOD_MILLIS);
        assertThat(keys.size()).isZero();
        run(HOUR_MILLIS);
        assertThat(ticks).isBetween(2, 3);
    }

    @Test
    void aNewLeaderAsksForTheTimeBecauseItsLastCommandMayBeOld() {
        set("k", 10_000);
        groupMillis += HOUR_MILLIS;
        leads = false;
        run(1_000);
        assertThat(ticks).isZero();
        leads = true;
        run(PERIOD_MILLIS);
        assertThat(keys.size()).isZero();
    }

    @Test
    void aKeyExpiresAtOnceAfterTheMachineWasSuspended() {
        set("k", 10_000);
        run(1_000);
        groupMillis += HOUR_MILLIS;
        wallMillis += HOUR_MILLIS;
        run(PERIOD_MILLIS);
        assertThat(keys.size()).isZero();
    }

    @Test
    void aJumpOfTheOtherClocksIsNoticedWithinAMinute() {
        set("k", HOUR_MILLIS);
        run(1_000);
        groupMillis += HOUR_MILLIS;
        run(60_000);
        assertThat(keys.size()).isZero();
    }

    /** The leader may have none, for example after it has restored a snapshot. */
    @Test
    void aFollowerTicksUntilItsExpiredKeysHaveLeftTheHeap() {
        leads = false;
        for (int i = 0; i < 10; i++) {
            set("k" + i, 0);
        }
        run(1_000);
        assertThat(keys.heapBytes()).isZero();
        assertThat(ticks).isEqualTo(10);
    }

    @Test
    void aTickWaitsForTheLastOneAndAFailedOneIsRepeated() {
        set("k", 0);
        CompletableFuture<Bytes> pending = new CompletableFuture<>();
        ticker.poll(nanos, wallMillis, () -> leads, _ -> pending);
        run(1_000);
        assertThat(ticks).isZero();
        pending.completeExceptionally(new IllegalStateException("no leader"));
        run(PERIOD_MILLIS);
        assertThat(keys.heapBytes()).isZero();
    }
}
