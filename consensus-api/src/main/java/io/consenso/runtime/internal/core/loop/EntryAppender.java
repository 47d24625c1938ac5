// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.core.loop;

import io.consenso.Bytes;
import io.consenso.runtime.proto.EntryHeader;

/** How a feature appends an entry of its own. Loop lane only. */
public interface EntryAppender {
    /** Returns whether this replica leads, its log takes entries, and no hold stops this kind. */
    boolean mayAppend(EntryKind kind);

    /**
     * Proposes an entry before all waiting commands, and does not repeat it if the engine refuses it. Ask {@link #mayAppend}
     * first, because an entry that a hold stops halts the replica.
     */
    void append(EntryKind kind, EntryHeader.Builder fields);

    /** Appends an entry that has only this seal. One that overrules another gets a time, so a restore can stop before it. */
    void appendSeal(EntryKind kind, Bytes seal, boolean overrules);

    /** Appends an entry without fields of its own, if that is allowed. */
    default boolean tryAppend(EntryKind kind) {
        boolean isAllowed = mayAppend(kind);
        if (isAllowed) {
            append(kind, EntryHeader.newBuilder());
        }
        return isAllowed;
    }

    /** Returns whether all entries with commands that were begun are in the log. */
    boolean isDrained();

    /** Returns whether this run has proposed any entry. It is in the log only after the poll. */
    boolean hasProposed();

    /** Returns whether an entry with commands is not committed yet. */
    boolean hasUncommitted();

    /** Returns whether commands wait for an entry. */
    boolean hasWaiting();
}
