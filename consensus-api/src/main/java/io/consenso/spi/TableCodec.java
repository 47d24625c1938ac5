// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.spi;

import io.consenso.Bytes;
import io.consenso.Internal;
import io.consenso.StateView;
import java.util.List;
import java.util.Optional;

/**
 * Lets the testkit read the rows of a {@code Table}, although it does not depend on the module for RocksDB.
 *
 * @param <K> the keys
 * @param <V> the values
 */
@Internal
public interface TableCodec<K, V> {
    /** Returns the name of the table. */
    String name();

    /** Returns the encodings under which the row of a key may be stored, in the order in which a read tries them. */
    List<Bytes> storedKeys(K key);

    /** Returns the encoded value of a row. Throws {@link IllegalArgumentException} if the view lacks this table. */
    Optional<Bytes> storedValue(StateView view, Bytes storedKey);

    /** Decodes a key. */
    K keyOf(Bytes storedKey);

    /** Decodes a value that this version of the application has stored. */
    V valueOf(int version, K key, Bytes storedValue);
}
