// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.SnapshotMeta;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Optional;

/**
 * Stores the snapshots of one group. A snapshot becomes visible only when it is complete and durable (temporary file,
 * fsync, rename, fsync of the directory). A new snapshot replaces older ones. Reading a damaged snapshot throws an
 * exception. Of a {@link io.consenso.DiskState}, it gets only the list of files; see {@link Storage#stateDirectory}.
 *
 * <p>All methods are thread-safe. At most one {@code create} and one {@code fetch} are open at a time, and they do not
 * commit concurrently.
 */
public interface SnapshotStore {
    /**
     * Returns the newest complete snapshot. Throws {@link java.io.UncheckedIOException} if there is one that may be
     * damaged. Must not wait for the disk.
     */
    Optional<Stored> latest();

    /**
     * Opens a snapshot for reading, after checking the length and the checksum of the whole content. Throws
     * {@link IOException} if the snapshot is damaged or deleted.
     */
    InputStream open(Stored snapshot) throws IOException;

    /**
     * Returns a part of the content. The result has {@code bytesMax} bytes, or fewer at the end of the content. Throws
     * {@link IOException} if the snapshot is deleted.
     */
    Bytes read(Stored snapshot, long offset, int bytesMax) throws IOException;

    /** Starts writing a snapshot of this replica. Discards what an unfinished {@code create} has written before. */
    Writing create(SnapshotMeta meta) throws IOException;

    /**
     * Starts or continues fetching a snapshot from a peer. If an earlier fetch of the same snapshot (same meta, length
     * and checksum) was not finished, its bytes are kept, also after a restart, and {@link Writing#position()} returns
     * their number. Discards an unfinished fetch of any other snapshot.
     */
    Writing fetch(Stored expected) throws IOException;

    /**
     * A complete snapshot, stored here or offered by a peer.
     *
     * @param meta describes which part of the log the snapshot contains
     * @param length the length of the content, in bytes
     * @param checksum the CRC-32C checksum of the content
     */
    record Stored(SnapshotMeta meta, long length, int checksum) {}

    /**
     * A snapshot that is being written. Closing it without {@link #commit()} discards a {@code create}, but keeps a
     * {@code fetch}, which can be continued later.
     */
    interface Writing extends Closeable {
        /** Returns how many bytes of the content have been written. */
        long position();

        /** Returns the stream for the content, which starts at {@link #position()}. Do not close it. */
        OutputStream out();

        /**
         * Makes the snapshot durable and visible, and deletes older ones. If the length or the checksum of a fetched
         * snapshot is wrong, discards it and throws {@link IOException}.
         */
        Stored commit() throws IOException;

        @Override
        void close() throws IOException;
    }
}
