// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.storage.rocksdb.internal.state.rows.Row;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.SegmentAllocator;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class RowCacheTest {
    private static final int MIB = 1 << 20;

    /** About 4,000 of these fit into the cache. */
    private static final byte[] VALUE = new byte[220];

    private final RowCache cache = new RowCache(MIB);

    @AfterEach
    void close() {
        cache.close();
    }

    private static RowCache.Key key(int number) {
        return new RowCache.Key(1, ByteBuffer.allocate(4).putInt(number).array());
    }

    /** Reads like a database does, and returns whether the row was cached. */
    private boolean read(int number) {
        boolean isHit = cache.get(key(number)) != null;
        cache.offer(key(number), VALUE, () -> true);
        return isHit;
    }

    private long hits(int from, int until) {
        return IntStream.range(from, until).filter(this::read).count();
    }

    @Test
    void aKnownRowAlwaysHasItsLastValue() {
        var random = new SplittableRandom(1);
        Map<Integer, byte[]> model = new HashMap<>();
        int hits = 0;
        for (int step = 0; step < 300_000; step++) {
            int number = random.nextInt(1 + random.nextInt(20_000));
            if (random.nextInt(4) == 0) {
                byte[] value = new byte[random.nextInt(random.nextInt(100) == 0 ? 12_000 : 200)];
                random.nextBytes(value);
                model.put(number, random.nextInt(8) == 0 ? null : value);
                cache.update(key(number), model.get(number));
                continue;
            }
            Row row = cache.get(key(number));
            if (row == null) {
                cache.offer(key(number), model.get(number), () -> true);
            } else {
                hits++;
                assertThat(row.value).isEqualTo(model.get(number));
            }
        }
        assertThat(hits).isBetween(50_000, 200_000);
    }

    @Test
    void rowsThatFitStayAllCached() {
        assertThat(hits(0, 3_500)).isZero();
        assertThat(hits(0, 3_500)).isEqualTo(3_500);
    }

    @Test
    void neitherAScanNorAnImportPushesHotRowsOut() {
        for (int round = 0; round < 4; round++) {
            hits(0, 2_000);
        }

        for (int number = 10_000; number < 60_000; number++) {
            // A prefetch, a get and a put of an indexed row.
            read(number);
            read(number);
            read(number);
            cache.update(key(number), VALUE);
            cache.update(key(-number), VALUE);
        }

        assertThat(hits(0, 2_000)).isEqualTo(2_000);
    }

    @Test
    void newHotRowsReplaceFormerOnes() {
        var random = new SplittableRandom(1);
        random.ints(30_000, 0, 3_000).forEach(this::read);
        random.ints(100_000, 10_000, 13_000).forEach(this::read);

        assertThat(hits(10_000, 13_000)).isGreaterThan(2_900);
    }

    @Test
    void rowsThatAreReadInACycleReplaceFormerHotOnesToo() {
        for (int first = 0; first < 6_000; first += 300) {
            hits(first, first + 300);
            hits(first, first + 300);
        }

        for (int round = 0; round < 40; round++) {
            hits(10_000, 11_500);
        }

        assertThat(hits(10_000, 11_500)).isEqualTo(1_500);
    }

    @Test
    void aQueueFindsItsRows() {
        long hits = 0;
        for (int number = 0; number < 30_000; number++) {
            cache.offer(key(number + 1_500), null, () -> true);
            cache.update(key(number + 1_500), VALUE);
            hits += read(number) ? 1 : 0;
            cache.update(key(number), null);
        }

        assertThat(hits).isEqualTo(30_000 - 1_500);
    }

    @Test
    void aRowThatIsNotConfirmedIsNotAdded() {
        cache.offer(key(1), VALUE, () -> false);

        assertThat(cache.get(key(1))).isNull();
    }

    @Test
    void itTakesNoDirectMemoryOfTheJvm() {
        long before = directBytes();
        hits(0, 10_000);

        assertThat(directBytes() - before).isLessThan(MIB / 2);
    }

    private static long directBytes() {
        return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                .filter(pool -> pool.getName().equals("direct"))
                .mapToLong(BufferPoolMXBean::getMemoryUsed)
                .sum();
    }

    @Test
    void onlyARowThatWasReadEntersTheCache() {
        hits(0, 10_000);

        cache.update(key(-1), VALUE);
        read(-2);

        assertThat(cache.get(key(-1))).isNull();
        assertThat(cache.get(key(-2))).isNotNull();
    }

    @EnabledOnOs(OS.LINUX)
    @Test
    void aFewRowsTakeLittleMemoryInAHugeCache() throws IOException {
        long before = residentBytes();
        try (var huge = new RowCache(RowCache.BYTES_MAX)) {
            IntStream.range(0, 20_000).forEach(number -> huge.offer(key(number), VALUE, () -> true));

            assertThat(IntStream.range(0, 20_000)).allMatch(number -> huge.get(key(number)) != null);
            assertThat(residentBytes() - before).isLessThan(500 * MIB);
        }
    }

    private static long residentBytes() throws IOException {
        return 4_096
                * Long.parseLong(Files.readString(Path.of("/proc/self/statm")).split(" ", -1)[1]);
    }

    @Test
    void aShardAllocatesAtMostItsShareAlthoughItsSegmentsGrow() {
        AtomicLong allocated = new AtomicLong();
        try (Arena arena = Arena.ofConfined()) {
            SegmentAllocator counting = (bytes, alignment) -> {
                allocated.addAndGet(bytes);
                return arena.allocate(bytes, alignment);
            };
            var shard = new RowCacheShard(counting, MIB);
            IntStream.range(0, 100_000).forEach(number -> shard.offer(key(number), null, () -> true));
        }

        assertThat(allocated.get()).isBetween(MIB * 99L / 100, (long) MIB);
    }

    @Test
    void aClosedCacheKeepsNothing() {
        read(1);
        cache.close();

        cache.update(key(1), VALUE);
        read(2);

        assertThat(cache.get(key(1))).isNull();
        assertThat(cache.get(key(2))).isNull();
    }

    @Test
    void itStaysCorrectIfTheStackOverflowsAtAnyPoint() {
        for (int round = 0; round < 30; round++) {
            readAtEveryDepth(round * 1_000);
        }

        IntStream.range(0, 30_000)
                .mapToObj(number -> cache.get(key(number)))
                .filter(Objects::nonNull)
                .forEach(row -> assertThat(row.value).isEqualTo(VALUE));
        hits(0, 3_000);
        assertThat(hits(0, 100)).isPositive();
    }

    /** Returns the distance from the end of the stack. */
    @SuppressWarnings("InfiniteRecursion") // the overflow is the point
    private int readAtEveryDepth(int first) {
        int distance = 0;
        try {
            distance = readAtEveryDepth(first) + 1;
            if (distance < 1_000) {
                read(first + distance);
            }
        } catch (StackOverflowError _) {
            // The next caller has a little more room.
        }
        return distance;
    }

    @Test
    void onlyRowsThatWereDroppedCountAsAvoidableMisses() {
        hits(0, 100_000);

        assertThat(IntStream.range(0, 90_000).filter(number -> cache.isSampledAndDropped(key(number))))
                .hasSizeBetween(200, 450);
        assertThat(IntStream.range(100_000, 200_000)).noneMatch(number -> cache.isSampledAndDropped(key(number)));
    }

    @Test
    void theAdviceNeedsManyRecentMissesThatMoreMemoryWouldAvoid() {
        var clock = new AtomicLong();
        var statistics = new RowCacheStatistics(clock::get);
        count(statistics, 0, false);
        assertThat(statistics.advice()).as("rows that were never cached").isEmpty();

        count(statistics, 20, true);
        assertThat(statistics.advice()).as("a small share").isEmpty();

        count(statistics, 1, true);
        assertThat(statistics.advice().orElseThrow()).contains("50 % of the reads", "stateMemoryBytes");

        clock.addAndGet(TimeUnit.MINUTES.toNanos(1));
        assertThat(statistics.advice()).as("an idle state").isEmpty();
        count(statistics, 0, true);
        assertThat(statistics.advice()).as("a low rate").isEmpty();
        assertThat(statistics.hits()).isEqualTo(21 * 32_768);
        assertThat(statistics.misses()).isEqualTo(4 * 32_768);
    }

    private static void count(RowCacheStatistics statistics, int hitsPerMiss, boolean areAvoidable) {
        for (int miss = 1; miss <= 32_768; miss++) {
            IntStream.range(0, hitsPerMiss).forEach(_ -> statistics.hit());
            statistics.miss(areAvoidable && miss % RowCache.SAMPLING == 0);
        }
    }
}
