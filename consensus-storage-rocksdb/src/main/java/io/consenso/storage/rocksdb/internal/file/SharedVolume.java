// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.file;

/** The volume of a storage, as the states in RocksDB share it with the log. Thread-safe. */
public interface SharedVolume {
    /** How much the states should do to free the space of deleted rows. */
    enum Pressure {
        /** RocksDB's own compactions are enough. */
        NONE,

        /** Commands may soon be refused, or were refused recently. Tables with many deleted rows are compacted. */
        SHORT,

        /** An operator has released a part of the reserve. Tables with any deleted rows are compacted. */
        URGENT
    }

    long totalBytes();

    long freeBytes();

    /** Returns how many bytes compactions must leave free for the log and for the commands in progress. */
    long floorBytes();

    /** Keeps commands from the space that flushes and compactions will write. Replaces the previous claim. */
    void claimForStates(long bytes);

    Pressure pressure();
}
