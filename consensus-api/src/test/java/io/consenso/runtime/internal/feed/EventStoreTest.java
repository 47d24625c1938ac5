// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.consenso.Bytes;
import io.consenso.internal.disk.MemoryRows;
import io.consenso.internal.disk.ReservedRows.Family;
import io.consenso.internal.memory.SharedBytes;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.files.StateFiles;
import io.consenso.runtime.internal.node.FeedBudget;
import io.consenso.spi.Host;
import io.consenso.spi.StateDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EventStoreTest {
    private final Host.Lane lane = Host.system().lane("test");
    private final MemoryRows rows = new MemoryRows();
    private final FeedBudget budget = FeedBudget.of(0);

    @TempDir
    private Path directory;

    private FileChannel newFile(long bytes) throws IOException {
        return OverflowFiles.open(Files.createTempFile(directory, "events", null));
    }

    @AfterEach
    void closeLane() {
        lane.close();
    }

    /** Returns a store on disk with one event in each of the entries 1 to 100, at the time 0. */
    private EventStore filled(ReplicaOptions.Builder options) {
        ReplicaOptions small = options.feedBytesMax(1_000).build();
        var store = new EventStore("test", small, fixed(), budget, Host.system(), lane, () -> false, this::newFile);
        store.moveTo(rows);
        for (int index = 1; index <= 100; index++) {
            store.add(index, 0, List.of(Bytes.wrap(new byte[100])), 0);
        }
        return store;
    }

    private static RetentionBytes fixed() {
        return new RetentionBytes(Long.MAX_VALUE, () -> 0, new SharedBytes().open());
    }

    @ParameterizedTest
    @CsvSource({"114, 25", "8, 16", "200, 60", "100000, 60"})
    void theDefaultRetentionLeavesMostOfASmallVolumeFree(long volumeMebibytes, long keptMebibytes) {
        ReplicaOptions options = ReplicaOptions.defaults();
        AtomicLong used = new AtomicLong();
        var retention = new RetentionBytes(
                0, () -> (volumeMebibytes << 20) - used.get(), budget.disk().open());
        var store = new EventStore("test", options, retention, budget, Host.system(), lane, () -> false, this::newFile);
        store.moveTo(rows);
        for (int index = 1; index <= 256; index++) {
            store.add(index, 0, List.of(Bytes.wrap(new byte[256 << 10])), 0);
            store.dropExpired(0);
            store.published(index);
            used.set(store.bytes());
        }

        assertThat(store.bytes() >> 20).isBetween(keptMebibytes, keptMebibytes + 5);
    }

    @Test
    void theDefaultRetentionRisesAgainWhenSpaceIsFreed() {
        ReplicaOptions options = ReplicaOptions.defaults();
        AtomicLong free = new AtomicLong(40 << 20);
        var retention = new RetentionBytes(0, free::get, budget.disk().open());
        var store = new EventStore("test", options, retention, budget, Host.system(), lane, () -> false, this::newFile);
        store.moveTo(rows);
        for (int index = 1; index <= 4_096; index++) {
            free.set(index < 2_048 ? 40 << 20 : 1L << 40);
            store.add(index, 0, List.of(Bytes.wrap(new byte[16 << 10])), 0);
            store.dropExpired(0);
            store.published(index);
        }

        assertThat(store.bytes() >> 20).isGreaterThan(45);
    }

    @Test
    void aDropCountsTheSpaceThatItFreesUntilSomethingElseHasTakenIt() {
        var time = new ManualTime();
        AtomicLong free = new AtomicLong(1L << 40);
        var retention = new RetentionBytes(0, free::get, budget.disk().open());
        var store = new EventStore(
                "test", ReplicaOptions.defaults(), retention, budget, time, time, () -> false, this::newFile);
        store.moveTo(rows);
        for (int index = 1; index <= 4 * 100; index++) {
            store.add(index, 0, List.of(Bytes.wrap(new byte[256 << 10])), 0);
            store.published(index);
        }
        LongUnaryOperator keptMebibytesAfterSeconds = seconds -> {
            for (int i = 0; i < seconds; i++) {
                long before = time.nanos;
                time.nanos = before + Duration.ofSeconds(1).toNanos();
                retention.invalidate();
                store.dropExpired(0);
            }
            store.updateFigures();
            return store.bytes() >> 20;
        };

        // Beyond the margin, 20 MiB are free. Up to 4 MiB of the events are in the heap.
        free.set((64 + 20) << 20);
        assertThat(keptMebibytesAfterSeconds.applyAsLong(30)).isBetween(60L, 66L);

        free.addAndGet((100L << 20) - store.bytes());
        assertThat(keptMebibytesAfterSeconds.applyAsLong(600)).isBetween(60L, 66L);

        free.set((64 + 20) << 20);
        assertThat(keptMebibytesAfterSeconds.applyAsLong(600)).isBetween(20L, 30L);
    }

    private static long firstIndex(EventStore store) {
        Place keptFrom = store.find(Place.after(0), 0).keptFrom();
        return keptFrom.index() + keptFrom.ordinal();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50, 97})
    void heldEventsOutliveTheRetention(int held) {
        EventStore store = filled(ReplicaOptions.builder().feedRetentionBytes(1).feedRetention(Duration.ofMillis(1)));
        store.published(100);

        store.backlog().holdFor(new Backlog.Holder("outbox", new Place(held, 0)));
        store.dropExpired(1_000);
        assertThat(firstIndex(store)).isBetween(held - 3L, (long) held);

        store.backlog().holdFor(null);
        store.dropExpired(1_000);
        assertThat(firstIndex(store)).isEqualTo(101);
        assertThat(rows.view().all(Family.EVENTS)).isEmpty();
    }

    @Test
    void noEventIsDroppedBeforeItIsPublished() {
        EventStore store = filled(ReplicaOptions.builder().feedRetention(Duration.ofMillis(1)));
        store.published(20);

        store.dropExpired(1_000);

        assertThat(firstIndex(store)).isEqualTo(21);
    }

    @Test
    void aReadNeverSkipsRowsThatHaveGoneMeanwhile() {
        EventStore store = filled(ReplicaOptions.builder().feedRetentionBytes(1_000));
        OlderEvents older = store.find(Place.after(0), 100).older();
        assertThat(older.read(Place.after(0), 100)).isNotEmpty();

        store.published(100);
        store.dropExpired(0);

        assertThat(older.read(Place.after(0), 100)).isEmpty();
    }

    /** Runs no timer by itself. */
    private static final class ManualTime implements Host, Host.Lane {
        private final List<Runnable> timers = new CopyOnWriteArrayList<>();
        private volatile long nanos;

        @Override
        public long wallMillis() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return Host.system().random();
        }

        @Override
        public Host.Lane lane(String name) {
            return this;
        }

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void after(long delayNanos, Runnable task) {
            timers.add(task);
        }

        @Override
        public void close() {}
    }

    @Test
    void theEndOfABurstLeavesTheEventsOfTheNextOne() throws InterruptedException {
        var time = new ManualTime();
        ReplicaOptions options = ReplicaOptions.builder().feedBytesMax(1_000).build();
        var store = new EventStore("test", options, fixed(), budget, time, time, () -> true, this::newFile);
        List<Bytes> many = Collections.nCopies(50, Bytes.wrap(new byte[100]));
        store.add(1, 0, many, 0);
        store.published(1);
        time.nanos = Duration.ofHours(1).toNanos();

        Thread ending = new Thread(time.timers.getFirst());
        synchronized (store) {
            ending.start();
            while (ending.isAlive() && ending.getState() != Thread.State.BLOCKED) {
                ending.join(1);
            }
            store.add(2, 0, many, 0);
        }
        ending.join();

        assertThat(store.find(Place.after(1), 0).keptFrom())
                .matches(kept -> !Place.after(1).isBefore(kept));
        assertThat(store.find(Place.after(1), 100).older().read(Place.after(1), 100))
                .isNotEmpty();
    }

    private static EventBlock mebibyte(int index) {
        return new EventBlock(Place.after(index - 1), Place.after(index), Bytes.wrap(new byte[1 << 20]), 0, 0);
    }

    /** That may wait for a disk. In a simulation, a lane that waits for a lock meanwhile stops all others for good. */
    @Test
    void anOverflowIsReadAndClosedWhileItCreatesAFile() {
        var overflow = new AtomicReference<Overflow>();
        List<FileChannel> files = new ArrayList<>();
        overflow.set(new Overflow("test", () -> 20L << 20, bytes -> {
            FutureTask<List<OlderEvents.Part>> read =
                    new FutureTask<>(() -> overflow.get().read(Place.after(0), 1));
            new Thread(read).start();
            assertThat(read)
                    .succeedsWithin(Duration.ofSeconds(30))
                    .asInstanceOf(LIST)
                    .hasSize(1);
            overflow.get().close();
            files.add(newFile(bytes));
            return files.getFirst();
        }));

        overflow.get().append(mebibyte(1));

        assertThat(files).singleElement().matches(file -> !file.isOpen());
    }

    @Test
    void anotherThreadMayCreateTheDirectoryOfAnOverflowAtTheSameTime() throws IOException {
        Path state = directory.resolve("group/state");
        StateFiles.create(state, new StateDisk() {
            @Override
            public void sync(Path path) throws IOException {
                Files.createDirectories(state);
            }
        });

        assertThat(state).isDirectory();
    }

    @Test
    void anOverflowKeepsTheNewestBlocksAcrossItsFiles() {
        var overflow = new Overflow("test", () -> 20L << 20, this::newFile);
        for (int index = 1; index <= 50; index++) {
            byte[] events = new byte[1 << 20];
            events[events.length - 1] = (byte) index;
            overflow.append(new EventBlock(Place.after(index - 1), Place.after(index), Bytes.wrap(events), 0, 0));
        }

        assertThat(overflow.keptFrom()).isEqualTo(Place.after(30));
        assertThat(overflow.read(Place.after(29), 1)).isEmpty();
        for (int index = 31; index <= 50; index++) {
            assertThat(overflow.read(Place.after(index - 1), 1)
                            .getFirst()
                            .events()
                            .get((1 << 20) - 1))
                    .isEqualTo((byte) index);
        }
        overflow.close();
    }
}
