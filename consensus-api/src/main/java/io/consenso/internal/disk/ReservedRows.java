// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The rows that the library keeps beside the tables of a state. They come through {@link RowOffers}. They are part of each
 * captured directory, but of no stream, and no migration touches them. Keys sort as unsigned bytes.
 *
 * <p>Call the methods on the apply lane while the state is open, unless they say otherwise. Write only between the calls of
 * the state machine. An error of the disk is thrown as {@link java.io.IOError}.
 */
public interface ReservedRows {
    /** A set of rows. It has no files before its first write. */
    enum Family {
        TIMERS,
        TIMER_NAMES,
        EVENTS
    }

    /** Returns the value of a key, or null. */
    byte @Nullable [] get(Family family, byte[] key);

    /** Returns the rows from one key on, and below another one. The stream is valid until the next write. */
    Stream<Map.Entry<byte[], byte[]>> scan(Family family, byte[] from, byte[] until);

    /** Sets a row, or deletes it if the value is null. Call {@link #save} before the state machine runs again. */
    void put(Family family, byte[] key, byte @Nullable [] value);

    /** Keeps the writes of {@link #put}. */
    void save();

    /** Writes a row that {@link #readAppended} finds at once. */
    void append(Family family, byte[] key, byte[] value);

    /** Deletes all rows below a key, in a time that does not depend on their number. */
    void deleteBelow(Family family, byte[] key);

    /** Returns whether the volume has room for the files that {@link #freeBelow} writes. */
    boolean canFree(Family family);

    /** Deletes the appended rows below a key, and begins to remove them from the files. Waits for the disk. */
    void freeBelow(Family family, byte[] key);

    /** Returns about which fraction of their size the rows take in files; 1 if that is not known. */
    double compressedFraction(Family family);

    /**
     * Returns the appended rows from a key on, until their values have this size. Returns none if the state is closed. Does
     * not fill the cache. Any thread.
     */
    List<Map.Entry<byte[], byte[]>> readAppended(Family family, byte[] from, int bytes);

    /** Returns whether the database is moving rows from memory to files. A capture would have to wait for that. */
    default boolean isFlushing() {
        return false;
    }

    /** Returns whether deletions of any rows wait in the heap, where they free no space. */
    default boolean buffersDeletions() {
        return false;
    }

    /** Passes all writes that wait in the heap to the database. */
    default void writeBuffered() {}

    /** Returns the idempotency keys. The result is valid until the state is opened again. */
    ExpiringKeys idempotencyKeys();

    /** Returns what reads rows ahead of the commands. The result is valid until the state is opened again. */
    RowPrefetch prefetch();

    /** Returns the current rows, which later writes do not change. */
    View view();

    /** The rows at one position of the log. Any thread. */
    interface View {
        Stream<Map.Entry<byte[], byte[]>> all(Family family);

        void release();
    }
}
