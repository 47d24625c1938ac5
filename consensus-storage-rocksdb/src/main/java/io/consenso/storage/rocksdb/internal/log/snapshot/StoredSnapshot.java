// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.snapshot;

import io.consenso.storage.rocksdb.SnapshotNames;
import io.consenso.storage.rocksdb.internal.file.DamagedRecordException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** A complete snapshot file, and what reading it has shown. Thread-safe. */
final class StoredSnapshot {
    private final SnapshotFile file;
    private volatile boolean isVerified;
    private volatile boolean wasSent;
    private volatile @Nullable DamagedRecordException damage;

    StoredSnapshot(SnapshotFile file) {
        this.file = file;
    }

    SnapshotFile file() {
        return file;
    }

    long index() {
        return file.stored().meta().index();
    }

    @Nullable
    DamagedRecordException damage() {
        return damage;
    }

    RandomAccessFile open() throws IOException {
        try {
            return SnapshotNames.open(file.path());
        } catch (IOException e) {
            if (Files.notExists(file.path())) {
                // If a newer snapshot has replaced this one, the directory no longer asks this object.
                damage = new DamagedRecordException("snapshot " + file.path() + " is missing");
            }
            throw e;
        }
    }

    /** Checks the content of the open file. */
    void verify(RandomAccessFile content) throws IOException {
        try {
            file.verify(content, () -> true);
        } catch (DamagedRecordException e) {
            damage = e;
            throw e;
        }
        isVerified = true;
    }

    /**
     * Records that this part is about to be sent. If a fetch begins after a complete one, the peer may have found a
     * wrong checksum, so the file must be verified again.
     */
    void sending(long offset, int length) {
        if (offset == 0 && wasSent) {
            wasSent = false;
            isVerified = false;
        }
        wasSent |= offset + length == file.stored().length();
    }

    /** Verifies the content before its first part is sent. A peer would notice damage only after it has fetched everything. */
    void verifyOnce() throws IOException {
        DamagedRecordException known = damage;
        if (known != null) {
            throw known;
        }
        if (!isVerified) {
            try (RandomAccessFile content = open()) {
                verify(content);
            }
        }
    }

    /** Checks the whole file as the next start would, as long as {@code continues} returns true. */
    void check(SnapshotOwner owner, BooleanSupplier continues) throws IOException {
        try (RandomAccessFile content = open()) {
            if (!SnapshotFile.read(owner, file.path()).equals(file)) {
                throw new DamagedRecordException("snapshot " + file.path() + " contains another snapshot");
            }
            file.verify(content, continues);
        } catch (DamagedRecordException e) {
            damage = e;
            throw e;
        }
    }
}
