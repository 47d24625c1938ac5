// Copyright 2026 The Consenso Authors
// SPDX-License-Identifier: Apache-2.0
package io.consenso.runtime.internal.snapshot;

/** Why entries should be dropped, and for whom they stay nevertheless. */
public enum CompactionReason {
    /** A snapshot was due, or the storage has given an advice. */
    ROUTINE(true, true),
    /** A peer needs a snapshot, because the transport cannot send it an entry. */
    FRAME_TOO_LONG(false, true),
    /** The next version of the application would replay the entries with other outcomes. It rises when they are gone. */
    NEW_VERSION(false, true),

    /** An operator erases earlier commands. All members have applied them. */
    ERASURE(false, true),
    /** A member with an empty disk could replay the commands of an older build at any moment. */
    OLD_COMMANDS(false, false),
    /** The disk is nearly full, or the log is damaged. */
    STORAGE_NEEDS_IT(false, false);

    final boolean waitsForPeers;
    final boolean waitsForArchive;

    CompactionReason(boolean waitsForPeers, boolean waitsForArchive) {
        this.waitsForPeers = waitsForPeers;
        this.waitsForArchive = waitsForArchive;
    }

    /** Returns whether the {@link CatchUpLog} stays. */
    boolean keepsCatchUpLog() {
        return this == ROUTINE || this == STORAGE_NEEDS_IT;
    }
}
