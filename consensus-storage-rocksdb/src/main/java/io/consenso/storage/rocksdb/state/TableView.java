// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.ConsensusException;
import io.consenso.EventPosition;
import io.consenso.StateView;

/**
 * The tables at one position of the log, which later commands do not change. Thread-safe. Queries share a view, so leave
 * {@link #release} to the replica.
 *
 * <pre>{@code
 * replica.read(TableView.class, view -> view.streaming().scan(ACCOUNTS.all()).count())
 * }</pre>
 *
 * <p>A query may read rows up to a quarter of its node's {@code memoryBytesMax}, which is a twelfth of the heap by default.
 * Each row counts with its stored size plus 128 bytes. A further read throws {@link ConsensusException.Rejected} with the
 * code {@code READS_TOO_LARGE}. While other queries of the node have read much, it may throw {@link
 * ConsensusException.Overloaded} earlier. To read more, use {@link #streaming}.
 */
public interface TableView extends TableReader, StateView {
    /** Returns the last log entry that the view contains; see {@link EventPosition#after(long)}. */
    long index();

    /**
     * Returns this view without the limit on the bytes that a query reads. Use it for rows that the query does not keep, as
     * in a count, a sum or an export. If the query keeps them anyway, it can fill the heap and halt the replica.
     *
     * <p>The deadline of the query still holds, and so does the limit for reads through the original view.
     */
    TableView streaming();
}
