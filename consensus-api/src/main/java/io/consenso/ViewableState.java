// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso;

/**
 * Advanced: lets queries run beside commands, as those of {@code RocksStateMachine} do. Implement it beside any style of
 * replication. The replica then passes queries to a {@link StateView} instead of {@link ReplicatedState#query}, on other
 * threads and in parallel, in every {@link ReadMode}.
 */
public interface ViewableState {
    /**
     * Returns a view of the current state, which later commands do not change. Called between two log entries, and only if
     * a query needs it. Commands wait until this method returns. An exception fails the waiting queries.
     *
     * @param index the last log entry that the state contains; see {@link EventPosition#after(long)}
     */
    StateView view(long index);
}
