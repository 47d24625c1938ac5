// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime;

import io.consenso.internal.disk.OpenFiles;
import io.consenso.spi.MemoryBudget;
import java.util.OptionalLong;

/** The limits of a {@link Node}, which all its groups share. */
public final class NodeOptions {
    private static final long MEMORY_BYTES_MIN = 64 << 10;

    /** For 10,000 clients and 1,000 peers. */
    private static final int DEFAULT_CONNECTIONS_MAX = 11_000;

    private final long memoryBytesMax;
    private final int connectionsMax;
    private final OptionalLong snapshotBytesPerSecond;

    private NodeOptions(Builder set) {
        memoryBytesMax = set.memoryBytesMax;
        connectionsMax = set.connectionsMax;
        snapshotBytesPerSecond = set.snapshotBytesPerSecond;
    }

    /** Returns a builder with the defaults. */
    public static Builder builder() {
        return new Builder(MemoryBudget.defaultBytes(), connectionsFor(OpenFiles.limit()));
    }

    /** Returns the defaults. */
    public static NodeOptions defaults() {
        return builder().build();
    }

    /** Returns a builder that starts with these settings. */
    public Builder toBuilder() {
        Builder builder = new Builder(memoryBytesMax, connectionsMax);
        builder.snapshotBytesPerSecond = snapshotBytesPerSecond;
        return builder;
    }

    public long memoryBytesMax() {
        return memoryBytesMax;
    }

    public int connectionsMax() {
        return connectionsMax;
    }

    public OptionalLong snapshotBytesPerSecond() {
        return snapshotBytesPerSecond;
    }

    static int connectionsFor(long filesMax) {
        return (int) Math.min(DEFAULT_CONNECTIONS_MAX, OpenFiles.forConnections(filesMax));
    }

    /** Collects settings. Each one that is not set keeps its default. */
    public static final class Builder {
        private long memoryBytesMax;
        private int connectionsMax;
        private OptionalLong snapshotBytesPerSecond = OptionalLong.empty();

        private Builder(long memoryBytesMax, int connectionsMax) {
            this.memoryBytesMax = memoryBytesMax;
            this.connectionsMax = connectionsMax;
        }

        /**
         * Sets how many bytes the queues of all groups and connections may use together; see {@link MemoryBudget}. Past
         * it, work waits or callers get {@code Overloaded}. State machines are not included. At least 64 KiB. Default: a
         * third of the maximum heap. Only the default grows for partitions, and for replicas that set {@code pendingMax}.
         *
         * <p>In addition, one query on tables may read a quarter of this number, and all running queries together half of
         * it. These limits are at least 4 MiB and 8 MiB.
         */
        public Builder memoryBytesMax(long bytes) {
            memoryBytesMax = bytes;
            return this;
        }

        /**
         * Sets how many connections the transport may have. Further clients are refused. Default: the limit of open
         * files, less a quarter or 512 for the storage and the application; at most 11,000. Except on Linux, the limit
         * is assumed to be 10,240.
         */
        public Builder connectionsMax(int connections) {
            connectionsMax = connections;
            return this;
        }

        /**
         * Sets how fast all replicas of the node together send snapshots and backups, in bytes per second. The groups that
         * send get equal shares. {@link ReplicaOptions.Builder#snapshotBytesPerSecond} also holds for each of them.
         * Default: no limit.
         */
        public Builder snapshotBytesPerSecond(long bytes) {
            snapshotBytesPerSecond = OptionalLong.of(bytes);
            return this;
        }

        /** Throws {@link IllegalArgumentException} if a setting cannot work. */
        public NodeOptions build() {
            if (memoryBytesMax < MEMORY_BYTES_MIN) {
                throw new IllegalArgumentException("memoryBytesMax must be at least 64 KiB, is " + memoryBytesMax);
            }
            if (connectionsMax <= 0) {
                throw new IllegalArgumentException("connectionsMax must be positive, is " + connectionsMax);
            }
            if (snapshotBytesPerSecond.orElse(1) <= 0) {
                throw new IllegalArgumentException(
                        "snapshotBytesPerSecond must be positive, is " + snapshotBytesPerSecond.getAsLong());
            }
            return new NodeOptions(this);
        }
    }
}
