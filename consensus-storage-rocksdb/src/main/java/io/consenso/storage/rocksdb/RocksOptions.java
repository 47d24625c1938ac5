// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb;

/** Settings of a {@link RocksStorage}. The limits are for all groups together. */
public final class RocksOptions {
    private final Builder set;

    private RocksOptions(Builder set) {
        this.set = set;
    }

    private static final long MIB = 1L << 20;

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

    public long journalBytesMax() {
        return set.journalBytesMax;
    }

    public long freeBytesMin() {
        return set.freeBytesMin;
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder implements Cloneable {
        private String cluster = "default";
        private boolean fsync = true;
        private long cacheBytes = 16 * MIB;
        private long journalBytesMax = 256 * MIB;
        private long freeBytesMin = 64 * MIB;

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

        /** Sets the size of RocksDB's block cache, in bytes. It is outside the heap. Default: 16 MiB. */
        public Builder cacheBytes(long bytes) {
            cacheBytes = bytes;
            return this;
        }

        /**
         * Sets the maximum size of the journal, in bytes. Entries that are still needed when it is full are moved to
         * RocksDB. The journal consists of files of a sixteenth of this size, and has at least two. Default: 256 MiB.
         */
        public Builder journalBytesMax(long bytes) {
            journalBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many bytes of the disk must stay free. Below this mark, the replicas accept no commands until a
         * quarter more is free. Use more than two files of the journal, or 0 to write until a write fails. Default: 64
         * MiB.
         */
        public Builder freeBytesMin(long bytes) {
            freeBytesMin = bytes;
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
            requireAtLeast("journalBytesMax", journalBytesMax, MIB / 4);
            requireAtLeast("freeBytesMin", freeBytesMin, 0);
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
