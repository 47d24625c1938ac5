// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.consenso.Bytes;
import io.consenso.internal.disk.MemoryRows;
import io.consenso.internal.memory.SharedBytes;
import io.consenso.runtime.ReplicaOptions;
import io.consenso.runtime.internal.node.FeedBudget;
import io.consenso.runtime.proto.SnapshotHeader;
import io.consenso.spi.Host;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOError;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a feed on a node whose other feeds have taken all heap. */
class SpilledEventsTest {
    private static final int EVENT_BYTES = 20 << 10;

    private final Host.Lane lane = Host.system().lane("test");
    private final FeedBudget budget = FeedBudget.of(0);
    private final SharedBytes.Account others = budget.heap().open();
    private final List<FileChannel> files = new ArrayList<>();
    private EventStore store;
    private long freeBytes = 1L << 40;
    private boolean isFailing;
    private int failures;
    private int last;

    @TempDir
    private Path directory;

    SpilledEventsTest() {
        others.set(budget.heapBytes());
        store = open(ReplicaOptions.defaults(), 0);
    }

    private EventStore open(ReplicaOptions options, long guaranteedBytes) {
        var retention = new RetentionBytes(
                guaranteedBytes, () -> freeBytes, budget.disk().open());
        return new EventStore("test", options, retention, budget, Host.system(), lane, () -> false, _ -> newFile());
    }

    private void reopen(ReplicaOptions.Builder options, long guaranteedBytes) {
        store.close();
        store = open(options.build(), guaranteedBytes);
    }

    private FileChannel newFile() throws IOException {
        if (isFailing) {
            failures++;
            throw new IOException("no space");
        }
        files.add(OverflowFiles.open(Files.createTempFile(directory, "events", null)));
        return files.getLast();
    }

    @AfterEach
    void closeReturnsEverything() {
        store.close();
        lane.close();
        assertThat(files).noneMatch(FileChannel::isOpen);
        assertThat(others.bytesOfOthers()).isZero();
    }

    private void emit(int count) {
        for (int i = 0; i < count; i++) {
            last++;
            store.add(last, 0, List.of(Bytes.wrap(new byte[EVENT_BYTES])), last);
            store.published(last);
        }
    }

    /** Reads the kept events, which must have no gap, and returns their number. */
    private long readAll() {
        Place first = store.find(Place.after(0), 0).keptFrom();
        Place next = first;
        while (next.isBefore(new Place(last, 1))) {
            EventStore.Found found = store.find(next, 1);
            var reader = new EventReader(
                    found.older() == null
                            ? found.segments().getFirst()
                            : found.older().read(next, 1).getFirst().events());
            while (reader.hasNext()) {
                reader.next();
                assertThat(reader.index()).isEqualTo(next.index() + next.ordinal());
                next = reader.after();
            }
        }
        return last + 1L - first.index() - first.ordinal();
    }

    @Test
    void anExactDropLeavesNoExpiredEventInAnOpenFile() throws IOException {
        reopen(ReplicaOptions.builder().feedRetention(Duration.ofMinutes(1)), 0);
        for (last = 1; last <= 30; last++) {
            store.add(last, 0, List.of(Bytes.wrap(new byte[EVENT_BYTES])), last * 10_000L);
            store.published(last);
        }
        last = 30;

        store.dropOld(20 * 10_000L + 60_001, true);
        assertThat(readAll()).isEqualTo(10);
        // The last events are in the heap.
        assertThat(openBytes() / EVENT_BYTES).isEqualTo(8);

        emit(5);
        assertThat(readAll()).isEqualTo(15);
        store.dropOld(Duration.ofHours(1).toMillis(), true);
        assertThat(openBytes()).isZero();
    }

    private long openBytes() throws IOException {
        long bytes = 0;
        for (FileChannel file : files) {
            bytes += file.isOpen() ? file.size() : 0;
        }
        return bytes;
    }

    @Test
    void keepsFeedBytesMaxInFewFiles() {
        emit(2_000);

        assertThat(readAll() * EVENT_BYTES / 1_024).isBetween(16_300L, 16_600L);
        assertThat(others.bytesOfOthers()).isLessThan(64 << 10);
        assertThat(files).filteredOn(FileChannel::isOpen).hasSizeLessThan(4);
    }

    @Test
    void aSmallVolumeDropsOnlyWhatTheConsumersHaveHandled() {
        freeBytes = 1 << 20;
        store.backlog().holdFor(new Backlog.Holder("outbox", Place.after(0)));
        emit(600);
        assertThat(readAll()).isEqualTo(600);

        store.backlog().holdFor(new Backlog.Holder("outbox", Place.after(600)));
        store.dropExpired(0);
        assertThat(readAll()).isLessThan(300);
    }

    @Test
    void anExplicitLimitHoldsEvenIfItEqualsTheDefault() {
        freeBytes = 1 << 20;
        reopen(ReplicaOptions.builder().feedBytesMax(16 << 20), 16 << 20);
        emit(600);

        assertThat(readAll()).isEqualTo(600);
    }

    @Test
    void anExplicitRetentionHoldsOnASmallVolume() {
        freeBytes = 1 << 20;
        reopen(ReplicaOptions.builder().feedRetentionBytes(1 << 30), Long.MAX_VALUE);
        emit(600);

        assertThat(readAll()).isEqualTo(600);
    }

    @Test
    void eventsWithoutRoomInTheHeapDoNotUseUpAnExplicitRetention() {
        reopen(ReplicaOptions.builder().feedRetentionBytes(1 << 20), Long.MAX_VALUE);
        store.moveTo(new MemoryRows());
        emit(400);
        store.dropExpired(0);

        assertThat(readAll() * EVENT_BYTES / 1_024).isBetween(5_000L, 5_400L);
    }

    @Test
    void eachFeedKeepsFeedBytesMaxIfTheVolumeHasRoomForAll() {
        freeBytes = 200 << 20;
        for (int i = 0; i < 7; i++) {
            budget.disk().open().set(48 << 20);
        }
        emit(800);

        assertThat(readAll()).isEqualTo(800);
    }

    @Test
    void aStartKeepsTheEventsThatItMovesToTheDisk() {
        others.set(0);
        emit(150);
        SnapshotHeader header =
                SnapshotHeader.newBuilder().setFeed(store.capture()).build();
        others.set(budget.heapBytes());
        freeBytes = 84 << 20;
        for (int i = 0; i < 63; i++) {
            budget.disk().open().set(1 << 20);
        }

        store.restore(header, last, new MemoryRows());
        store.completeRestore();
        store.dropExpired(0);

        assertThat(readAll()).isEqualTo(150);
    }

    @Test
    void restoredEventsDoNotKeepAVolumeFull() {
        var rows = new MemoryRows();
        store.moveTo(rows);
        emit(1_500);
        freeBytes = 0;

        store.restore(SnapshotHeader.newBuilder().setFeed(store.capture()).build(), last, rows);
        store.completeRestore();
        store.dropExpired(0);

        assertThat((readAll() * EVENT_BYTES) >> 20).isBetween(16L, 17L);
    }

    @Test
    void manyFeedsMayTakeMostOfAVolumeButLeaveRoomForCommands() {
        for (int i = 0; i < 63; i++) {
            budget.disk().open().set(20 << 20);
        }
        store.moveTo(new MemoryRows());
        freeBytes = 512 << 20;
        emit(1_000);
        store.dropExpired(0);
        assertThat(readAll()).isEqualTo(1_000);

        freeBytes = 128 << 20;
        emit(5);
        store.dropExpired(0);
        assertThat((readAll() * EVENT_BYTES) >> 20).isEqualTo(3);
    }

    @Test
    void aStateMachineThatSetsTheInterruptFlagClosesNoFile() {
        emit(20);
        Thread.currentThread().interrupt();
        try {
            emit(1);
            assertThat(readAll()).isEqualTo(21);
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void aFailingFileIsNotRetriedForEachSmallEvent() {
        isFailing = true;
        for (int index = 1; index <= 10_000; index++) {
            store.add(index, 0, List.of(Bytes.ofLong(index)), index);
        }

        assertThat(failures).isBetween(1, 100);
    }

    @Test
    void eventsStayInTheHeapWhileFilesFail() {
        isFailing = true;
        emit(20);
        isFailing = false;
        emit(1);

        assertThat(readAll()).isEqualTo(21);
        assertThat(others.bytesOfOthers()).isLessThan(64 << 10);
    }

    @Test
    void eventsMoveToTheDiskOfTheState() {
        emit(20);
        store.moveTo(new MemoryRows());
        emit(20);

        assertThat(readAll()).isEqualTo(40);
    }

    @Test
    void damageIsNotServed() throws IOException {
        emit(20);
        files.getFirst().write(ByteBuffer.wrap(new byte[] {1}), 100);

        assertThatThrownBy(this::readAll).isInstanceOf(IOError.class);
    }

    @Test
    void aSnapshotIsAnOrdinaryHeaderEvenIfItsEventsAreDroppedMeanwhile() throws IOException {
        emit(50);
        SnapshotHeader captured = SnapshotHeader.newBuilder()
                .setDigest(7)
                .setFeed(store.capture())
                .build();
        var out = new ByteArrayOutputStream();
        try (CapturedEvents events = store.captureSpilled()) {
            emit(1_500);
            events.writeHeader(captured, out);
        }

        var in = new ByteArrayInputStream(out.toByteArray());
        SnapshotHeader header = SnapshotHeader.parseDelimitedFrom(in);
        store.restore(header, 50, null);
        store.completeRestore();
        last = 50;
        assertThat(in).isEmpty();
        assertThat(header.getDigest()).isEqualTo(7);
        assertThat(header.getFeed().getSegmentMillisList())
                .isSorted()
                .hasSize(2 * header.getFeed().getSegmentsCount());
        assertThat(readAll()).isEqualTo(50);
    }
}
