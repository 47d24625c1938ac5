// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.testkit.archive;

import static org.assertj.core.api.Assertions.assertThat;

import io.consenso.Bytes;
import io.consenso.GroupIdentity;
import io.consenso.runtime.internal.history.store.Archive;
import io.consenso.runtime.internal.history.store.ArchivedHistory;
import io.consenso.runtime.internal.history.store.HistoryWriter;
import io.consenso.runtime.internal.history.store.LogPoint;
import io.consenso.runtime.internal.history.store.SnapshotPart;
import io.consenso.runtime.internal.history.store.SnapshotTime;
import io.consenso.runtime.internal.history.store.SnapshotUpload;
import io.consenso.runtime.internal.history.store.Verification;
import io.consenso.runtime.internal.wire.EntryCodec;
import io.consenso.runtime.internal.wire.PreparedEntry;
import io.consenso.runtime.proto.Style;
import io.consenso.spi.Entry;
import io.consenso.tests.fixtures.MemoryArchiveStore;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;

/** An archive in which entry n has the time n seconds, and the retention is 100 seconds. */
abstract class ArchiveFixture {
    static final GroupIdentity FIRST = new GroupIdentity(0xA1, 0);
    static final GroupIdentity RESTORED = new GroupIdentity(0xA1, -2);
    static final Duration RETENTION = Duration.ofSeconds(100);

    final MemoryArchiveStore store = new MemoryArchiveStore();
    final Archive archive = new Archive(store);
    HistoryWriter writer;
    ArchivedHistory history;

    @BeforeEach
    void register() throws IOException {
        writer = archive.writer("kv", FIRST, 1, RETENTION);
        history = writer.history();
    }

    static LogPoint at(long index) {
        return new LogPoint(index, index * 1000);
    }

    static List<Entry> entries(long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> new Entry(
                        index,
                        1,
                        Entry.Kind.COMMANDS,
                        EntryCodec.encode(
                                Style.ACTIVE,
                                new PreparedEntry(index * 1000, 0, 0, List.of(), List.of()),
                                Bytes.EMPTY)))
                .toList();
    }

    void append(long first, long last) throws IOException {
        assertThat(writer.append(at(first - 1), entries(first, last))).isEqualTo(at(last));
    }

    SnapshotUpload begin(LogPoint point, String... files) throws IOException {
        return begin(point, new SnapshotTime(0, point.timeMillis()), files);
    }

    SnapshotUpload begin(LogPoint point, SnapshotTime time, String... files) throws IOException {
        return writer.snapshot(
                point,
                time,
                Stream.of(files)
                        .map(Bytes::ofUtf8)
                        .map(file -> new SnapshotPart(7, file.length(), file.crc32c()))
                        .toList());
    }

    static SnapshotUpload.Source source(String... files) {
        Bytes whole = Bytes.ofUtf8(String.join("", files));
        return (offset, length) -> whole.slice((int) offset, (int) offset + length);
    }

    static long finish(SnapshotUpload upload, String... files) throws IOException {
        AtomicLong bytes = new AtomicLong();
        SnapshotUpload.Source counted = (offset, length) -> {
            bytes.addAndGet(length);
            return source(files).read(offset, length);
        };
        for (int steps = 0; !upload.step(counted); steps++) {
            assertThat(steps).isLessThan(100);
        }
        return bytes.get();
    }

    long snapshot(long index, String... files) throws IOException {
        return finish(begin(at(index), files), files);
    }

    String newestSnapshot() throws IOException {
        try (InputStream in = history.snapshots().getLast().open()) {
            return Bytes.wrap(in.readAllBytes()).toUtf8();
        }
    }

    List<Entry> logAfter(long index) throws IOException {
        List<Entry> all = new ArrayList<>();
        for (List<Entry> next = history.entriesAfter(index);
                !next.isEmpty();
                next = history.entriesAfter(index + all.size())) {
            all.addAll(next);
        }
        return all;
    }

    List<String> ranges() throws IOException {
        return Verification.of(history).ranges().stream()
                .map(range -> range.first().index() + "-" + range.last().index())
                .toList();
    }

    List<String> problems() throws IOException {
        return Verification.of(history).problems();
    }
}
