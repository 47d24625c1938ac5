// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tables of a {@link RocksStateMachine}. It is valid only during the call that received it, and so are its
 * streams. Afterwards they throw {@link IllegalStateException}.
 *
 * <p>An error of RocksDB is thrown as {@link java.io.IOError}. It halts the replica, even if the caller catches it.
 */
public interface TableReader {
    /** Returns the value of a key. */
    <K, V> Optional<V> get(Table<K, V> table, K key);

    /** Returns the value of the row with this key in an index. If several rows have it, returns that of the first. */
    default <I, K, V> Optional<V> get(TableIndex<I, K, V> index, I key) {
        return scan(index.where(key)).findFirst().map(Map.Entry::getValue);
    }

    /** Returns a new map with the rows of these keys, in their order. It leaves out the keys that have no row. */
    default <K, V> Map<K, V> getAll(Table<K, V> table, Collection<? extends K> keys) {
        // RocksDB's multiGet would save little, and it reports a damaged row as a missing one.
        Map<K, V> rows = new LinkedHashMap<>();
        for (K key : keys) {
            get(table, key).ifPresent(value -> rows.put(key, value));
        }
        return rows;
    }

    /**
     * Returns the rows of a range in order. The stream reads them as they are consumed, and need not be closed. The first
     * row does not cost more if many rows in front of it were deleted, so a range works as a queue.
     */
    <K, V> Stream<Map.Entry<K, V>> scan(Range<K, V> range);

    /**
     * Returns the next rows of a range. Each page shows the tables of its own call. So the pages have a row exactly once if
     * it keeps its place in the range meanwhile.
     *
     * @param rowsMax at least 1
     * @param token null or empty for the first page, and then {@link RowPage#next} of the page before
     * @throws ConsensusException.Rejected with the code {@code BAD_TOKEN} if the token is damaged, or belongs to a range
     *     with another table, index, bound or direction
     */
    default <K, V> RowPage<K, V> page(Range<K, V> range, int rowsMax, @Nullable String token) {
        return RowPage.read(this, range, rowsMax, token);
    }

    /** Returns the {@linkplain io.consenso.Version#application() version of the group} at this position of the log. */
    int version();
}
