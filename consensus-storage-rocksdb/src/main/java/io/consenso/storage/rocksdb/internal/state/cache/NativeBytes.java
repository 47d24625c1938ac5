// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.cache;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.rocksdb.DirectSlice;

/**
 * Native memory that counts neither against the JVM's limit on the heap nor against that on direct buffers. Applications have
 * chosen those limits without the row cache in mind. Java 17 has no supported way to allocate such memory, but RocksDB copies
 * the text of a {@link DirectSlice} into it, and offers that copy as a buffer.
 */
record NativeBytes(DirectSlice owner, ByteBuffer buffer) {
    /** Returns memory that is not zeroed. */
    static NativeBytes allocate(int length) {
        var owner = new DirectSlice(" ".repeat(length));
        return new NativeBytes(owner, owner.data().order(ByteOrder.nativeOrder()));
    }

    /** Frees the memory. Drop all references first, because a later use or a second call can crash the JVM. */
    void free() {
        owner.close();
    }
}
