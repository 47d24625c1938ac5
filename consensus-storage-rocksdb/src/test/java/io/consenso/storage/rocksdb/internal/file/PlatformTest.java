// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.consenso.Membership;
import io.consenso.PeerId;
import io.consenso.SnapshotMeta;
import io.consenso.spi.SnapshotStore;
import io.consenso.storage.rocksdb.DurableFiles;
import io.consenso.storage.rocksdb.RocksStorage;
import io.consenso.storage.rocksdb.Writes;
import java.io.FileOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the storage with the calls of other platforms. The flight recorder shows each force of a channel. */
class PlatformTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int WRITES = 20;

    private final Platform real = Platform.current();
    private final Path directory;

    PlatformTest(@TempDir Path directory) throws IOException {
        this.directory = directory.toRealPath();
    }

    @AfterEach
    void reset() {
        Platform.use(real);
    }

    @Test
    void theNameOfTheSystemSelectsThePlatform() {
        assertThat(Platform.named("Linux")).isEqualTo(Platform.LINUX);
        assertThat(Platform.named("FreeBSD")).isEqualTo(Platform.LINUX);
        assertThat(Platform.named("Mac OS X")).isEqualTo(Platform.MAC_OS);
        assertThat(Platform.named("Windows Server 2022")).isEqualTo(Platform.WINDOWS);
    }

    @Test
    @Tag("process")
    void onMacOsEachWriteAndEachFileIsForced() throws IOException {
        List<RecordedEvent> forced = forcedOn(Platform.MAC_OS);
        assertThat(forced).filteredOn(event -> isIn(event, "SegmentFile")).hasSizeGreaterThanOrEqualTo(WRITES);
        for (String writer : List.of("Identity", "HighWaterMark", "Segment", "SnapshotWriter")) {
            assertThat(forced).as("%s", writer).anyMatch(event -> isIn(event, writer) && !isOfDirectory(event));
        }
        assertThat(forced).anyMatch(PlatformTest::isOfDirectory);
    }

    /** Such a call would not flush the drive on macOS. */
    @Test
    void noClassSyncsADescriptorItself() throws IOException {
        for (String sources : List.of("../consensus-storage-rocksdb/src/main/java", "../cli/src/main/java")) {
            try (Stream<Path> files = Files.walk(Path.of(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(Files.readString(file).contains("getFD().sync()"))
                            .as("%s must call DurableFiles.sync", file)
                            .isFalse();
                }
            }
        }
    }

    @Test
    @Tag("process")
    void onWindowsNoDirectoryIsSynced() throws IOException {
        assertThat(forcedOn(Platform.WINDOWS)).noneMatch(PlatformTest::isOfDirectory);
    }

    @Test
    void anInterruptNeitherFailsASyncNorClosesTheFile() throws IOException {
        Platform.use(Platform.MAC_OS);
        Path file = directory.resolve("file");
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            Thread.currentThread().interrupt();
            try {
                DurableFiles.sync(out.getFD(), file);
            } finally {
                assertThat(Thread.interrupted()).isTrue();
            }
            out.write(1);
        }
    }

    /** The classes of the JDK are in a read-only image whose directories cannot be synced. */
    @Test
    void aDirectoryBelowAReadOnlyParentIsAccepted() {
        Path existing = Path.of(URI.create("jrt:/java.base/java/lang"));
        assertThatCode(() -> DurableFiles.syncParent(existing)).isInstanceOf(Exception.class);
        assertThatCode(() -> DurableFiles.createDirectories(existing)).doesNotThrowAnyException();
    }

    /** Creates a storage, writes entries and a snapshot, and reads them after a restart. */
    private List<RecordedEvent> forcedOn(Platform platform) throws IOException {
        Platform.use(platform);
        Path data = directory.resolve("data");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            fill(data);
            try (RocksStorage storage = RocksStorage.open(data, SELF)) {
                assertThat(storage.log(Writes.GROUP).lastIndex()).isEqualTo(10 * WRITES);
                assertThat(storage.snapshots(Writes.GROUP).latest()).isPresent();
            }
            recording.dump(events);
        }
        return RecordingFile.readAllEvents(events);
    }

    private static boolean isOfDirectory(RecordedEvent force) {
        return Files.isDirectory(Path.of(force.getString("path")));
    }

    private static boolean isIn(RecordedEvent force, String caller) {
        return force.getStackTrace().getFrames().stream()
                .anyMatch(frame -> frame.getMethod().getType().getName().endsWith("." + caller));
    }

    private static void fill(Path data) throws IOException {
        try (RocksStorage storage = RocksStorage.open(data, SELF)) {
            Writes.append(storage, 1, 10 * WRITES + 1);
            try (SnapshotStore.Writing snapshot =
                    storage.snapshots(Writes.GROUP).create(new SnapshotMeta(1, 1, Membership.of(List.of(SELF))))) {
                snapshot.out().write(1);
                snapshot.commit();
            }
        }
    }

    @Test
    @Tag("process")
    void onWindowsEachWriteIsForcedButNotTheTextLogOfRocksDb() throws IOException {
        List<RecordedEvent> forced = forcedOn(Platform.WINDOWS);
        assertThat(forced).noneMatch(event -> Path.of(event.getString("path")).endsWith("LOG"));
        assertThat(forced).filteredOn(event -> isIn(event, "SegmentFile")).hasSizeGreaterThanOrEqualTo(WRITES);
    }

    @Test
    @Tag("process")
    void onWindowsTheFileLockAloneGuardsTheDirectory() throws IOException {
        Platform.use(Platform.WINDOWS);
        try (RocksStorage storage = RocksStorage.open(directory, SELF)) {
            assertThat(storage.groups()).isEmpty();
            assertThat(directory).isDirectoryNotContaining("glob:**/OWNER-*");
            assertThatCode(() -> RocksStorage.open(directory, SELF).close()).hasMessageContaining("already open");
        }
    }

    @Test
    void onlyWindowsRepeatsAChangeOfAnOpenFile() throws IOException {
        AtomicInteger calls = new AtomicInteger();
        BusyFiles.Change change = () -> {
            if (calls.incrementAndGet() < 4) {
                throw new FileSystemException("file", null, "it is being used by another process");
            }
        };
        Platform.use(Platform.LINUX);
        assertThatCode(() -> BusyFiles.retry(change)).isInstanceOf(FileSystemException.class);
        assertThat(calls).hasValue(1);
        Platform.use(Platform.WINDOWS);
        BusyFiles.retry(change);
        assertThat(calls).hasValue(4);
    }
}
