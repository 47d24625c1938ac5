// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import java.util.zip.CRC32C;

/** Computes checksums of {@link ReservedRows}. Their sum compares two sets of rows in any order. */
public final class RowChecksum {
    private RowChecksum() {}

    /** Returns the CRC-32C of a key followed by its value. */
    public static long of(byte[] key, byte[] value) {
        var crc = new CRC32C();
        crc.update(key);
        crc.update(value);
        return crc.getValue();
    }
}
