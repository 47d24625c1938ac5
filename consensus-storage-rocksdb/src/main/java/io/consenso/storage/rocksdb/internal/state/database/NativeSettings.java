// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.internal.memory.SharedBytes;
import io.consenso.storage.rocksdb.internal.file.TableFormat;
import io.consenso.storage.rocksdb.internal.space.SpaceBudget;
import io.consenso.storage.rocksdb.internal.state.budget.MemtableLimit;
import io.consenso.storage.rocksdb.internal.state.budget.SharedFiles;
import io.consenso.storage.rocksdb.internal.state.budget.SharedMemory;
import io.consenso.storage.rocksdb.internal.state.budget.SharedSpace;
import io.consenso.storage.rocksdb.internal.state.budget.StateBudget;
import io.consenso.storage.rocksdb.internal.state.cache.RowCache;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Properties;
import org.rocksdb.AbstractNativeReference;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;

/** Creates the options of a {@link StateDatabase}, and owns their native objects. */
final class NativeSettings implements AutoCloseable {
    private static final long MIB = 1L << 20;
    private static final long BUFFER_STEP_BYTES = 4 << 10;
    private static final long FILE_BYTES_MAX = 32 * MIB;

    private final Deque<AbstractNativeReference> natives = new ArrayDeque<>();
    private final Tuning tuning;
    private final Path directory;
    private final SharedMemory memory;
    private final SharedMemory.Natives shared;
    private final SharedFiles files;
    private final SharedBytes.Account buffer;
    private final BloomFilter filter;
    private final PlainTables plainTables = new PlainTables();
    private final Optional<SharedSpace> space;
    private final SpaceBudget volume;

    /** The size of a file, and the unit of the levels. It shrinks with the volume, so that compactions fit there. */
    private final long fileBytes;

    private int fileLimit;
    private boolean limitsOwnMemtables;
    private boolean limitsOwnFiles;

    NativeSettings(Tuning tuning, Path directory) {
        this.tuning = tuning;
        this.directory = directory;
        StateBudget budget = StateBudget.find(directory);
        files = budget.files();
        space = budget.space();
        volume = space.map(SharedSpace::budget).orElseGet(() -> SpaceBudget.of(directory));
        long volumeBytes = space.isPresent() ? volume.totalBytes() : Long.MAX_VALUE;
        fileBytes = Math.max(MIB, Math.min(FILE_BYTES_MAX, volumeBytes / 256));
        OptionalLong ownBytes = tuning.ownMemoryBytes();
        memory = ownBytes.isPresent() ? ownMemory(ownBytes.getAsLong()) : budget.memory();
        shared = memory.acquire();
        buffer = memory.buffers().open();
        filter = keep(new BloomFilter(10));
    }

    /** Returns a new object for each family, because the application may change the one of its table. */
    private BlockBasedTableConfig blocks(String family) {
        // Indexes and filters grow with the state. In parts and in the cache, they take bounded memory.
        return TableFormat.portable()
                .setBlockCache(shared.cache())
                .setFilterPolicy(filter)
                .setIndexType(IndexType.kTwoLevelIndexSearch)
                .setPartitionFilters(true)
                .setCacheIndexAndFilterBlocks(true)
                .setCacheIndexAndFilterBlocksWithHighPriority(true)
                .setPinTopLevelIndexAndFilter(true)
                .setBlockSize(blockBytes(family));
    }

    private static SharedMemory ownMemory(long bytes) {
        if (bytes < MIB) {
            throw new IllegalArgumentException("memoryBytes() must be at least 1 MiB, but is " + bytes);
        }
        return new SharedMemory(bytes, bytes / 4);
    }

    Path directory() {
        return directory;
    }

    /** Returns the size of the caches and memtables, which other states may share. */
    long memoryBytes() {
        return memory.bytes();
    }

    RowCache rowCache() {
        return shared.rows();
    }

    PlainTables plainTables() {
        return plainTables;
    }

    /** Limits the writes in the heap. By default, one state may hold 4 MiB, and all states of a node 16 MiB. */
    long bufferBytes() {
        return Math.min(memory.memtableBytesOfOne() / 8, buffer.limit(memory.memtableBytesOfOne() / 2));
    }

    /** Counts in steps, so that most commands write nothing that the states share. */
    void setBuffered(long bytes) {
        buffer.set(bytes - bytes % BUFFER_STEP_BYTES);
    }

    /** Returns what limits the memtables, unless the application has set a limit in {@link #database}. */
    Optional<MemtableLimit> memtableLimit() {
        return limitsOwnMemtables ? Optional.empty() : Optional.of(memory.memtables());
    }

    /** Returns what limits the open files, unless the application has set a limit in {@link #database}. */
    Optional<SharedFiles> sharedFiles() {
        return limitsOwnFiles ? Optional.empty() : Optional.of(files);
    }

    SpaceBudget spaceBudget() {
        return volume;
    }

    /** Returns what keeps compactions within the budget, unless the state is outside a storage. */
    Optional<SharedSpace> sharedSpace() {
        return space;
    }

    /** A compaction below the base level needs space for about eleven files, until the next snapshot. */
    long compactionBytesMax() {
        return 11 * fileBytes;
    }

    /** On a small volume, a few large memtables would make level 0 too large for one compaction. */
    private long memtableBytes() {
        long bytes = memory.memtableBytesOfOne() / 2;
        return fileBytes < FILE_BYTES_MAX ? Math.min(bytes, 2 * fileBytes) : bytes;
    }

    /** Returns the value of {@code max_open_files} in {@link #database}. */
    int fileLimit() {
        return fileLimit;
    }

    <T extends AbstractNativeReference> T keep(T object) {
        natives.push(object);
        return object;
    }

    DBOptions database(boolean isNew) throws IOException {
        DBOptions options = keep(new DBOptions())
                .setDbWriteBufferSize(memory.memtableBytesOfOne())
                .setMaxBackgroundJobs(3)
                .setMaxOpenFiles(SharedFiles.LIMIT_MAX)
                // Each shard keeps at least one file open.
                .setTableCacheNumshardbits(2)
                .setSkipStatsUpdateOnDbOpen(true)
                // Each capture copies the manifest.
                .setMaxManifestFileSize(MIB)
                // The sync of a large file would delay the syncs of the log.
                .setBytesPerSync(MIB)
                .setAllowFAllocate(false)
                // The files of a dropped table are deleted in the background.
                .setAvoidUnnecessaryBlockingIO(true)
                .setStatsDumpPeriodSec(0)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setMaxLogFileSize(MIB)
                .setKeepLogFileNum(2);
        TuningCheck.tuneDatabase(tuning, options, directory);
        share(options);
        return options.setCreateIfMissing(isNew)
                .setCreateMissingColumnFamilies(true)
                .setParanoidChecks(true)
                // An atomic flush can return before all memtables are written, so a capture would lack rows.
                .setAtomicFlush(false)
                // It would raise the sequence number before a row can be read, so a prefetch could keep a stale one.
                .setUnorderedWrite(false)
                .setAvoidFlushDuringShutdown(true);
    }

    private void share(DBOptions options) {
        limitsOwnMemtables =
                options.writeBufferManager() != null || options.dbWriteBufferSize() != memory.memtableBytesOfOne();
        if (!limitsOwnMemtables) {
            options.setWriteBufferManager(shared.charging());
        }
        limitsOwnFiles = options.maxOpenFiles() != SharedFiles.LIMIT_MAX;
        if (!limitsOwnFiles) {
            options.setMaxOpenFiles(files.limit());
        }
        fileLimit = options.maxOpenFiles();
    }

    /** Returns a column family. The application tunes only those that it names. */
    ColumnFamilyDescriptor family(String name) {
        TuningCheck.TableOptions options;
        try (ColumnFamilyOptions hinted = withInsertHints()) {
            options = keep(new TuningCheck.TableOptions(hinted));
        }
        options.setWriteBufferSize(memtableBytes())
                // Each table with rows takes at least one block. The default is up to 1 MiB.
                .setArenaBlockSize(16 << 10)
                .setMaxWriteBufferNumber(3)
                .setLevelCompactionDynamicLevelBytes(true)
                // The files of level 0 are small, and each compaction of them rewrites the whole level below.
                .setMaxBytesForLevelBase(8 * fileBytes)
                .setLevel0FileNumCompactionTrigger(12)
                // Held compactions leave many files in level 0. Afterwards, writes slow down, but should not stop.
                .setLevel0StopWritesTrigger(100)
                .setTargetFileSizeBase(fileBytes)
                .setMaxCompactionBytes(compactionBytesMax())
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setTableFormatConfig(blocks(name));
        String table = ColumnFamilies.tableOf(name);
        if (tuning.tables().contains(table)) {
            TuningCheck.tuneTable(tuning, table, options);
            plainTables.note(table, options);
        }
        // MemPurge can put an older memtable in front of a newer one, so that a get returns an overwritten value.
        options.setExperimentalMempurgeThreshold(0);
        // Scans merge stored rows with pending writes, in this order.
        options.setComparator(BuiltinComparator.BYTEWISE_COMPARATOR);
        return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options);
    }

    /** A read of one row must unpack its whole block if that is not cached. The rows of timers are the smallest. */
    private static long blockBytes(String family) {
        if (family.equals(ColumnFamilies.TIMER_NAMES)) {
            return 2 << 10;
        }
        return ColumnFamilies.isTable(ColumnFamilies.tableOf(family)) ? 4 << 10 : 8 << 10;
    }

    /** Rows arrive sorted, so the memtable should search from the previous one. This option has no setter. */
    private static ColumnFamilyOptions withInsertHints() {
        var hints = new Properties();
        hints.setProperty("memtable_insert_with_hint_prefix_extractor", "capped:0");
        return Objects.requireNonNullElseGet(
                ColumnFamilyOptions.getColumnFamilyOptionsFromProps(hints), ColumnFamilyOptions::new);
    }

    @Override
    public void close() {
        while (!natives.isEmpty()) {
            natives.pop().close();
        }
        buffer.close();
        memory.release();
    }
}
