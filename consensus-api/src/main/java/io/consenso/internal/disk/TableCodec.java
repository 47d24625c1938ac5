// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.internal.disk;

import io.consenso.Bytes;
import io.consenso.ReplicatedState;
import io.consenso.StateView;
import io.consenso.spi.NamedTable;
import java.util.List;
import java.util.Optional;

/** The feature of a state machine with which a replay reads the rows of its tables. */
public interface TableCodec {
    static TableCodec of(ReplicatedState machine) {
        return machine.feature(TableCodec.class)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the state machine is no RocksStateMachine, and does not forward feature() to one"));
    }

    /** Returns the encodings under which the row of a key may be stored, in the order in which a read tries them. */
    <K> List<Bytes> storedKeys(NamedTable<K, ?> table, K key);

    /** Returns the encoded value of a row. Throws {@link IllegalArgumentException} if the view lacks this table. */
    Optional<Bytes> storedValue(StateView view, String table, Bytes storedKey);

    <K> K keyOf(NamedTable<K, ?> table, Bytes storedKey);

    /** Decodes a value that this version of the application has stored. */
    <K, V> V valueOf(NamedTable<K, V> table, int version, K key, Bytes storedValue);
}
