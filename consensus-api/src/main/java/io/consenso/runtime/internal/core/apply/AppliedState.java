// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.apply;

import io.consenso.GroupIdentity;
import io.consenso.LogPosition;
import io.consenso.Version;

/** What every feature may know about the applied log. Apply lane only, unless a method says otherwise. */
public interface AppliedState {
    /** Lets a feature wait for a length of the applied log, without being called for each entry. */
    final class Watch {
        final Runnable task;
        volatile long index = Long.MAX_VALUE;
        volatile long bytes = Long.MAX_VALUE;

        Watch(Runnable task) {
            this.task = task;
        }

        /** Runs the task after each series of entries, once the applied log has reached either length. Any thread. */
        public void from(long appliedIndex, long appliedBytes) {
            index = appliedIndex;
            bytes = appliedBytes;
        }
    }

    /** Returns a watch that waits for nothing yet. Starting thread. */
    Watch newWatch(Runnable task);

    /** Goes on with the work that a hold or a part has stopped. Any thread. */
    void proceed();

    /** Returns the size of all applied entries since the beginning of the log. */
    long appliedBytes();

    /** Returns the log time, which includes the entry in progress. Any thread. */
    long logMillis();

    /** Returns how far the lane has come. Any thread. */
    AppliedPosition position();

    long commitIndex();

    /** Returns the end of the log when the leader changed. Any thread. */
    long inheritedTo();

    /** Returns whether the entries of earlier leaders are applied. A leader knows the version and the time only then. */
    boolean hasAppliedInheritedLog();

    /**
     * Returns the position of the last applied entry. While large replies are delivered, the rest of that entry may be
     * in progress; no query or snapshot runs before its end. Any thread.
     */
    LogPosition applied();

    /** Returns the index of {@link #applied}. Any thread. */
    long appliedIndex();

    /** Returns whether this entry is applied to its end, so that its outcome is known. Any thread. */
    boolean hasFinished(long lastIndex);

    /** Returns the logged version of the group at the applied position. Any thread. */
    Version version();

    /** Returns the last identity in the log up to the applied position. Any thread. */
    GroupIdentity identity();

    /** Returns the number of sessions at the applied position. Any thread. */
    int sessionCount();

    /** Returns whether the entry or task in progress began before this time. Any thread. */
    boolean isBusySince(long nanos);

    /**
     * Returns when the entry or task in progress began, or {@link Long#MAX_VALUE}. Any thread.
     *
     * @param withFeatures whether the tasks of {@link StateAccess#lane} count
     */
    long busySince(boolean withFeatures);

    /** Returns whether the lane is stopped or closing, so that no new work may begin. Any thread. */
    boolean isEnding();
}
