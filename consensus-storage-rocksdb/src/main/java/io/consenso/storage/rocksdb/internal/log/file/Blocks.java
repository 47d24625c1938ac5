// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.log.file;

/** The unit in which the journal is allocated and written. */
public final class Blocks {
    public static final int BYTES = 4096;

    private Blocks() {}

    public static long roundUp(long bytes) {
        return (bytes + BYTES - 1) / BYTES * BYTES;
    }
}
