// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.SnapshotMeta;
import io.consenso.runtime.proto.SnapshotHeader;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/** For snapshots and repairs, which replace the state or the log below it. Apply lane only, unless a method says otherwise. */
public interface StateRestore extends StateAccess {
    /** Runs the queries and the work of a leader that have waited for the applied position. */
    void runWaitingWork();

    /** Sets what happens if a committed entry cannot be read. The state is intact then. By default, the replica halts. Starting thread. */
    void onUnreadableEntry(Consumer<UncheckedIOException> handler);

    /** Forgets which entries after the applied ones are committed, until a new engine reports that. Loop lane. */
    void forgetCommitIndex();

    /** Runs the task when the work in progress has ended, even if the lane closes meanwhile. Any thread. */
    void afterCurrentWork(Runnable task);

    /** Returns a task for this lane that deletes the replies which the sessions store now. */
    Runnable markReplies();

    /** Returns what a snapshot contains besides the state machine. */
    SnapshotHeader captureHeader();

    /** Begins to restore a snapshot. Throws {@link IllegalArgumentException} if this replica cannot use it. */
    void restoreHeader(SnapshotHeader header, long index);

    /** Continues to restore a snapshot, when the files of the state are open. */
    void restoreFromFiles(SnapshotHeader header, long index);

    /** Moves the applied position to a snapshot that the state machine has restored. */
    void finishRestore(SnapshotMeta snapshot, boolean isFetched);

    /** Runs the task when no view is open: now, or on the thread that releases the last one. */
    void afterLastView(Runnable task);

    /** Gives later readers a new view, so that the present one is released after its last user. */
    void outdateViews();

    boolean isStopped();
}
