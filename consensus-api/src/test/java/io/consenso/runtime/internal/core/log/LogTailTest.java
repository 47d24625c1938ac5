// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.LogPosition;
import io.consenso.spi.Entry;
import io.consenso.spi.Host;
import io.consenso.spi.Log;
import io.consenso.spi.MemoryBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The tail must return the same results as if every change were durable immediately. */
final class LogTailTest {
    private final MapLog disk = new MapLog();
    private final AtomicLong nodeBytes = new AtomicLong();

    @Test
    void entriesAreVisibleBeforeTheyAreDurable() {
        LogTail tail = new LogTail(disk, 1 << 20, 1 << 20, nodeBytes);
        tail.append(1, puts(entry(1, 1), entry(2, 1)));
        assertThat(tail.lastIndex()).isEqualTo(2);
        assertThat(tail.entries(1, 3, 1 << 20)).hasSize(2);
        assertThat(disk.lastIndex()).isZero();
    }

    /** The cache could not give their memory back. */
    @Test
    void entriesCountAsCachedOnlyWhenTheyAreDurable() {
        LogTail tail = new LogTail(disk, 1 << 20, 1 << 20, nodeBytes);
        tail.append(1, puts(entry(1, 1), entry(2, 1)));
        assertThat(tail.cachedBytes()).isZero();
        tail.persisted(1);
        assertThat(tail.cachedBytes()).isGreaterThan(2L * entry(1, 1).size());
    }

    /**
     * A snapshot was installed, and an append arrived in the same run of the loop. The array in memory must not cover
     * the gap between the old and the new entries.
     */
    @Test
    void gapAfterAnInstalledSnapshotNeedsNoMemory() {
        LogTail tail = new LogTail(disk, 1 << 20, 1 << 20, nodeBytes);
        tail.append(1, puts(entry(1, 1)));
        long far = Long.MAX_VALUE / 2;
        tail.append(
                2,
                new Log.Batch(
                        Optional.empty(),
                        OptionalLong.of(1),
                        List.of(entry(far + 1, 2)),
                        Optional.of(new LogPosition(far, 2))));
        assertThat(tail.lastIndex()).isEqualTo(far + 1);
        assertThat(tail.entries(1, far + 2, 1 << 20)).containsExactly(entry(far + 1, 2));
    }

    /** Multi-Paxos replaces a vote that cannot be read any more. Neighbouring votes may be damaged, too. */
    @Test
    void damagedEntryIsReplacedWithoutReadingIt() {
        disk.apply(puts(entry(1, 1), entry(2, 1), entry(3, 1), entry(4, 1)));
        disk.damaged.addAll(List.of(2L, 4L));
        LogTail tail = new LogTail(disk, 1 << 20, 1 << 20, nodeBytes);
        tail.append(1, puts(entry(2, 2)));
        assertThat(tail.epochAt(2)).hasValue(2);
        assertThat(tail.entries(1, 4, 1 << 20)).containsExactly(entry(1, 1), entry(2, 2), entry(3, 1));
        assertThatThrownBy(() -> tail.entries(4, 5, 1 << 20)).isInstanceOf(UncheckedIOException.class);
        disk.apply(puts(entry(2, 2)));
        tail.persisted(1);
        assertThat(tail.entries(1, 4, 1 << 20)).containsExactly(entry(1, 1), entry(2, 2), entry(3, 1));
    }

    @Test
    void groupsShareOneLimitButKeepEntriesThatAreNotApplied() {
        Log.Batch three = puts(entry(1, 1), entry(2, 1), entry(3, 1));
        long size = entry(1, 1).size();
        LogTail first = new LogTail(disk, 3 * size, 1 << 20, nodeBytes);
        LogTail second = new LogTail(disk, 3 * size, 1 << 20, nodeBytes);
        disk.apply(three);

        for (LogTail tail : List.of(first, second)) {
            tail.append(1, three);
            tail.persisted(1);
            tail.applied(2, Long.MAX_VALUE);
        }

        assertThat(nodeBytes).hasValue(4 * size);
        assertThat(second.entries(1, 4, 1 << 20)).isEqualTo(three.entries());
        first.close();
        assertThat(nodeBytes).hasValue(size);
        second.release();
        assertThat(nodeBytes).hasValue(0);
    }

    @Test
    void returnsTheSameAsTheCompleteLog() {
        for (int seed = 0; seed < 300; seed++) {
            compareWithModel(new Random(seed), "seed " + seed);
        }
    }

    private static void compareWithModel(Random random, String seed) {
        MapLog disk = new MapLog();
        MapLog model = new MapLog();
        ArrayDeque<Log.Batch> unwritten = new ArrayDeque<>();
        LogTail tail = new LogTail(disk, 200, 1 << 20, new AtomicLong());
        long batch = 0;
        long durable = 0;
        for (int step = 0; step < 200; step++) {
            if (random.nextInt(3) == 0 && !unwritten.isEmpty()) {
                disk.apply(unwritten.remove());
                tail.persisted(++durable);
            } else if (random.nextInt(20) == 0) {
                tail.release();
            } else if (random.nextInt(40) == 0 && unwritten.isEmpty()) {
                tail = new LogTail(disk, 200, 1 << 20, new AtomicLong());
            } else {
                Log.Batch change = randomChange(random, model);
                batch++;
                model.apply(change);
                tail.append(batch, change);
                unwritten.add(change);
            }
            assertThat(tail.floor()).as(seed).isEqualTo(model.floor());
            assertThat(tail.lastIndex()).as(seed).isEqualTo(model.lastIndex());
            for (long i = model.floor().index(); i <= model.lastIndex() + 1; i++) {
                assertThat(tail.epochAt(i)).as(seed).isEqualTo(model.epochAt(i));
            }
            assertThat(readAll(tail)).as(seed).isEqualTo(readAll(model));
        }
    }

    /** The log changes while a read is in progress, and between its end and the next run. */
    @Test
    void readingAheadGivesTheEntriesOfTheModelWithoutTheDisk() {
        int served = 0;
        for (int seed = 0; seed < 100; seed++) {
            served += compareReadAhead(new Random(seed), "seed " + seed);
        }
        assertThat(served).isGreaterThan(1_000);
    }

    private static int compareReadAhead(Random random, String seed) {
        MapLog disk = new MapLog();
        LogTail tail = new LogTail(disk, 100, 1 << 20, new AtomicLong());
        QueueLane lane = new QueueLane();
        MemoryBudget budget = MemoryBudget.of(1 << 20);
        ReadAhead ahead = new ReadAhead(tail, lane, budget, () -> {});
        int served = 0;
        long from = 1;
        for (long batch = 1; batch < 200; batch++) {
            if (random.nextBoolean()) {
                lane.close();
            }
            Log.Batch change = randomChange(random, disk);
            tail.append(batch, change);
            disk.apply(change);
            tail.persisted(batch);
            ahead.beginRun();
            from = Math.max(from, disk.firstIndex());
            int readsBefore = disk.reads;
            long until = ahead.load(from, 300);
            if (until > from) {
                List<Entry> entries = ahead.entries(from, until, 1 << 20);
                assertThat(disk.reads).as(seed).isEqualTo(readsBefore);
                assertThat(entries).as(seed).isEqualTo(disk.entries(from, until, 1 << 20));
                served += tail.isInMemory(from) ? 0 : 1;
                from = disk.lastIndex() - random.nextInt(14);
            }
            ahead.endRun();
        }
        ahead.stop();
        assertThat(budget.usedBytes()).isZero();
        return served;
    }

    /** Runs its tasks when it is closed, and stays usable. */
    private static final class QueueLane implements Host.Lane {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private static List<Entry> readAll(io.consenso.spi.LogView log) {
        List<Entry> all = new ArrayList<>();
        long next = log.firstIndex();
        while (true) {
            List<Entry> some = log.entries(next, log.lastIndex() + 1, 100);
            if (some.isEmpty()) {
                return all;
            }
            all.addAll(some);
            next = all.getLast().index() + 1;
        }
    }

    private static Log.Batch randomChange(Random random, MapLog model) {
        long first = model.firstIndex();
        long last = model.lastIndex();
        if (random.nextInt(15) == 0 && last >= first) {
            long to = first + random.nextInt((int) (last - first + 1));
            long epoch = model.epochAt(to).orElse(1);
            return new Log.Batch(
                    Optional.empty(), OptionalLong.empty(), List.of(), Optional.of(new LogPosition(to, epoch)));
        }
        if (random.nextInt(60) == 0) {
            // Some entries may be below the new floor: they arrived before the snapshot was installed, in the same run.
            List<Entry> around = random.nextBoolean() ? List.of() : List.of(entry(last + 7, 9), entry(last + 8, 9));
            return new Log.Batch(
                    Optional.empty(), OptionalLong.of(last + 1), around, Optional.of(new LogPosition(last + 7, 9)));
        }
        OptionalLong truncate = OptionalLong.empty();
        long from = last + 1;
        if (random.nextInt(8) == 0) {
            from = Math.max(first, last - random.nextInt(12));
            if (random.nextBoolean()) {
                truncate = OptionalLong.of(from);
            }
        } else if (random.nextInt(10) == 0) {
            from = last + 2;
        }
        List<Entry> entries = new ArrayList<>();
        for (int i = random.nextInt(5); i >= 0; i--) {
            entries.add(entry(from, 1 + random.nextInt(9)));
            from++;
        }
        return new Log.Batch(Optional.empty(), truncate, entries, Optional.empty());
    }

    private static Entry entry(long index, long epoch) {
        return new Entry(index, epoch, Entry.Kind.COMMANDS, Bytes.ofLong(index * 31 + epoch));
    }

    private static Log.Batch puts(Entry... entries) {
        return new Log.Batch(Optional.empty(), OptionalLong.empty(), List.of(entries), Optional.empty());
    }

    /** A simple log in memory. */
    private static final class MapLog implements Log {
        private final TreeMap<Long, Entry> entries = new TreeMap<>();
        private final Set<Long> damaged = new HashSet<>();
        private LogPosition floor = LogPosition.ZERO;
        private int reads;

        void apply(Batch batch) {
            batch.truncateFrom().ifPresent(from -> entries.tailMap(from).clear());
            batch.entries().forEach(entry -> {
                entries.put(entry.index(), entry);
                damaged.remove(entry.index());
            });
            batch.compactTo().ifPresent(position -> {
                entries.headMap(position.index(), true).clear();
                floor = position;
            });
        }

        @Override
        public Optional<Bytes> hardState() {
            return Optional.empty();
        }

        @Override
        public LogPosition floor() {
            return floor;
        }

        @Override
        public long lastIndex() {
            return entries.isEmpty() ? floor.index() : entries.lastKey();
        }

        @Override
        public OptionalLong epochAt(long index) {
            if (index == floor.index()) {
                return OptionalLong.of(floor.epoch());
            }
            Entry entry = entries.get(index);
            return entry == null ? OptionalLong.empty() : OptionalLong.of(entry.epoch());
        }

        @Override
        public List<Entry> entries(long from, long toExclusive, long bytesMax) {
            reads++;
            List<Entry> found = new ArrayList<>();
            long bytes = 0;
            for (Map.Entry<Long, Entry> e :
                    entries.subMap(from, Math.max(from, toExclusive)).entrySet()) {
                bytes += e.getValue().size();
                if (bytes > bytesMax && !found.isEmpty()) {
                    break;
                }
                if (damaged.contains(e.getKey())) {
                    throw new UncheckedIOException(new IOException("entry " + e.getKey() + " is damaged"));
                }
                found.add(e.getValue());
            }
            return found;
        }
    }
}
