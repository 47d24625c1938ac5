// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

import java.time.Duration;

/** Settings of a {@link RocksStorage}. The limits are for all groups together. */
public final class RocksOptions {
    private static final long MIB = 1L << 20;

    private final Builder set;

    private RocksOptions(Builder set) {
        this.set = set;
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns the defaults. */
    public static RocksOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        return set.copy();
    }

    public String cluster() {
        return set.cluster;
    }

    public boolean fsync() {
        return set.fsync;
    }

    public long cacheBytes() {
        return set.cacheBytes;
    }

    /** See {@link Builder#stateMemoryBytes}. */
    public long stateMemoryBytes() {
        return set.stateMemoryBytes;
    }

    /** See {@link Builder#stateFilesMax}. */
    public int stateFilesMax() {
        return set.stateFilesMax;
    }

    public long journalBytesMax() {
        return set.journalBytesMax;
    }

    public long freeBytesMin() {
        return set.freeBytesMin;
    }

    /** See {@link Builder#damageCheckInterval}. */
    public Duration damageCheckInterval() {
        return set.damageCheckInterval;
    }

    /** Returns false if {@link #freeBytesMin} is the default, which is less on a small volume. */
    boolean isFreeBytesMinSet() {
        return set.isFreeBytesMinSet;
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder implements Cloneable {
        private String cluster = "default";
        private boolean fsync = true;
        private long cacheBytes = 16 * MIB;
        private long stateMemoryBytes = 112 * MIB;
        private int stateFilesMax = 2_048;
        private long journalBytesMax = 256 * MIB;
        private long freeBytesMin = 64 * MIB;
        private boolean isFreeBytesMinSet;
        private Duration damageCheckInterval = Duration.ofMinutes(1);

        private Builder() {}

        /**
         * Sets the name of the cluster. A directory of another cluster is refused. The name has 1 to 64 letters,
         * digits, {@code .}, {@code _} or {@code -}. Default: {@code default}.
         */
        public Builder cluster(String name) {
            cluster = name;
            return this;
        }

        /**
         * Sets whether a write waits for the disk. Use false only for tests and measurements: after a power failure the
         * storage probably refuses to open, because acknowledged writes are lost. Default: true.
         */
        public Builder fsync(boolean enabled) {
            fsync = enabled;
            return this;
        }

        /** Sets the size of the block cache for the log, in bytes. It is outside the heap. Default: 16 MiB. */
        public Builder cacheBytes(long bytes) {
            cacheBytes = bytes;
            return this;
        }

        /**
         * Sets the memory outside the heap that all {@code RocksStateMachine}s of the node share for their row cache,
         * block cache and memtables, in bytes. A state machine that overrides {@code memoryBytes()} has its own.
         * Default: 112 MiB.
         */
        public Builder stateMemoryBytes(long bytes) {
            stateMemoryBytes = bytes;
            return this;
        }

        /**
         * Sets about how many table files all {@code RocksStateMachine}s of the node keep open. Each may keep 12, whatever
         * is set here, and at most about 500. They keep fewer if the limit of the process on open files is low.
         * Default: 2,048.
         */
        public Builder stateFilesMax(int files) {
            stateFilesMax = files;
            return this;
        }

        /**
         * Sets the maximum size of the journal, in bytes. Entries that are still needed when it is full are moved to
         * RocksDB. The journal takes at most a quarter of the volume, whatever is set here. Default: 256 MiB.
         */
        public Builder journalBytesMax(long bytes) {
            journalBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many bytes of the disk must stay free. Below this mark, the replicas accept no commands until a
         * quarter more is free. With 0, they accept commands until a write finds no space. Default: 64 MiB, or an eighth
         * of the volume if that is less.
         */
        public Builder freeBytesMin(long bytes) {
            freeBytesMin = bytes;
            isFreeBytesMinSet = true;
            return this;
        }

        /**
         * Sets the pause between two passes that read all stored data to find damage. A pass reads for a hundredth of
         * the time. Zero turns them off. Default: 1 minute.
         */
        public Builder damageCheckInterval(Duration interval) {
            damageCheckInterval = interval;
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public RocksOptions build() {
            if (!cluster.matches("[A-Za-z0-9._-]{1,64}")) {
                throw new IllegalArgumentException(
                        "the name of a cluster has 1 to 64 letters, digits, '.', '_' or '-', this one is '" + cluster
                                + "'");
            }
            requireAtLeast("cacheBytes", cacheBytes, MIB);
            requireAtLeast("stateMemoryBytes", stateMemoryBytes, MIB);
            requireAtLeast("stateFilesMax", stateFilesMax, 1);
            requireAtLeast("journalBytesMax", journalBytesMax, MIB / 4);
            requireAtLeast("freeBytesMin", freeBytesMin, 0);
            if (damageCheckInterval.isNegative()) {
                throw new IllegalArgumentException(
                        "damageCheckInterval must not be negative, is " + damageCheckInterval);
            }
            return new RocksOptions(copy());
        }

        private static void requireAtLeast(String name, long value, long least) {
            if (value < least) {
                throw new IllegalArgumentException(name + " must be at least " + least + ", is " + value);
            }
        }

        private Builder copy() {
            try {
                return (Builder) clone();
            } catch (CloneNotSupportedException e) {
                throw new AssertionError(e);
            }
        }
    }
}
