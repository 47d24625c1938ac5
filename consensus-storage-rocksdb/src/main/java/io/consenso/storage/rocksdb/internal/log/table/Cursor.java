// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.table;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/**
 * A RocksDB iterator that throws when it finds damage. RocksDB's own iterator then stops as if it had reached the end.
 * For one thread.
 */
public final class Cursor implements AutoCloseable {
    private final RocksIterator iterator;
    private final LogDatabase.Shared shared;

    Cursor(RocksIterator iterator, LogDatabase.Shared shared) {
        this.iterator = iterator;
        this.shared = shared;
    }

    /** Moves to the first key at or above this one. Returns false if there is none. */
    public boolean seek(byte[] key) throws IOException {
        iterator.seek(key);
        return isValid();
    }

    /** Moves to the next key. Returns false if there is none. */
    public boolean next() throws IOException {
        iterator.next();
        return isValid();
    }

    private boolean isValid() throws IOException {
        if (iterator.isValid()) {
            return true;
        }
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            throw new IOException("reading the log failed: " + e.getMessage(), e);
        }
    }

    public byte[] key() {
        return iterator.key();
    }

    /** Copies the key to the start of this buffer. */
    void key(ByteBuffer target) {
        iterator.key(target.clear());
    }

    public byte[] value() {
        return iterator.value();
    }

    /** Copies as much of the value as fits into this buffer. Returns the full length of the value. */
    int value(ByteBuffer target) {
        return iterator.value(target);
    }

    @Override
    public void close() {
        iterator.close();
        shared.close();
    }
}
