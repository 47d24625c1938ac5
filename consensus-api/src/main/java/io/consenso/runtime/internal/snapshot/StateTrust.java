// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

/** Tells whether a snapshot may keep the state, which could be wrong. Apply lane only, unless a method says otherwise. */
public interface StateTrust {
    /** Returns whether the state at this index may be wrong. */
    boolean isSuspect(long index, long commitIndex);

    /** Returns whether replicas differ or replayed outcomes have no seal, so that this build may have to go back. */
    boolean isUnconfirmed();

    /** Returns whether a seal may still refute the state that the replica had at this index. */
    boolean awaitsSeal(long index);

    /** Returns whether a command from before the start could not be decoded. The former build may have applied it. */
    boolean hasUnreadableLog();

    /** Returns whether a captured state may replace the stored snapshot. Any thread. */
    boolean mayTakeSnapshot();

    /** Returns whether peers may copy the state. Any thread. */
    boolean mayShareState();
}
