// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.internal.state.batch;

import io.consenso.storage.rocksdb.internal.state.rows.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The encoded rows of all column families at one position of the log. */
public interface FrozenRows {
    byte @Nullable [] get(String family, byte[] key);

    Stream<Map.Entry<byte[], byte[]>> rows(String family, KeyRange range);

    /** Returns the sorted names of the tables and shadows. */
    List<String> familyNames();

    void release();
}
