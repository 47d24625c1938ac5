// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.consenso.Bytes;
import io.consenso.PeerId;
import io.consenso.internal.disk.BudgetedDisk;
import io.consenso.internal.disk.SpaceState;
import io.consenso.spi.Entry;
import io.consenso.spi.Log;
import io.consenso.spi.Storage.GroupBatch;
import io.consenso.spi.StorageFullException;
import io.consenso.storage.rocksdb.internal.log.file.Blocks;
import io.consenso.storage.rocksdb.internal.log.table.RocksLog;
import io.consenso.storage.rocksdb.internal.space.OutdatedCopies;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.space.StateVolume;
import io.consenso.storage.rocksdb.internal.space.Volume;
import java.io.File;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests a storage on a simulated volume, which reports its free space but refuses no write. */
final class SpaceBudgetTest {
    private static final PeerId SELF = PeerId.of("a");
    private static final int KIB = 1 << 10;
    private static final long MIB = 1 << 20;
    private static final long VOLUME = 16 * MIB;
    private static final RocksOptions OPTIONS =
            RocksOptions.builder().journalBytesMax(VOLUME).fsync(false).build();

    @TempDir
    Path root;

    private final AtomicLong usedByOthers = new AtomicLong();
    private final AtomicLong leastFree = new AtomicLong(Long.MAX_VALUE);
    private final Set<String> asked = ConcurrentHashMap.newKeySet();

    private RocksStorage open(long volumeBytes, RocksOptions options) throws IOException {
        RocksStorage storage = RocksStorage.open(root, SELF, options, new Volume(() -> volumeBytes, () -> {
            long free = volumeBytes - usedByOthers.get() - size("");
            leastFree.accumulateAndGet(free, Math::min);
            return Math.max(0, free);
        }));
        storage.onSnapshotNeeded(asked::add);
        return storage;
    }

    private long size(String path) {
        return size(root.resolve(path).toFile());
    }

    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Arrays.stream(children).mapToLong(SpaceBudgetTest::size).sum();
    }

    /** RocksDB deletes the old tables just after it has reported the end of a compaction. */
    private void assertShrinksBelow(long bytes) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
        while (size("") >= bytes && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        assertThat(size("")).isLessThan(bytes);
    }

    private static void append(RocksStorage storage, String group, int count, int bytes) throws IOException {
        for (int i = 0; i < count; i++) {
            long index = storage.log(group).lastIndex() + 1;
            Entry entry = new Entry(index, 1, Entry.Kind.COMMANDS, Bytes.wrap(new byte[bytes]));
            storage.write(List.of(new GroupBatch(group, Writes.put(List.of(entry)))));
        }
    }

    private static void compact(RocksStorage storage, String group) throws IOException {
        storage.write(
                List.of(new GroupBatch(group, Writes.compact(storage.log(group).lastIndex(), 1))));
    }

    private static List<Entry> entries(RocksStorage storage, String group) {
        return storage.log(group).entries(1, Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @ParameterizedTest
    @CsvSource({"96, 24, 4, 12", "128, 32, 4, 16", "512, 128, 8, 64", "1024, 256, 16, 64", "1000000, 256, 16, 64"})
    void theDefaultsFollowTheVolume(long volume, long journal, long segment, long reserve) {
        AtomicLong free = new AtomicLong(reserve * MIB);
        SpaceBudget budget = new SpaceBudget(
                "a", new Volume(() -> volume * MIB, free::get), RocksStorage.spaceLimits(RocksOptions.defaults()));

        assertThat(budget.journalBytesMax()).isEqualTo(journal * MIB);
        assertThat(budget.segmentBytes()).isEqualTo(segment * MIB);
        assertThat(budget.measure()).isEqualTo(SpaceState.SCARCE);
        free.decrementAndGet();
        assertThat(budget.measure()).isEqualTo(SpaceState.LOW);
    }

    @Test
    void aJournalSizeThatIsSetAndCutIsReported() {
        Logger logger = (Logger) LoggerFactory.getLogger(RocksStorage.class);
        Level level = logger.getLevel();
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.start();
        logger.setLevel(Level.WARN);
        logger.addAppender(log);
        try {
            for (long mib : List.of(32L, 256L, 33L)) {
                RocksOptions options =
                        RocksOptions.builder().journalBytesMax(mib * MIB).build();
                Volume volume = new Volume(() -> 128 * MIB, () -> 128 * MIB);
                assertThat(new SpaceBudget("of " + mib, volume, RocksStorage.spaceLimits(options)).journalBytesMax())
                        .isEqualTo(32 * MIB);
            }
        } finally {
            logger.detachAppender(log);
            logger.setLevel(level);
        }
        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .singleElement()
                .asString()
                .startsWith("of 33: journalBytesMax is cut to 32 MiB");
    }

    @Test
    void commandsKeepClearOfTheSpaceThatACompactionNeeds() {
        SpaceBudget budget = new SpaceBudget(
                "a", new Volume(() -> 800 * MIB, () -> 350 * MIB), RocksStorage.spaceLimits(RocksOptions.defaults()));

        budget.claimForLog(300 * MIB);

        assertThat(budget.recentState()).isEqualTo(SpaceState.LOW);
        assertThat(budget.allows(SpaceBudget.Use.LOG_GROWTH, 16 * MIB))
                .as("commands in progress")
                .isTrue();
        budget.claimForLog(0);
        assertThat(budget.recentState()).isEqualTo(SpaceState.ENOUGH);
    }

    @Test
    void aFetchMayUseTheRoomForCompactions() {
        SpaceBudget budget = new SpaceBudget(
                "a", new Volume(() -> 800 * MIB, () -> 350 * MIB), RocksStorage.spaceLimits(RocksOptions.defaults()));
        var disk = new StateVolume(budget, new OutdatedCopies(root), Duration.ZERO);
        long available = disk.availableBytes();

        budget.setStates(new SpaceBudget.States(300 * MIB, 40 * MIB, 128 * MIB));

        assertThat(disk.availableBytes()).isEqualTo(available - 200 * MIB);
        assertThat(disk.availableBytesForFetch()).isEqualTo(available);
    }

    @Test
    void onlyOutdatedCopiesAreDeletedAndOnlyIfAGroupNeedsTheRoom() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            Path outdated = Files.createDirectories(root.resolve("outdated-1/log"));
            Path damaged = Files.createDirectories(root.resolve("damaged-1/log"));
            Path packed = Files.createFile(root.resolve("outdated-1.tar.gz"));
            OutdatedCopies.label(outdated.getParent(), List.of("g"));
            usedByOthers.set(VOLUME);
            ((BudgetedDisk) storage.stateDisk()).needRoom("other");
            storage.reclaim();
            assertThat(outdated).exists();

            ((BudgetedDisk) storage.stateDisk()).needRoom("g");
            storage.reclaim();

            assertThat(outdated.getParent()).doesNotExist();
            assertThat(damaged).exists();
            assertThat(packed).exists();
        }
    }

    @Test
    void closingBeginsNoCheckpoint() throws IOException {
        RocksOptions options = RocksOptions.builder().journalBytesMax(MIB).build();
        RocksStorage.open(root, SELF, options).close();
        File rocks = root.resolve("log/rocksdb").toFile();
        String[] tables = rocks.list((_, name) -> name.endsWith(".sst"));

        try (RocksStorage storage = RocksStorage.open(root, SELF, options)) {
            // The second entry begins a file, and closing interrupts the creation of the next one.
            append(storage, "g", 2, 40_000);
        }

        assertThat(rocks.list((_, name) -> name.endsWith(".sst"))).containsExactlyInAnyOrder(tables);
    }

    @Test
    void aReserveThatIsSetDoesNotFollowTheVolume() {
        RocksOptions options = RocksOptions.builder().freeBytesMin(64 * MIB).build();

        assertThat(new SpaceBudget("a", new Volume(() -> 128 * MIB, () -> 63 * MIB), RocksStorage.spaceLimits(options))
                        .measure())
                .isEqualTo(SpaceState.LOW);
    }

    @Test
    void refusesANewStorageOnATinyVolumeButOpensAnExistingOne() throws IOException {
        assertThatThrownBy(() -> open(64 * MIB, RocksOptions.defaults()))
                .isInstanceOfSatisfying(
                        UnusableStorageException.class,
                        e -> assertThat(e.kind()).isEqualTo(UnusableStorageException.Kind.FULL))
                .hasMessageContaining("at least 96 MiB, this one has 64 MiB");
        assertThat(root).isEmptyDirectory();

        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 3, KIB);
        }
        try (RocksStorage storage = open(64 * MIB, RocksOptions.defaults())) {
            assertThat(entries(storage, "g")).hasSize(3);
        }
    }

    /** Only the storage asks for snapshots. Entries of four groups alternate, so no table can be dropped whole. */
    @Test
    @Tag("slow")
    void writesSeveralTimesItsVolumeAndKeepsHalfOfTheReserve() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            for (int i = 0; i < 3 * VOLUME / (200 * KIB); i++) {
                append(storage, "g" + i % 4, 1, 200 * KIB);
                storage.reclaim();
                for (String group : List.copyOf(asked)) {
                    asked.remove(group);
                    compact(storage, group);
                }
            }
        }
        assertThat(leastFree).hasValueGreaterThan(VOLUME / 16);
    }

    /** Each write takes a block of the journal, and the log is too short for a snapshot. */
    @Test
    void smallWritesNeverUseTheReserve() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", (int) (VOLUME / Blocks.BYTES), 8);
        }
        assertThat(leastFree).hasValueGreaterThan(VOLUME / 2);
    }

    @Test
    void writesThatAreLargerThanAFileKeepTheJournalAtItsLimit() throws IOException {
        try (RocksStorage storage = open(1024 * MIB, CrashImage.SMALL)) {
            for (int i = 0; i < 40; i++) {
                compact(storage, "g");
                append(storage, "g", 1, 20 * KIB);
            }
        }
        assertThat(size("log/journal")).isLessThanOrEqualTo(CrashImage.SMALL.journalBytesMax() + 16 * KIB);
    }

    @Test
    void aWriteWithoutSpaceChangesNothingAndSucceedsLater() throws IOException {
        long last;
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 1, KIB);
            usedByOthers.set(VOLUME);
            assertThatThrownBy(() -> append(storage, "g", 20, 200 * KIB)).isInstanceOf(StorageFullException.class);
            last = storage.log("g").lastIndex();
            assertThat(entries(storage, "g")).hasSize((int) last);

            usedByOthers.set(0);
            append(storage, "g", 10, 200 * KIB);
        }
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            assertThat(entries(storage, "g")).hasSize((int) last + 10);
        }
    }

    @Test
    void votesMayUseTheLastPartOfTheReserve() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 1, KIB);
            storage.reclaim();
            usedByOthers.set(VOLUME - size("") - MIB);
            // Each takes a whole file, with entries that RocksDB has no room for.
            append(storage, "g", 1, (int) MIB - 3 * Blocks.BYTES - KIB);
            append(storage, "g", 1, (int) MIB - KIB);
            assertThatThrownBy(() -> append(storage, "g", 1, 200 * KIB)).isInstanceOf(StorageFullException.class);

            Writes.write(storage, Writes.vote("again"));

            assertThat(storage.log("g").hardState()).contains(Bytes.ofUtf8("again"));
        }
    }

    @Test
    void aSnapshotFreesJournalAndRocksDbWithoutAnotherWrite() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 35, 200 * KIB);
            append(storage, "quiet", 1, KIB);
            usedByOthers.set(VOLUME - size("") - MIB);
            storage.reclaim();
            assertThat(asked).containsExactly("g");

            compact(storage, "g");
            storage.reclaim();

            assertShrinksBelow(3 * MIB);
            assertThat(entries(storage, "quiet")).hasSize(1);
        }
    }

    @Tag("process") // waits for the thread
    @Test
    void noticesLowSpaceByItself() throws Exception {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 1, 200 * KIB);
            CompletableFuture<String> needed = new CompletableFuture<>();
            storage.onSnapshotNeeded(needed::complete);
            usedByOthers.set(VOLUME - size("") - MIB);

            assertThat(needed.get(1, TimeUnit.MINUTES)).isEqualTo("g");
        }
    }

    @Test
    void deletesALargeFileThatIsStillTheLastOne() throws IOException {
        try (RocksStorage storage = open(VOLUME, OPTIONS)) {
            append(storage, "g", 1, 9 << 20);
            compact(storage, "g");
            storage.reclaim();
            storage.reclaim();

            assertShrinksBelow(4 * MIB);
        }
    }

    @Test
    void spaceAndHeapOfARemovedGroupComeBackOnALargeVolume() throws IOException {
        try (RocksStorage storage = open(1024 * MIB, OPTIONS)) {
            append(storage, "g", 20, 200 * KIB);
            append(storage, "other", 1, KIB);
            storage.checkpoint();
            append(storage, "g", 20, 200 * KIB);
            WeakReference<Log> log = new WeakReference<>(storage.log("g"));

            storage.removeGroup("g");
            storage.reclaim();

            assertShrinksBelow(3 * MIB);
            assertThat(entries(storage, "other")).hasSize(1);
            storage.reclaim();
            System.gc();
            assertThat(log.get()).isNull();
        }
    }

    /** RocksDB cannot create a table while its directory has another name. */
    @Test
    void aFailedCheckpointChangesNothingAndCanBeRepeated() throws IOException {
        Path database = root.resolve("log/rocksdb");
        try (RocksStorage storage = open(1024 * MIB, OPTIONS)) {
            Writes.append(storage, 1, 51);
            storage.checkpoint();
            Writes.append(storage, 51, 101);
            append(storage, "new", 1, KIB);
            Path away = Files.move(database, root.resolve("away"));
            assertThatThrownBy(storage::checkpoint).hasMessageContaining("RocksDB");
            assertThat(entries(storage, Writes.GROUP)).isEqualTo(Writes.entries(1, 101, 1));

            Files.move(away, database);
            storage.checkpoint();

            assertThat(((RocksLog) storage.log(Writes.GROUP)).journal().at(100)).isNull();
        }
        try (RocksStorage storage = open(1024 * MIB, OPTIONS)) {
            assertThat(entries(storage, Writes.GROUP)).isEqualTo(Writes.entries(1, 101, 1));
            assertThat(entries(storage, "new")).hasSize(1);
        }
    }
}
