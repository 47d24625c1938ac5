// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.storage.rocksdb.state;

import io.consenso.EventPosition;
import io.consenso.StateView;

/**
 * The tables at one position of the log, which later commands do not change. Thread-safe. Queries share a view, so leave
 * {@link #release} to the replica.
 *
 * <pre>{@code
 * replica.read(TableView.class, view -> view.scan(ACCOUNTS.all()).count())
 * }</pre>
 */
public interface TableView extends TableReader, StateView {
    /** Returns the last log entry that the view contains; see {@link EventPosition#after(long)}. */
    long index();
}
