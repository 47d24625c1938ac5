// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.database;

import io.consenso.ForeignText;
import io.consenso.storage.rocksdb.internal.file.Logging;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.AbstractImmutableNativeReference;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.PlainTableConfig;
import org.rocksdb.RocksMemEnv;
import org.rocksdb.TimedEnv;
import org.rocksdb.WALRecoveryMode;
import org.slf4j.Logger;

/**
 * Refuses the options of an application that RocksDB accepts when it opens, but with which a state machine fails later.
 * RocksDB refuses other contradictions by itself.
 */
final class TuningCheck {
    private static final Logger LOG = ForeignText.logger(Logging.NAME);

    /** On other file systems, RocksDB ignores the option to write through mapped memory. */
    private static final Set<String> MAPPING = Set.of("ext2", "ext3", "ext4", "xfs", "tmpfs");

    private static final int SHARD_BITS_MAX = 19;

    private final String method;
    private final boolean hasOnlyDirectories;

    /** Notes what has no getter. */
    static final class TableOptions extends ColumnFamilyOptions {
        private boolean hasPrefixes;

        TableOptions(ColumnFamilyOptions original) {
            super(original);
        }

        boolean hasPrefixes() {
            return hasPrefixes;
        }

        @Override
        public ColumnFamilyOptions useFixedLengthPrefixExtractor(int length) {
            hasPrefixes = true;
            return super.useFixedLengthPrefixExtractor(length);
        }

        @Override
        public ColumnFamilyOptions useCappedPrefixExtractor(int length) {
            hasPrefixes = true;
            return super.useCappedPrefixExtractor(length);
        }
    }

    private TuningCheck(Tuning tuning, String method) {
        this.method = method + " of " + tuning.owner();
        // While snapshots are streams, no database is captured or opened again.
        hasOnlyDirectories = tuning.directoriesFrom() <= 1;
    }

    /** Lets the state machine change the options. Throws {@link IllegalArgumentException} if they cannot work. */
    static void tuneDatabase(Tuning tuning, DBOptions options, Path directory) throws IOException {
        tuning.tuneDatabase(options);
        new TuningCheck(tuning, "tuneDatabase").check(options, directory);
    }

    /** Does the same for a table. */
    static void tuneTable(Tuning tuning, String table, TableOptions options) {
        tuning.tuneTable(table, options);
        new TuningCheck(tuning, "tuneTable(" + table + ")").check(options);
    }

    private void check(DBOptions options, Path directory) throws IOException {
        refuseIf(!options.isOwningHandle(), "close", "the database needs the options");
        if (options.allowMmapWrites() && !options.allowFAllocate()) {
            refuseIf(
                    MAPPING.contains(Files.getFileStore(directory).type()),
                    "setAllowMmapWrites",
                    "without setAllowFAllocate(true), the first flush ends the JVM");
            options.setAllowMmapWrites(false);
        }
        refuseIf(
                options.walFilter() instanceof AbstractWalFilter filter && isClosed(filter),
                "setWalFilter",
                "the filter is closed");
        boolean isOwnEnv = options.getEnv() instanceof TimedEnv || options.getEnv() instanceof RocksMemEnv;
        refuseIf(isOwnEnv && isClosed(options.getEnv()), "setEnv", "the environment is closed");
        refuseIf(recyclesLogs(options), "setRecycleLogFileNum", "RocksDB then refuses writes without its log");
        int shardBits = options.tableCacheNumshardbits();
        refuseIf(shardBits > SHARD_BITS_MAX, "setTableCacheNumshardbits", "the maximum is " + SHARD_BITS_MAX);
        if (hasOnlyDirectories) {
            refuseIf(!options.dbPaths().isEmpty(), "setDbPaths", "a snapshot has only the files of one directory");
            refuseIf(options.getEnv() instanceof RocksMemEnv, "setEnv", "a snapshot needs files on the disk");
            refuseIf(options.errorIfExists(), "setErrorIfExists", "each start opens the files of a snapshot");
        }
    }

    /** With the other settings, RocksDB ignores the option. */
    private static boolean recyclesLogs(DBOptions options) {
        return options.recycleLogFileNum() != 0
                && options.walTtlSeconds() == 0
                && options.walSizeLimitMB() == 0
                && options.walRecoveryMode() != WALRecoveryMode.TolerateCorruptedTailRecords
                && options.walRecoveryMode() != WALRecoveryMode.AbsoluteConsistency;
    }

    private void check(TableOptions options) {
        refuseIf(!options.isOwningHandle(), "close", "the database needs the options");
        refuseIf(options.numLevels() < 0, "setNumLevels", "the number is negative");
        refuseIf(options.inplaceUpdateSupport(), "setInplaceUpdateSupport", "queries need snapshots of RocksDB");
        refuseIf(isClosed(options.compactionFilter()), "setCompactionFilter", "the filter is closed");
        refuseIf(
                options.tableFormatConfig() instanceof PlainTableConfig plain
                        && plain.hashTableRatio() != 0
                        && !options.hasPrefixes,
                "setTableFormatConfig",
                "RocksDB cannot write a plain table with a hash index, but without a prefix extractor");
        refuseIf(
                hasOnlyDirectories && !options.cfPaths().isEmpty(),
                "setCfPaths",
                "a snapshot has only the files of one directory");
        if (options.tableFormatConfig() instanceof PlainTableConfig) {
            LOG.warn(
                    "{} calls setTableFormatConfig with a plain table, which cannot delete ranges or scan {}",
                    method,
                    options.hasPrefixes ? "at all, not even for a check or a migration" : "in descending order");
        }
    }

    /** RocksDB shares the ownership of most objects, but of some it keeps only the address. */
    private static boolean isClosed(@Nullable AbstractImmutableNativeReference object) {
        return object != null && !object.isOwningHandle();
    }

    private void refuseIf(boolean isWrong, String setter, String reason) {
        if (isWrong) {
            throw new IllegalArgumentException(method + " calls " + setter + ", which cannot work: " + reason);
        }
    }
}
